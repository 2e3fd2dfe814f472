/* The messages between a built-in live node and raftsim: reports from the node, and orders
 * (commands) to the node. Each write carries one struct. Both ends are the same program, so the
 * structs need no encoding.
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
    /* The node has loaded its log file into Raft, which has not handled any input yet. */
    MEMBER_OPENED,
    /* Raft has handled one input (a step). The step changed the node's state, requested a disk
     * write or produced a diagnostic note, such as why a vote was refused. */
    MEMBER_STEPPED,
    /* A trace event (struct record) of one of these kinds:
     *
     * SENT, DELIVERED, LOST, PROPOSED, APPLIED, CONNECTED and DISCONNECTED have the same fields as
     * in the simulator. Message ids are unique in the run, and below 2^53.
     *
     * DURABLE has only `value`, the sequence number of a disk write. That write and all earlier
     * ones are durable.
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

/* The result of one Raft step. The pointers in `view` and `write` are invalid in the receiving
 * process. */
struct member_step {
    struct raft_view view; /* the node's Raft state: role, term, commit index and so on */
    struct raft_write write;
    bool has_write;
    bool panicked; /* the node is about to exit */
    uint32_t note_count;
    struct raft_note notes[MEMBER_NOTES_MAX]; /* diagnostics, such as why a vote was refused */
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
    /* An input for Raft: PROPOSE, CAMPAIGN, TRANSFER or SET_TIMEOUT, with `node` and `value` as in
     * raft_input. For PROPOSE, `node` is the number of the client, or 0. */
    MEMBER_INPUT,
    /* Makes the peer `node` refuse this node's future connections. They will present an untrusted
     * certificate, a wrong cluster id or a wrong version. `value` is DISCONNECT_CERTIFICATE,
     * _CLUSTER or _VERSION; _NONE restores normal connections. */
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
