/* Pools the metrics of runs into their three results. The order of the runs changes no result, and
 * their times wait in a temporary file. sim/analysis/store/results.h adds packed runs. */
#ifndef SIM_SHOW_TALLY_H
#define SIM_SHOW_TALLY_H

#include "sim/base/sampling.h"
#include "sim/observe/run/run.h"
#include "sim/show/results.h"

struct results_tally;

/* The scenario is a loan until results_finish. */
struct results_tally *results_tally_new(const struct scenario *scenario);
/* Adds a finished run; call run_complete first. */
void results_add_run(struct results_tally *tally, const struct run *run);
/* The percentiles 0 to 100 of times, in ms; INFINITY: it had not ended. */
enum { CURVE_POINTS = 101 };
struct result_curves {
    double failover[2][RESULT_CAUSES_MAX][CURVE_POINTS]; /* of Raft and of partitions, by cause */
    double cold_start[CURVE_POINTS];
};
/* results_finish will fill those for which there are times. */
void results_keep_curves(struct results_tally *tally, struct result_curves *curves);
/* Frees the tally. */
struct results results_finish(struct results_tally *tally);
/* The results of one finished run. */
struct results results_of_run(const struct run *run);

/* The interval of a percentile of values that are worth so many independent ones. */
struct result_bounds result_quantile_bounds(struct sorted_values sorted, uint64_t independent,
                                            uint64_t percent);

/* ---- a run in parts: begin it, add its episodes in their order, end it ---- */

/* The metrics that say how long clients waited after the cold start, and in it. */
#define RESULTS_WAIT "client.wait_ms"
#define RESULTS_COLD_WAIT "client.cold_start_wait_ms"

enum tallied_count {
    TALLIED_TERMS,
    TALLIED_FAILED_TERMS,
    TALLIED_CHANGES,
    TALLIED_UNCONVERGED,
    TALLIED_PARTITION_CHANGES,
    TALLIED_PARTITION_REELECTIONS,
    TALLIED_PARTITION_UNCONVERGED,
    TALLIED_COUNTS
};
const char *tallied_metric(enum tallied_count count);

/* Values of metrics; NaN: null. */
struct tallied_run {
    uint64_t seed, simulated_ns;
    double counts[TALLIED_COUNTS], outage_total_ms, wait_ms, cold_wait_ms;
    bool still_waits;
    bool of_servers; /* real servers: the first election is not timed, and followers are not seen */
};

struct tallied_episode {
    uint64_t begin_ns;
    uint32_t cause, outcome; /* of a partition: enum partition_cause, enum partition_outcome */
    double outage_ms;        /* of a partition: failover_ms */
    double convergence_ms;
    double won_in_first_term, announce_ms; /* only of Raft */
};

void results_begin_run(struct results_tally *tally, const struct tallied_run *run);
void results_add_episode(struct results_tally *tally, const struct tallied_episode *episode);
void results_add_partition(struct results_tally *tally, const struct tallied_episode *episode);
void results_end_run(struct results_tally *tally);

#endif
