/* Tracks what effect each of the scenario's faults and operator actions had. No metric comes from
 * this data; the harms fault-not-fired and step-unfinished read it. */
#ifndef SIM_OBSERVE_METRICS_ITEMS_H
#define SIM_OBSERVE_METRICS_ITEMS_H

#include "sim/observe/measure/metric.h"

struct action_outcome {
    /* For a transfer, election or shutdown in the timeline: the number of nodes or partitions that
     * have not reached the requested state. */
    uint32_t unfinished;
    uint64_t deadline_ns; /* when the action's "for" time ends, or NS_MAX */
    /* A counter of writes, commits or membership changes, sampled when the action last began. If
     * the counter has changed since, the action could take effect. */
    uint64_t work_before;
    bool began, had_work; /* had_work: the action met the activity that it needs, or needs none */
    bool changed; /* The action asked for a state other than the current one at least once. */
    /* The action was skipped because it found no node to act on. At that moment there was a leader,
     * and no temporary or random fault was active. */
    bool missed_when_calm;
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

/* Faults that do nothing until a node writes. */
#define EFFECTS_ON_NEW_WRITES                                                                      \
    (EFFECT(HANGS_WRITES) | EFFECT(SLOWS_WRITES) | EFFECT(FAILS_WRITES) | EFFECT(FAKES_DURABILITY))

#define EFFECTS_ON_TIMER (EFFECT(FORCES_CAMPAIGN) | EFFECT(SETS_TIMEOUT))

/* Returns true if the scenario's action at `index` met the activity that it needs. The action must
 * have begun. A disk fault needs a write, a state machine stall needs a commit, and a membership
 * change needs something to change. For all other actions the result is true. */
bool action_could_take_effect(const struct action_outcomes *all,
                              const struct cluster_state *cluster, uint32_t index);

#endif
