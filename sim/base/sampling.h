/* 95 % intervals for what was measured in several runs. Runs are independent, but the values of one
 * run are not: they share its faults and its leader. So the run is the unit of sampling, and a
 * sample counts as fewer values the more its runs differ (Korn and Graubard 1998).
 *
 * All sums are of integers, so no result depends on the order of the runs. */
#ifndef SIM_BASE_SAMPLING_H
#define SIM_BASE_SAMPLING_H

#include "sim/base/statistics.h"

/* ---- how often something happened; {0} has no runs ---- */

struct run_hits {
    uint64_t runs, hits, count;
    uint64_t hit_squares, products, count_squares;
};

/* Adds a run with `hits` among `count` cases, if it has any case. */
void run_hits_add(struct run_hits *sums, uint64_t hits, uint64_t count);
/* Of the share of cases that are hits. */
struct confidence share_by_run(const struct run_hits *sums);
/* Of the expected number of hits in all runs, each added with a count of 1. It is Poisson's if runs
 * differ no more than chance explains, or if there is only one; bursts widen it. */
struct confidence hits_by_run(const struct run_hits *sums);

/* ---- quantiles ---- */

/* Sorted values; the rest of `all` are above every number. */
struct sorted_values {
    const double *items;
    uint64_t count, all;
};

/* Finds out how many independent values a sample is worth. Open it, add each value again with the
 * number of its run, from 0, and finish it. */
struct dependence {
    double limits[3]; /* the sample's p50, p90 and p99 */
    struct run_values *runs;
    size_t run_count;
};
struct dependence dependence_open(struct sorted_values values, size_t run_count);
void dependence_add(struct dependence *dependence, size_t run, double value);
/* Between the number of values, and what they would be worth if those of a run were all equal. */
uint64_t dependence_finish(struct dependence *dependence);

/* The ranks among `all` values that bound the quantile share / of, if they are worth `independent`
 * ones. False: too few. */
bool quantile_by_run(uint64_t all, uint64_t independent, uint64_t share, uint64_t of,
                     struct ranks *ranks);

#endif
