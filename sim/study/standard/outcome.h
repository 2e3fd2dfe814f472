/* Summarises what the runs of one fault show about one cluster. */
#ifndef SIM_STUDY_STANDARD_OUTCOME_H
#define SIM_STUDY_STANDARD_OUTCOME_H

#include "sim/study/compare/report.h"

/* It owns no memory, but its sweep points into the scenario that was run. */
struct fault_outcome {
    struct sweep sweep;          /* see sweep_without_lists; it has results only if `complete` */
    bool waits_for_snapshots;    /* a follower took time to catch up from one */
    bool complete;               /* every seed ran to its end */
    struct side_failure crashes; /* of raftsim itself */
    struct result_times failed_shares, recoveries; /* client.failed_share and fault.recovery_ms */
    struct value new_terms;                        /* the mean of fault.new_terms */
    /* The runs with the longest wait, the slowest recovery and the most failed requests. */
    struct worst_run {
        uint64_t seed;
        uint32_t harms, expected; /* as in struct account */
        double failed_share;
    } of_wait, of_recovery, of_failed_share;
};

/* Reads one side of finished runs. Call runs_objectives first. */
struct fault_outcome fault_outcome_of(const struct runs *runs, uint32_t side);

/* Runs the scenario, and judges its objectives. */
struct fault_outcome run_fault_scenario(const struct scenario *scenario,
                                        struct seeds_request seeds);

/* Returns the harms without those that blame the scenario, such as a fault that never fired. */
static inline uint32_t harms_of_cluster(const struct fault_outcome *outcome)
{
    return outcome->sweep.unexpected_news & ~HARMS_OF_SCENARIO;
}

/* Returns true if a leader or a client was still missing or waiting when the fault was repaired. */
static inline bool waited_for_repair(const struct fault_outcome *outcome)
{
    return outcome->recoveries.count > 0 || outcome->sweep.results.waits.longest.until_repaired;
}

#endif
