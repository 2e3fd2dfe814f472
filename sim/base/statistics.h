/* What samples say about the distribution that they were drawn from: quantiles, rates, counts and
 * means with their 95 % intervals, and how far two samples are apart.
 *
 * Sums, products, quotients and square roots alone, each correctly rounded: every machine finds the
 * same. A value that is above all others (an episode that has not ended) is INFINITY; none is NaN.
 */
#ifndef SIM_BASE_STATISTICS_H
#define SIM_BASE_STATISTICS_H

#include "sim/base/base.h"

/* It holds the true value in 95 of 100 samples, and misses it on either side in 2.5 at most. */
struct confidence {
    double low, high;
};

/* How likely such an interval misses on one side; other levels have other tails. */
#define TAIL_95 .025
/* What the normal law leaves that share above. */
#define Z_95 1.9599639845400543

/* Returns the number of standard deviations beyond which the normal law leaves the share `tail`, to
 * within 0.03. `tail` must be below 1/32. */
double normal_deviations(double tail);

/* Ascending; 1,000,000 in some 15 ms. */
void statistics_sort(double *items, size_t count);
/* The item of that rank, from 1, in ascending order. Reorders the items, and is faster than
 * sorting them. */
double statistics_select(double *items, size_t count, size_t rank);

/* The quantile share / of, by its name: "p5" is 5 %, "p999" is 99.9 %, "p9999" is 99.99 %. Up to
 * six digits; more than two must not end in 0, so that "p100" is not read as 10 %. */
bool percentile_parse(const char *name, uint64_t *share, uint64_t *of);

/* Which of `count` ascending samples, from 1, is the quantile share / of: the least that has at
 * least that share of all at or below it. 0 when there are none. */
uint64_t quantile_rank(uint64_t count, uint64_t share, uint64_t of);
/* The ranks, from 1, of the two samples that bound the quantile, whatever the distribution. False:
 * too few samples, the quantile may be beyond all of them. count below 2^40, 0 < share < of <=
 * 1,000,000. */
bool quantile_interval(uint64_t count, uint64_t share, uint64_t of, uint64_t *low, uint64_t *high);
/* The least count for which it is true. */
uint64_t quantile_samples_needed(uint64_t share, uint64_t of);
/* The same at another level: each side misses with probability `tail` at most. */
struct ranks {
    uint64_t low, high;
};
bool quantile_ranks(uint64_t count, uint64_t share, uint64_t of, double tail, struct ranks *ranks);

/* Would a fair coin fall so unevenly, with more `tails` than `heads`, in at most a share `tail` of
 * all series of as many tosses? */
bool sign_test_rejects(uint64_t heads, uint64_t tails, double tail);

/* Wilson's interval of a rate, of `hits` among `count`. Without any: all of [0, 1]. */
struct confidence rate_interval(double hits, double count);
/* The exact interval of what a count is expected to be (Garwood 1936): divide it by the exposure
 * for a rate. Of 0 it is [0, 3.69]. count below 2^40. */
struct confidence count_interval(uint64_t count);
/* What the expected count is below, in 95 of 100: 3.00 when nothing was seen. */
double count_below(uint64_t count);

/* Student's t that 2.5 % are above, with so many degrees of freedom, at least 1. */
double student_t(uint64_t freedom);

#endif
