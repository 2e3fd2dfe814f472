/* Commands and reads whose clients wait for an answer, and what nodes answered them with. */
#ifndef SIM_CLUSTER_CALLS_H
#define SIM_CLUSTER_CALLS_H

#include "sim/cluster/prefix.h"
#include "sim/cluster/state.h"

struct call {
    uint64_t index;             /* a read: the node answers when it has applied so much */
    uint64_t expires_ns;        /* unknown, if it has not been answered by then */
    uint32_t client;            /* number; 0: the plan's own `propose` */
    uint32_t to;                /* whom it was sent to */
    uint32_t sequence;          /* among its client's of its kind, from 0 */
    uint32_t node, incarnation; /* who took it; 0: nobody yet */
    uint32_t prefix;            /* what that node had applied when it answered */
    uint32_t hint;              /* whom it believed to lead then */
    uint32_t key;               /* the register that it is about */
    uint8_t kind;               /* enum call_kind */
    uint8_t outcome;            /* enum call_outcome, as its client knows it */
    uint8_t answer;             /* the same, as its node has answered; CALL_OPEN: not yet */
};

/* A client's side. Calls end in the order in which they expire, so those open are a queue. */
struct client_calls {
    uint64_t keys[2]; /* of the chance of its commands, of its reads: enum call_kind */
    uint32_t counts[2];
    uint64_t *open; /* ids, [first .. count), some of which have ended */
    size_t first, count, room;
    bool watching; /* a look at the first is planned */
};

/* A node's state machine, reads that wait for it, and commands that wait for a leader. */
struct machine {
    uint32_t prefix; /* what it holds */
    uint64_t *waiting, *leaderless;
    size_t count, room;
    size_t leaderless_count, leaderless_room;
};

struct calls {
    struct prefixes prefixes;
    struct packed items;   /* see call_at */
    struct packed applied; /* [index - 1] of the Raft log: the prefix of the node that applied it
                              first, which is what a snapshot up to there holds */
    uint64_t arriving;     /* the command that its node is being told of; 0: none */
    struct client_calls *callers; /* [client] */
    struct machine *machines;     /* [node] */
    uint32_t caller_room, machine_room;
};

extern const struct row_type call_type;

/* Ids are those of commands; reads take theirs from the same counter. Of an old call that has
 * ended, only what a late message may still need is kept. */
static inline struct call *call_at(const struct cluster_state *cluster, uint64_t id)
{
    return packed_at(&cluster->calls->items, &call_type, id - 1);
}

/* Of a client's call, until it has ended. */
static inline uint64_t call_sent_ns(const struct cluster_state *cluster, const struct call *call)
{
    return call->expires_ns - cluster->scenario->clients[call->client - 1].timeout_ns;
}

/* What is in the call's register in what it was answered with: the last command of that key; 0:
 * none. */
uint64_t call_value(const struct cluster_state *cluster, const struct call *call);

#endif
