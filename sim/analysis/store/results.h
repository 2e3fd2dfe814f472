/* The three results (sim/show/results.h) of packed runs, from the columns that stores have. */
#ifndef SIM_ANALYSIS_STORE_RESULTS_H
#define SIM_ANALYSIS_STORE_RESULTS_H

#include "sim/analysis/store/columns.h"
#include "sim/show/tally.h"

struct packed_results {
    const struct columns *columns;
    struct results_tally *tally;
    struct {
        uint32_t counts[TALLIED_COUNTS], outage_total, wait, cold_wait; /* of runs */
        uint32_t outage, convergence, first_term, announce;             /* of episodes */
        uint32_t partition_failover, partition_convergence;             /* of partitions */
    } at;            /* the columns of these metrics; their count if there is none */
    bool of_servers; /* the runs are of real servers, whose logs show less; set after opening */
    struct unpacking unpacking;
};

void packed_results_open(struct packed_results *results, const struct columns *columns);
/* Adds a run, as columns_pack packed it. */
void packed_results_add(struct packed_results *results, const struct bytes *packed);
/* Closes it. */
struct results packed_results_finish(struct packed_results *results);

/* For a caller that unpacks the run itself: the head of a run that did not die, each episode, and
 * then results_end_run(results->tally). */
void packed_results_head(struct packed_results *results, const struct result *run);
void packed_results_episode(struct packed_results *results, const struct episode_result *episode);
void packed_results_partition(struct packed_results *results, const struct episode_result *episode);

#endif
