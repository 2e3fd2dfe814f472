/* The outcome of a run with topics: each partition's leaders and ISRs, its gaps in writes and its
 * lost records. The same code derives it from real and from simulated runs, and compares the two.
 * tests/live/kafka/README.md gives the reasons for the margins. */
#ifndef SIM_OBSERVE_TIMELINE_OUTCOME_H
#define SIM_OBSERVE_TIMELINE_OUTCOME_H

#include "sim/cluster/state.h"

/* Two periods match if their starts, and their ends, are at most this far apart. */
#define OUTCOME_MARGIN_NS (3 * NS_PER_S)
/* A shorter wait is not a gap, and a shorter state needs no match. */
#define OUTCOME_BRIEF_NS NS_PER_S
enum {
    OUTCOME_SEEDS = 1000,
    /* This many seeds find an outcome that has a probability of 5 %, 19 times out of 20. */
    OUTCOME_SEEDS_MIN = 60
};

enum outcome_kind {
    PERIOD_STATE,     /* the controller's metadata has this leader and ISR */
    PERIOD_GAP,       /* a record waits, and none is acknowledged */
    PERIOD_LOST,      /* from the first to the last acknowledgement that the final leader lacks */
    PERIOD_UNCHECKED, /* no leader runs at the end, so losses cannot be checked */
    PERIOD_FAULT,     /* an action begins; it belongs to no partition */
    PERIOD_KINDS
};

struct outcome_period {
    uint64_t from_ns, to_ns;
    uint32_t partition; /* UINT32_MAX for a fault */
    uint32_t leader;
    uint32_t brokers; /* the ISR, or the brokers that a fault hits: bit id - 1 for each */
    uint32_t records; /* the number of lost records */
    enum outcome_kind kind;
    bool open;      /* it lasts until the run ends */
    bool unmatched; /* the outcome that this one was last compared with has no such period */
};

/* {0} is empty. */
struct run_outcome {
    struct outcome_period *items; /* once finished, ordered by partition, kind and time */
    size_t count, room;
    struct outcome_tracker *trackers; /* one per partition, until the outcome is finished */
};

/* Starts recording into an empty `struct run_outcome`. The cluster has at most 32 nodes. */
void outcome_subscribe(void *outcome, const struct cluster_state *cluster);
/* Ends the recording. The cluster must hold the log of each partition's leader. */
void outcome_finish(struct run_outcome *outcome, const struct cluster_state *cluster);
void outcome_add(struct run_outcome *outcome, struct outcome_period period);

/* The caller sets `real`, and zeroes the rest. */
struct outcome_comparison {
    struct run_outcome real, nearest;
    uint64_t real_seed, nearest_seed;
    uint64_t distance; /* of `nearest`; see outcome_distance */
    uint64_t seeds, sharing;
    uint64_t same_faults; /* seeds whose faults hit the same brokers at about the same times */
    /* Seeds that end with fewer partitions that have no leader, take no writes, or lost records. */
    uint64_t better;
};

/* Compares each real outcome with the remaining seeds up to `seeds`, or fewer if they are costly.
 */
void outcomes_compare(struct outcome_comparison *comparisons, size_t count,
                      const struct scenario *scenario, uint64_t seeds);
/* Adds one simulated run to the comparison. */
void outcome_compare_seed(struct outcome_comparison *comparison, struct run_outcome *simulated,
                          uint64_t seed);
/* Returns the harms that a live run cannot fully check. `comparison` may be NULL. */
uint32_t outcome_unchecked_harms(const struct outcome_comparison *comparison,
                                 const struct cluster_state *cluster);
void outcome_comparison_close(struct outcome_comparison *comparison);

static inline bool outcome_differs(const struct outcome_comparison *comparison)
{
    return comparison->sharing == 0 && comparison->same_faults >= OUTCOME_SEEDS_MIN;
}

#endif
