/* Tracks client calls, which are commands and reads that wait for an answer, and their results.
 *
 * The simulated state machine is a key-value store. Its state is the list of commands that it has
 * applied. Each distinct list is stored once under an id, called a prefix (prefix.h). */
#ifndef SIM_CLUSTER_CALLS_H
#define SIM_CLUSTER_CALLS_H

#include "sim/cluster/fault_clock.h"
#include "sim/cluster/prefix.h"
#include "sim/cluster/state.h"

/* Why an open call is at its client, and not on its way or at a node. */
enum call_delay { CALL_NOT_DELAYED, CALL_AWAITS_RETRY, CALL_AWAITS_CONNECTION };

/* What an open call waits for, as far as that decides whether faults are to blame for the wait. */
enum call_awaits {
    AWAITS_NODE,    /* its node, so the node's fault_clock counts */
    AWAITS_FAULT,   /* the end of a fault, or of the recovery from it; all of this time counts */
    AWAITS_ARRIVAL, /* it is on its way to its node */
    AWAITS_CLUSTER, /* the leader's commit, or the scenario's own network */
    AWAITS_NOTHING  /* it has ended, or is lost but not through a fault */
};

/* What faults have done to a call (world/call_faults.h). A fault is 1 + its number, or 0. */
struct call_faults {
    uint64_t delay_ns;   /* the delay that they caused before the present wait */
    uint64_t reading_ns; /* of the node's clock, or of the time, when the present wait began */
    uint32_t fault;      /* the fault that lost it, or else caused most of `delay_ns` */
    uint32_t holding;    /* the fault of AWAITS_FAULT */
    uint16_t node;       /* the node that the call had been sent to when `fault` hit it */
    uint8_t awaits;      /* enum call_awaits */
    bool lost;           /* a fault lost its latest attempt, or made the node refuse it */
};

struct call {
    struct call_faults faults;
    uint64_t index;      /* for a read, the index that the node must apply before it answers */
    uint64_t expires_ns; /* the outcome becomes unknown if no answer has come by then */
    uint64_t delayed_ns; /* from the start of the call until its latest attempt was sent */
    uint32_t retries;
    uint32_t client;            /* client number, or 0 for the scenario's `propose` action */
    uint32_t to;                /* the node that the call was sent to */
    uint32_t sequence;          /* position among the client's calls of this kind, from 0 */
    uint32_t node, incarnation; /* the process that accepted the call, or 0 if none has yet */
    /* The list of commands that `node` had applied when it answered, as an id in calls.prefixes. */
    uint32_t prefix;
    uint32_t hint;    /* the leader that `node` knew when it answered */
    uint32_t key;     /* the key that the call reads or writes in the key-value store */
    uint8_t kind;     /* enum call_kind */
    uint8_t outcome;  /* enum call_outcome, as seen by the client */
    uint8_t answer;   /* enum call_outcome, as answered by the node; CALL_OPEN until then */
    uint8_t delay;    /* enum call_delay */
    bool to_outsider; /* `to` was not a member when the latest attempt was sent */
};

/* The calls of one client. They time out in the order in which they were sent, so the unanswered
 * ones are kept in a queue. */
struct client_calls {
    /* Seeds for the random choices about this client's calls, such as which key they use. Indexed
     * by enum call_kind. */
    uint64_t keys[2];
    uint32_t counts[2];
    uint64_t *open; /* call ids in [first, count); some may have ended already */
    size_t first, count, room;
    bool watching; /* a timeout check is scheduled for open[first] */
};

/* A node's state machine, with two queues: reads that wait for entries to be applied, and commands
 * that wait for a leader. */
struct machine {
    uint32_t prefix; /* the list of commands applied so far, as an id in calls.prefixes */
    uint64_t *waiting, *leaderless;
    size_t count, room;
    size_t leaderless_count, leaderless_room;
    struct fault_clock clock;
};

struct calls {
    struct prefixes prefixes;
    struct packed items; /* all calls; access them with call_at */
    /* For each log index, the list of commands that a state machine has applied at that index, as
     * an id in `prefixes`. The first node to apply the index stores the id in element [index - 1].
     * Restoring a snapshot sets a node's state machine to the list for the snapshot's index. */
    struct packed applied;
    uint64_t arriving;            /* the command being delivered to its node now, or 0 */
    struct client_calls *callers; /* indexed by client */
    struct machine *machines;     /* indexed by node */
    uint32_t caller_room, machine_room;
    struct faults_on_calls *faults; /* private to world/call_faults.c */
};

extern const struct row_type call_type;

/* Returns the call with this id. Commands and reads share one id counter. An old call that has
 * ended keeps only the fields that a late message may need. */
static inline struct call *call_at(const struct cluster_state *cluster, uint64_t id)
{
    return packed_at(&cluster->calls->items, &call_type, id - 1);
}

/* Returns when a client sent the call. Valid only until the call has ended. */
static inline uint64_t call_sent_ns(const struct cluster_state *cluster, const struct call *call)
{
    return call->expires_ns - cluster->scenario->clients[call->client - 1].timeout_ns;
}

/* Without "endpoints", a placed client that asks any node uses only the nodes beside it. */
static inline bool client_may_ask(const struct client_plan *plan, enum call_kind kind, uint32_t id)
{
    if (plan->endpoints_given)
        return raft_set_has(&plan->endpoints, id);
    return (kind == CALL_READ ? plan->read.ask : plan->ask) != ASK_ANY || !plan->placed ||
           raft_set_has(&plan->near, id);
}

/* Adds a delay that this fault caused while the call was sent to this node. */
void call_faults_add(struct call_faults *faults, uint32_t fault, uint32_t node, uint64_t delay_ns);
/* Returns call->faults, including the call's present wait up to now. */
struct call_faults call_faults_so_far(const struct cluster_state *cluster, const struct call *call);

/* Returns the value that the call's key had when the call was answered. A key's value is the id of
 * the last command applied to that key, or 0 if there was none. */
uint64_t call_value(const struct cluster_state *cluster, const struct call *call);

#endif
