/* Aggregates the metrics of runs into convergence, term churn and failover. The order of the runs
 * does not affect the results. Samples are buffered in a temporary file. To add runs from a store,
 * see sim/analysis/store/results.h. */
#ifndef SIM_SHOW_TALLY_H
#define SIM_SHOW_TALLY_H

#include "sim/base/sampling.h"
#include "sim/observe/run/run.h"
#include "sim/show/results.h"

struct results_tally;

/* Returns an empty tally. The scenario must stay valid until results_tally_finish. */
struct results_tally *results_tally_new(const struct scenario *scenario);
/* Adds a finished run. */
void results_add_run(struct results_tally *tally, const struct run *run);
/* A curve holds the percentiles 0 to 100 of a time, in ms. INFINITY marks a time that was still
 * going on when its run ended. */
enum { CURVE_POINTS = 101 };
struct result_curves {
    /* indexed by [0 Raft, 1 partitions] and by cause */
    double failover[2][RESULT_CAUSES_MAX][CURVE_POINTS];
    double cold_start[CURVE_POINTS];
};
/* Asks results_tally_finish to also write percentile curves to `curves`. Curves without samples are
 * left unchanged. */
void results_keep_curves(struct results_tally *tally, struct result_curves *curves);
/* Returns the results of all added runs, and frees the tally. */
struct results results_tally_finish(struct results_tally *tally);
/* Returns the results of one finished run. */
struct results results_of_run(const struct run *run);

/* Returns the 95 % interval of a percentile, which is unknown if too few values are finished.
 * `independent` is the effective sample size. */
struct result_bounds result_quantile_bounds(struct sorted_values sorted, uint64_t independent,
                                            uint64_t percent);

/* ---- adding a run step by step: begin it, add its outages in order, end it ---- */

/* The names of the metrics for client waits after and during the cold start. */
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

/* The metrics of one run. NaN stands for a missing value. */
struct tallied_run {
    uint64_t seed, simulated_ns, end_ns; /* end_ns includes the extra time */
    double counts[TALLIED_COUNTS], leaderless_share, terms_per_minute, wait_ms, cold_wait_ms;
    bool still_waits; /* a client was still waiting at the end, so wait_ms is a lower bound */
    /* The run used real servers. Those do not show how long the first election took, or when
     * followers learn of a new leader. */
    bool of_servers;
};

/* The metrics of one outage of the Raft leader or of a partition. */
struct tallied_outage {
    uint64_t begin_ns;
    uint32_t cause, outcome; /* for a partition: enum partition_cause, enum partition_outcome */
    double outage_ms;        /* the metric failover.outage_ms, or partition.failover_ms */
    double convergence_ms;
    double won_in_first_term, announce_ms; /* not used for partitions */
};

void results_begin_run(struct results_tally *tally, const struct tallied_run *run);
void results_add_raft_outage(struct results_tally *tally, const struct tallied_outage *outage);
void results_add_partition_outage(struct results_tally *tally, const struct tallied_outage *outage);
void results_end_run(struct results_tally *tally);

#endif
