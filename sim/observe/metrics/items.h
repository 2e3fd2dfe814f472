/* Tracks whether each of the scenario's faults and operator actions began and finished. No metric
 * comes from this data; the harms fault-not-fired and step-unfinished read it. */
#ifndef SIM_OBSERVE_METRICS_ITEMS_H
#define SIM_OBSERVE_METRICS_ITEMS_H

#include "sim/observe/measure/metric.h"

struct action_outcome {
    /* For a transfer, election or shutdown in the timeline: the number of nodes or partitions that
     * have not reached the requested state. */
    uint32_t unfinished;
    uint64_t deadline_ns; /* when the action's "for" time ends, or NS_MAX */
    uint32_t first;       /* 1 + the number of its first deed, or 0 if it never began */
    /* The action was skipped because it found no node to act on. At that moment there was a leader,
     * and no temporary or random fault was active, or else the target was a partition's follower.
     */
    bool missed_when_calm;
    /* A broker that this temporary fault took down had already exited before any fault, because it
     * could not register. The fault's end then repairs the cluster. 0 if there was none. */
    uint32_t exited_broker;
};

struct requested_leader {
    uint32_t action; /* 1 + the index of the action that requested the election, or 0 */
    uint32_t broker; /* the requested leader, or 0 for any */
};

struct action_outcomes {
    struct action_outcome *items;
    struct requested_leader *partitions; /* valid only if `elects` is set */
    size_t item_room, partition_room;
    bool elects;
    uint64_t led_ns;      /* when the first leader was elected, or NS_MAX */
    uint64_t campaign_ns; /* time of the latest campaign after that, or 0 */
};

enum item_effect {
    ITEM_FINE, /* it changed something, is optional, or is switched off by "for": "0s" */
    /* It changed nothing, which may be as intended. That holds for a repair, for a random fault
     * that may have missed by chance, and for the choice of a leader that prepares another action.
     */
    ITEM_NEEDS_NOTE,
    ITEM_NOT_TESTED /* it changed nothing: the harm fault-not-fired */
};

/* Judges the scenario's action at `index`, which must have begun, by all of its occurrences. */
enum item_effect judge_item_effect(const struct action_outcomes *all,
                                   const struct cluster_state *cluster, uint32_t index);

#endif
