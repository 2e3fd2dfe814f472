/* What a live node with the built-in core and raftsim tell each other: one struct a write. Both are
 * the same program, so the structs need no encoding.
 *
 * A node reports before it acts. So whatever a peer or the disk has seen of a killed node, raftsim
 * has seen too. */
#ifndef SIM_LIVE_MEMBER_REPORT_H
#define SIM_LIVE_MEMBER_REPORT_H

#include "raft/raft.h"
#include "sim/record.h"

enum member_report_kind {
    /* The log from `from` on is now these entries. Any number precede an OPENED or a STEPPED. */
    MEMBER_ENTRIES,
    /* The core was opened with what the file holds, and has not stepped yet. */
    MEMBER_OPENED,
    /* A step changed the view, made a note or asked for a write. */
    MEMBER_STEPPED,
    /* SENT, DELIVERED, LOST, PROPOSED, APPLIED, CONNECTED or DISCONNECTED, with the fields that the
     * simulator gives them; or DURABLE, with only `value`: all writes up to this ticket are; or
     * PROPOSAL_DROPPED without a PROPOSED: a follower refused an awaited command, and names its
     * leader in `peer`. Ids of messages are unique in the run, and below 2^53. */
    MEMBER_RECORD,
};

enum { MEMBER_ENTRIES_MAX = 1024, MEMBER_NOTES_MAX = 8 };

struct member_entries {
    uint64_t from;
    uint32_t count;
    struct raft_entry items[MEMBER_ENTRIES_MAX]; /* only `count` of them are sent */
};

/* Pointers in `view` and `write` mean nothing to the receiver. */
struct member_step {
    struct raft_view view;
    struct raft_write write;
    bool has_write;
    bool panicked; /* the node exits */
    uint32_t note_count;
    struct raft_note notes[MEMBER_NOTES_MAX];
};

struct member_report {
    uint8_t zero; /* tells a report from an error message, which is text */
    uint8_t kind; /* enum member_report_kind */
    union {
        struct record record;
        struct member_step step;
        struct member_entries entries;
    };
};

enum member_order_kind {
    /* PROPOSE, CAMPAIGN, TRANSFER or SET_TIMEOUT, with `node` and `value` as raft_input has them.
     * The `node` of PROPOSE is the number of the client, or 0. */
    MEMBER_INPUT,
    /* From now on the node dials `node` with a certificate of another authority, or another cluster
     * id or version. `value`: DISCONNECT_CERTIFICATE, _CLUSTER, _VERSION; _NONE: as it should. */
    MEMBER_SPOIL_DIALS,
};

struct member_order {
    uint8_t kind;  /* enum member_order_kind */
    uint8_t input; /* enum raft_input_kind */
    bool awaited;  /* PROPOSE: the client listens for the answer */
    uint32_t node;
    uint64_t value;
};

#endif
