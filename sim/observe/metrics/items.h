/* What became of each item of the scenario, beyond the fact that it began. The family has no
 * metrics of its own: the harms fault-not-fired and step-unfinished read it. */
#ifndef SIM_OBSERVE_METRICS_ITEMS_H
#define SIM_OBSERVE_METRICS_ITEMS_H

#include "sim/observe/measure/metric.h"

struct item_outcome {
    /* Of a transfer, an election or a shutdown of the timeline: how many nodes or partitions are
     * not as the operator asked. */
    uint32_t unfinished;
    uint64_t deadline_ns; /* when its "for" is over; NS_MAX: it has none */
    uint64_t work_before; /* what its nodes had done when it last began: see item_met_work */
    bool began, met_work;
    bool changed; /* The item asked for a state other than the current one at least once. */
    /* It found no target although there was a leader and no temporary or random fault. */
    bool missed_when_calm;
};

struct requested_leader {
    uint32_t item;   /* 1 + the item that waits for this partition; 0: none */
    uint32_t broker; /* 0: any will do */
};

struct item_outcomes {
    struct item_outcome *items;
    struct requested_leader *partitions; /* only read if `elects` */
    size_t item_room, partition_room;
    bool elects;
    uint64_t led_ns;      /* when the first leader was elected; NS_MAX: none was */
    uint64_t campaign_ns; /* the latest campaign after that; 0: none */
};

/* Faults that do nothing until a node writes. */
#define EFFECTS_ON_NEW_WRITES                                                                      \
    (EFFECT(HANGS_WRITES) | EFFECT(SLOWS_WRITES) | EFFECT(FAILS_WRITES) | EFFECT(FAKES_DURABILITY))

#define EFFECTS_ON_TIMER (EFFECT(FORCES_CAMPAIGN) | EFFECT(SETS_TIMEOUT))

/* Has the item, which began, had anything to act on? A disk fault needs a write, a stalled state
 * machine a commit, and a membership change something to change. True for all other actions. */
bool item_met_work(const struct item_outcomes *all, const struct cluster_state *cluster,
                   uint32_t item);

#endif
