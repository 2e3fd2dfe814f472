/* Computes convergence, term churn and failover from serialised (packed) runs, as workers send
 * them and results files store them. */
#ifndef SIM_ANALYSIS_STORE_RESULTS_H
#define SIM_ANALYSIS_STORE_RESULTS_H

#include "sim/analysis/store/columns.h"
#include "sim/show/tally.h"

struct packed_results {
    const struct columns *columns;
    struct results_tally *tally;
    /* The index of each metric's column. For a metric without a column, the number of columns. */
    struct {
        uint32_t counts[TALLIED_COUNTS], leaderless, wait, cold_wait,
            term_rate;                                      /* columns of runs */
        uint32_t outage, convergence, first_term, announce; /* columns of outages */
        uint32_t partition_failover, partition_convergence; /* columns of partitions */
    } at;
    /* Set this after packed_results_open if the runs come from real servers. Their logs show less,
     * so the results omit the startup times, and convergence ends at the first commit. */
    bool of_servers;
    struct unpacking unpacking;
};

void packed_results_open(struct packed_results *results, const struct columns *columns);
/* Adds one serialised run to the results, unless raftsim crashed during that run. */
void packed_results_add(struct packed_results *results, const struct bytes *packed);
/* Returns the results of all added runs, and frees what `results` holds. */
struct results packed_results_finish(struct packed_results *results);

/* A caller that unpacks a run itself uses the next three functions instead of packed_results_add.
 * It first adds the run's per-run metrics, then each Raft outage and each partition outage, and
 * then calls results_end_run(results->tally). It must skip a run on which raftsim crashed. */
void packed_results_begin_run(struct packed_results *results, const struct result *run);
void packed_results_add_outage(struct packed_results *results, const struct episode_result *outage);
void packed_results_add_partition(struct packed_results *results,
                                  const struct episode_result *outage);

#endif
