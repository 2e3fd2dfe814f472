/* Computes the results from a pool of runs. The order of the runs does not affect them. */
#ifndef SIM_SHOW_TALLY_H
#define SIM_SHOW_TALLY_H

#include "sim/base/sampling.h"
#include "sim/observe/run/run.h"
#include "sim/show/results.h"

/* A curve holds the percentiles 0 to 100 of a time, in ms. INFINITY marks a time that was still
 * going on when its run ended. */
enum { CURVE_POINTS = 101 };
struct result_curves {
    /* indexed by [0 Raft, 1 partitions] and by cause */
    double failover[2][CAUSES_MAX][CURVE_POINTS];
    double cold_start[CURVE_POINTS];
};
/* Returns the results of the pooled runs. Unless `curves` is NULL, also fills those curves that
 * have samples. */
struct results results_of_pool(const struct pool *pool, struct result_curves *curves);
/* Returns the percentiles of any other metric, in its own unit. */
struct result_times summary_of_metric(const struct pool *pool, const char *name);
/* Returns the results of one finished run. */
struct results results_of_run(const struct run *run);

/* Returns the 95 % interval of a percentile, which is unknown if too few values are finished.
 * `independent` is the effective sample size. */
struct result_bounds result_quantile_bounds(struct sorted_values sorted, uint64_t independent,
                                            uint64_t percent);

#define RESULTS_WAIT "client.wait_ms"
#define RESULTS_SLOWEST "client.slowest_ms"

#endif
