/* Computes convergence, term churn and failover from serialised (packed) runs, as workers send
 * them and results files store them. */
#ifndef SIM_ANALYSIS_STORE_RESULTS_H
#define SIM_ANALYSIS_STORE_RESULTS_H

#include "sim/analysis/store/columns.h"
#include "sim/show/tally.h"

struct packed_results {
    const struct columns *columns;
    struct results_tally *tally;
    struct {
        uint32_t counts[TALLIED_COUNTS], outage_total, wait, cold_wait, stuck; /* columns of runs */
        uint32_t outage, convergence, first_term, announce; /* columns of outages */
        uint32_t partition_failover, partition_convergence; /* columns of partitions */
    } at; /* the index of each metric's column, or the column count if it is missing */
    /* Set this after opening if the runs are of real servers, whose logs show less. */
    bool of_servers;
    struct unpacking unpacking;
};

void packed_results_open(struct packed_results *results, const struct columns *columns);
/* Adds one serialised run to the results. */
void packed_results_add(struct packed_results *results, const struct bytes *packed);
/* Returns the results of all added runs, and frees what `results` holds. */
struct results packed_results_finish(struct packed_results *results);

/* These are for callers that unpack a run themselves. Add the run's own metrics (its head)
 * unless the run crashed, then each outage, and then call results_end_run(results->tally). */
void packed_results_add_head(struct packed_results *results, const struct result *run);
void packed_results_add_episode(struct packed_results *results,
                                const struct episode_result *episode);
void packed_results_add_partition(struct packed_results *results,
                                  const struct episode_result *episode);

#endif
