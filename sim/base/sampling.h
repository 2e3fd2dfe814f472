/* Computes 95 % confidence intervals for values from several runs. Runs are independent, but the
 * values within a run are not: they share its faults and its leader. So the run is the unit of
 * sampling, and the more the runs differ, the smaller the effective sample size (Korn and Graubard
 * 1998).
 *
 * All sums are integers, so no result depends on the order of the runs.
 *
 * "How many seeds?" is decided only here, and checked by tests/drawn/gate_rates.py. */
#ifndef SIM_BASE_SAMPLING_H
#define SIM_BASE_SAMPLING_H

#include "sim/base/statistics.h"

/* ---- event counts; a zeroed struct run_hits has no runs ---- */

struct run_hits {
    uint64_t runs, hits, count;
    uint64_t hit_squares, products, count_squares;
};

/* Adds one run in which `hits` out of `count` observations had the outcome of interest. A run with
 * no observations is ignored. */
void run_hits_add(struct run_hits *sums, uint64_t hits, uint64_t count);
/* Returns the 95 % confidence interval for the fraction of observations that are hits. */
struct confidence hit_rate_interval(const struct run_hits *sums);
/* Returns the 95 % confidence interval for the expected total number of hits. Each run must have
 * been added with a count of 1. This is the Poisson interval if there is only one run, or if runs
 * differ no more than chance explains. It is wider if the hits cluster in a few runs. */
struct confidence hit_total_interval(const struct run_hits *sums);

/* Returns true if the hit rate is within so many standard deviations of `rate` (a score test). */
bool hit_rate_may_be(const struct run_hits *sums, double rate, double deviations);

/* ---- adding seeds until an interval decides ---- */

/* Each further look at the results has twice the seeds. Returns the number of seeds for the look
 * after this one, or 0 at the cap. The first look is 0. */
uint64_t seeds_after_look(uint64_t seeds, uint32_t look);
/* Each look may be wrong half as often as the one before, so that all together are wrong at most
 * twice as often as the first. */
static inline double tail_at_look(double tail, uint32_t look)
{
    return tail / (double)(1U << look);
}

/* ---- quantiles ---- */

/* Holds the smallest values of a sample, sorted. The sample has `all` values, and `count` of them
 * are stored. The others count as infinitely large. */
struct sorted_values {
    const double *items;
    uint64_t count, all;
};

/* Estimates a sample's effective size: the equivalent number of independent values. Call
 * effective_size_begin, then effective_size_add_value for each value with its run's index, then
 * effective_size_finish. */
struct size_estimator {
    double limits[3]; /* the sample's p50, p90 and p99 */
    struct run_values *runs;
    size_t run_count;
};
struct size_estimator effective_size_begin(struct sorted_values values, size_t run_count);
void effective_size_add_value(struct size_estimator *size_estimator, size_t run, double value);
/* Frees the state and returns the effective sample size. The size ranges from about one per run, if
 * all values within a run are equal, up to the number of values. */
uint64_t effective_size_finish(struct size_estimator *size_estimator);

/* Finds the two ranks that bound a quantile's 95 % confidence interval. The quantile is the
 * fraction `numerator` / `denominator`, such as 99 / 100. `all` is the number of values, and
 * `independent` is the effective sample size. Returns false if that size is too small for an
 * interval. */
bool quantile_interval_ranks(uint64_t all, uint64_t independent, uint64_t numerator,
                             uint64_t denominator, struct ranks *ranks);

#endif
