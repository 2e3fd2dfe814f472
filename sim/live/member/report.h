/* The messages between a built-in live node and raftsim: reports from the node, and orders to it.
 * Each write carries one struct. Both ends are the same program, so the structs need no encoding.
 *
 * A node reports before it acts. So raftsim knows of everything that a killed node has sent to a
 * peer or written to disk. */
#ifndef SIM_LIVE_MEMBER_REPORT_H
#define SIM_LIVE_MEMBER_REPORT_H

#include "raft/raft.h"
#include "sim/record.h"

enum member_report_kind {
    /* These entries replace the log from index `from` on. Any number of these reports may precede
     * an OPENED or a STEPPED. */
    MEMBER_ENTRIES,
    /* The node has loaded its log file into the Raft core, which has not stepped yet. */
    MEMBER_OPENED,
    /* A Raft step changed the node's state, produced a note or requested a disk write. */
    MEMBER_STEPPED,
    /* A record of one of these kinds:
     *
     * SENT, DELIVERED, LOST, PROPOSED, APPLIED, CONNECTED and DISCONNECTED have the same fields as
     * in the simulator. Message ids are unique in the run, and below 2^53.
     *
     * DURABLE has only `value`: all writes up to this ticket are durable.
     *
     * PROPOSAL_DROPPED means that a follower refused a command that a client awaits. `peer` is the
     * follower's leader. There is no PROPOSED record for that command. */
    MEMBER_RECORD,
};

enum { MEMBER_ENTRIES_MAX = 1024, MEMBER_NOTES_MAX = 8 };

struct member_entries {
    uint64_t from;
    uint32_t count;
    struct raft_entry items[MEMBER_ENTRIES_MAX]; /* only `count` of them are sent */
};

/* The result of one step. The pointers in `view` and `write` are invalid in the receiver. */
struct member_step {
    struct raft_view view;
    struct raft_write write;
    bool has_write;
    bool panicked; /* the node is about to exit */
    uint32_t note_count;
    struct raft_note notes[MEMBER_NOTES_MAX];
};

struct member_report {
    uint8_t zero; /* always 0, to distinguish a report from an error message, which is text */
    uint8_t kind; /* enum member_report_kind */
    union {
        struct record record;
        struct member_step step;
        struct member_entries entries;
    };
};

enum member_order_kind {
    /* An input for the core: PROPOSE, CAMPAIGN, TRANSFER or SET_TIMEOUT, with `node` and `value` as
     * in raft_input. For PROPOSE, `node` is the number of the client, or 0. */
    MEMBER_INPUT,
    /* Makes later dials to `node` fail, by presenting a foreign certificate, or a wrong cluster id
     * or version. `value` is DISCONNECT_CERTIFICATE, _CLUSTER or _VERSION; _NONE restores normal
     * dials. */
    MEMBER_SPOIL_DIALS,
};

struct member_order {
    uint8_t kind;  /* enum member_order_kind */
    uint8_t input; /* enum raft_input_kind */
    bool awaited;  /* for PROPOSE: the client waits for the answer */
    uint32_t node;
    uint64_t value;
};

#endif
