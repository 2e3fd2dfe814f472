/* Sees what clients send and are told, and keeps it for judges and measures, which look at what is
 * wrong with the last answer. Only in a plan in which some client reads. */
#ifndef SIM_OBSERVE_JUDGE_WITNESS_H
#define SIM_OBSERVE_JUDGE_WITNESS_H

#include "sim/cluster/calls.h"
#include "sim/observe/history/history.h"
#include "sim/observe/judge/observers.h"

struct witness {
    struct history history;
    struct history_fault last; /* of the last `answered` record */
};

/* Subscribes; before those who look at it. */
void witness_open(const struct cluster_state *cluster);
void witness_close(struct observers *observers);

static inline const struct witness *witness_of(const struct cluster_state *cluster)
{
    return cluster->observers->witness;
}

/* What the call of an `answered` record was, and the plan of its client. */
static inline const struct call *witness_call(const struct cluster_state *cluster,
                                              const struct record *record)
{
    return call_at(cluster, record->value);
}
static inline const struct client_plan *witness_plan(const struct cluster_state *cluster,
                                                     const struct call *call)
{
    return &cluster->scenario->clients[call->client - 1];
}

#endif
