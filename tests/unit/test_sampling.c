/* Tests confidence intervals for samples in which the values from one run may be correlated. */
#include "sim/base/sampling.h"
#include "tests/unit/unit.h"

/* Returns the hit statistics of `runs` runs with `count` observations each. A hit is an occurrence
 * of the outcome being counted. The first `runs_with_hits` runs have `hits` hits each, and the
 * other runs have none. */
static struct run_hits make_run_hits(uint64_t runs, uint64_t runs_with_hits, uint64_t hits,
                                     uint64_t count)
{
    struct run_hits sums = {0};
    for (uint64_t run = 0; run < runs; run++)
        run_hits_add(&sums, run < runs_with_hits ? hits : 0, count);
    return sums;
}

static void expect_same_interval(struct confidence got, struct confidence wanted)
{
    ck_assert_double_eq_tol(got.low, wanted.low, 1e-9);
    ck_assert_double_eq_tol(got.high, wanted.high, 1e-9);
}

TEST(with_one_observation_per_run_a_share_has_wilsons_interval)
{
    struct run_hits sums = make_run_hits(100, 13, 1, 1);
    expect_same_interval(hit_rate_interval(&sums), rate_interval(13, 100));
}

TEST(observations_that_agree_within_each_run_count_as_one)
{
    struct run_hits sums = make_run_hits(100, 13, 50, 50);
    expect_same_interval(hit_rate_interval(&sums), rate_interval(13, 100));
    sums = make_run_hits(100, 0, 0, 50);
    expect_same_interval(hit_rate_interval(&sums), rate_interval(0, 100));
}

TEST(observations_count_as_independent_if_all_runs_have_the_same_share)
{
    struct run_hits sums = make_run_hits(20, 20, 5, 50);
    expect_same_interval(hit_rate_interval(&sums), rate_interval(100, 1000));
}

TEST(a_burst_counts_as_one_event)
{
    struct run_hits single = make_run_hits(1000, 4, 1, 1);
    struct run_hits bursts = make_run_hits(1000, 4, 10, 1);
    struct confidence four = count_interval(4);
    expect_same_interval(hit_total_interval(&single), four);
    expect_same_interval(hit_total_interval(&bursts),
                         (struct confidence){10 * four.low, 10 * four.high});
}

enum { RUNS = 20, VALUES = 400 };

/* Distributes the values 0 to 399 over the runs in blocks of `block` consecutive values, and
 * returns the effective sample size. */
static uint64_t effective_sample_size(size_t block)
{
    double values[VALUES];
    for (size_t i = 0; i < VALUES; i++)
        values[i] = (double)i;
    struct size_estimator size_estimator =
        effective_size_begin((struct sorted_values){values, VALUES, VALUES}, RUNS);
    for (size_t i = 0; i < VALUES; i++)
        effective_size_add_value(&size_estimator, i / block % RUNS, values[i]);
    return effective_size_finish(&size_estimator);
}

TEST(the_effective_sample_size_shrinks_when_runs_differ_more)
{
    ck_assert_uint_eq(effective_sample_size(VALUES / RUNS), RUNS);
    ck_assert_uint_gt(effective_sample_size(1), 300);
}

TEST(correlated_values_give_a_wider_quantile_interval_or_none)
{
    struct ranks all;
    struct ranks few;
    ck_assert(quantile_interval_ranks(VALUES, VALUES, 1, 2, &all));
    ck_assert(quantile_interval_ranks(VALUES, RUNS, 1, 2, &few));
    ck_assert(few.low < all.low && all.high < few.high && few.high <= VALUES);
    ck_assert(quantile_interval_ranks(VALUES, VALUES, 99, 100, &all));
    ck_assert(!quantile_interval_ranks(VALUES, RUNS, 99, 100, &few));
}
