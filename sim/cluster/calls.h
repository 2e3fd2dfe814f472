/* Tracks client calls, which are commands and reads that wait for an answer, and their results.
 *
 * The simulated state machine is a key-value store. Its state is the list of commands that it has
 * applied. Each distinct list is stored once under an id, called a prefix (prefix.h). */
#ifndef SIM_CLUSTER_CALLS_H
#define SIM_CLUSTER_CALLS_H

#include "sim/cluster/prefix.h"
#include "sim/cluster/state.h"

/* Why an open call is at its client, and not on its way or at a node. */
enum call_delay { CALL_NOT_DELAYED, CALL_AWAITS_RETRY, CALL_AWAITS_CONNECTION };

struct call {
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
    uint32_t hint;   /* the leader that `node` knew when it answered */
    uint32_t key;    /* the key that the call reads or writes in the key-value store */
    uint8_t kind;    /* enum call_kind */
    uint8_t outcome; /* enum call_outcome, as seen by the client */
    uint8_t answer;  /* enum call_outcome, as answered by the node; CALL_OPEN until then */
    uint8_t delay;   /* enum call_delay */
    uint8_t result;  /* enum request_result: what the node's answer reports */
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
};

extern const struct row_type call_type;

/* Returns the call with this id. Commands and reads share one id counter. An old call that has
 * ended keeps only the fields that a late message may need. */
static inline struct call *call_at(const struct cluster_state *cluster, uint64_t id)
{
    return packed_at(&cluster->calls->items, &call_type, id - 1);
}

/* Returns true if the call's answer decides whether a client's request succeeded. */
static inline bool call_is_awaited(const struct cluster_state *cluster, const struct call *call)
{
    return call->client && client_needs_replies(&cluster->scenario->clients[call->client - 1]);
}

/* Returns how long the client's calls stay open without an answer. */
static inline uint64_t call_lifetime_ns(const struct client_plan *plan)
{
    return client_needs_replies(plan) ? plan->timeout_ns : NS_MAX;
}

/* Returns when a client sent the call. Valid only until the call has ended. */
static inline uint64_t call_sent_ns(const struct cluster_state *cluster, const struct call *call)
{
    return call->expires_ns - call_lifetime_ns(&cluster->scenario->clients[call->client - 1]);
}

/* Without "endpoints", a placed client with "ask": "any" uses only the nodes beside it. The usual
 * client has all endpoints wherever it is. */
static inline bool client_stays_local(const struct client_plan *plan, enum ask ask)
{
    return ask == ASK_ANY && plan->placed && !plan->is_usual;
}

/* Returns the value that the call's key had when the call was answered. A key's value is the id of
 * the last command applied to that key, or 0 if there was none. */
uint64_t call_value(const struct cluster_state *cluster, const struct call *call);

#endif
