#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "raft/chance.h"
#include "sim/base/statistics.h"
#include "tests/unit/unit.h"

static void expect_close(double got, double wanted)
{
    double most = fabs(wanted) < 1 ? 1e-9 : 1e-9 * fabs(wanted);
    ck_assert_msg(got == wanted || fabs(got - wanted) <= most, "got %.12g, not %.12g", got, wanted);
}

/* Ranks by exact fractions; those of large counts by another program. {0, 0}: too few samples. */
static const struct {
    uint64_t count, share, of, low, high;
} quantile_cases[] = {
    {1, 1, 2, 0, 0},
    {5, 1, 2, 0, 0},
    {6, 1, 2, 1, 6},
    {10, 1, 2, 2, 9},
    {35, 9, 10, 0, 0},
    {36, 9, 10, 29, 36},
    {10, 1, 10, 0, 0},
    {60, 1, 10, 2, 12},
    {100, 1, 2, 40, 61},
    {100, 9, 10, 84, 96},
    {367, 99, 100, 0, 0},
    {368, 99, 100, 360, 368},
    {2000, 1, 2, 956, 1045},
    {2000, 99, 100, 1971, 1989},
    {3687, 999, 1000, 0, 0},
    {10000, 999, 1000, 9983, 9997},
    {30000, 999, 1000, 29959, 29981},
    {36886, 9999, 10000, 0, 0},
    {36887, 9999, 10000, 36879, 36887},
    {100000, 999, 1000, 99880, 99920},
    {1000000, 999, 1000, 998938, 999062},
    {10000000, 999, 1000, 9989804, 9990196},
};

TEST(a_quantile_lies_between_two_ranks_whatever_the_law)
{
    for (size_t i = 0; i < countof(quantile_cases); i++) {
        uint64_t low = 0, high = 0, count = quantile_cases[i].count;
        bool supported =
            quantile_interval(count, quantile_cases[i].share, quantile_cases[i].of, &low, &high);
        ck_assert_msg(low == quantile_cases[i].low && high == quantile_cases[i].high,
                      "case %zu: %llu, %llu", i, (unsigned long long)low, (unsigned long long)high);
        ck_assert(supported == (high > 0));
    }
}

TEST(a_stricter_level_needs_more_samples_and_is_wider)
{
    struct ranks strict, usual;
    ck_assert(!quantile_ranks(7, 1, 2, .005, &strict));
    ck_assert(quantile_ranks(8, 1, 2, .005, &strict));
    ck_assert(quantile_ranks(1000, 1, 2, .0001, &strict));
    ck_assert(quantile_ranks(1000, 1, 2, TAIL_95, &usual));
    ck_assert_uint_lt(strict.low, usual.low);
    ck_assert_uint_gt(strict.high, usual.high);
}

TEST(a_quantile_is_the_least_sample_with_its_share_at_or_below)
{
    static const struct {
        uint64_t count, share, of, rank;
    } cases[] = {{0, 1, 2, 0},   {1, 1, 2, 1},     {1, 999, 1000, 1},     {2, 1, 2, 1},
                 {3, 1, 2, 2},   {100, 9, 10, 90}, {101, 9, 10, 91},      {10, 999, 1000, 10},
                 {1, 1, 100, 1}, {100, 1, 100, 1}, {1000, 999, 1000, 999}};
    for (size_t i = 0; i < countof(cases); i++)
        ck_assert_uint_eq(quantile_rank(cases[i].count, cases[i].share, cases[i].of),
                          cases[i].rank);
}

TEST(a_rate_has_wilsons_interval)
{
    static const struct {
        uint64_t hits, count;
        double low, high;
    } cases[] = {
        {0, 0, 0, 1},
        {0, 10, 0, 0.277532799863},
        {1, 10, 0.0178762130951, 0.404150026795},
        {5, 10, 0.236593090513, 0.763406909487},
        {10, 10, 0.722467200137, 1},
        {50, 10000, 0.00379490107084, 0.00658525731613},
        {1140, 10000, 0.107918669487, 0.120377777256},
        {7, 1000000, 3.3908678349e-6, 1.44505224488e-5},
    };
    for (size_t i = 0; i < countof(cases); i++) {
        struct confidence got = rate_interval((double)cases[i].hits, (double)cases[i].count);
        expect_close(got.low, cases[i].low);
        expect_close(got.high, cases[i].high);
    }
}

TEST(a_count_has_garwoods_interval_also_when_nothing_was_seen)
{
    static const struct {
        uint64_t count;
        double low, high, below;
    } cases[] = {
        {0, 0, 3.68887945411, 2.99573227355},
        {1, 0.0253178079843, 5.57164339094, 4.74386451839},
        {2, 0.242209278544, 7.22468766772, 6.29579362187},
        {5, 1.62348639012, 11.6683320793, 10.5130349087},
        {100, 81.3639912509, 121.626793792, 118.079272782},
        {10000, 9804.95246726, 10197.9516247, 10166.0601361},
    };
    for (size_t i = 0; i < countof(cases); i++) {
        struct confidence got = count_interval(cases[i].count);
        expect_close(got.low, cases[i].low);
        expect_close(got.high, cases[i].high);
        expect_close(count_below(cases[i].count), cases[i].below);
    }
}

TEST(students_t_is_that_of_the_tables)
{
    static const struct {
        uint64_t freedom;
        double t;
    } cases[] = {{1, 12.7062047362},   {2, 4.30265272975},   {9, 2.2621571628},
                 {29, 2.0452296421},   {30, 2.0422724563},   {40, 2.02107539031},
                 {100, 1.98397151852}, {1000, 1.96233908083}};
    for (size_t i = 0; i < countof(cases); i++)
        ck_assert_double_eq_tol(student_t(cases[i].freedom), cases[i].t, 1e-6);
}

static int ascending(const void *a, const void *b)
{
    double x = *(const double *)a, y = *(const double *)b;
    return x < y ? -1 : x > y;
}

/* Any bits are a double; those that are no numbers become infinite. */
static double any_double(uint64_t n)
{
    uint64_t bits = chance_draw(7, n);
    double item;
    memcpy(&item, &bits, sizeof item);
    if (n % 3 == 0)
        return (double)(bits % 1000) / 8 - 60; /* many equal ones */
    return item == item ? item : n % 2 ? INFINITY : -INFINITY;
}

TEST(any_numbers_are_sorted_as_qsort_sorts_them)
{
    static const size_t counts[] = {0, 1, 2, 47, 48, 49, 50, 1000, 20000};
    for (size_t i = 0; i < countof(counts); i++) {
        size_t count = counts[i];
        double *items = allocate(count + 1, sizeof *items);
        double *wanted = allocate(count + 1, sizeof *wanted);
        for (size_t at = 0; at < count; at++)
            items[at] = wanted[at] = any_double(at + i);
        statistics_sort(items, count);
        qsort(wanted, count, sizeof *wanted, ascending);
        for (size_t at = 0; at < count; at++)
            ck_assert(items[at] == wanted[at]);
        free(items);
        free(wanted);
    }
}

TEST(small_whole_numbers_are_sorted_with_any_other_number_among_them)
{
    enum { COUNT = 300 };
    static const double others[] = {0, 2047, 2048, 0.5, -0.0, -1, 1e300, INFINITY};
    for (size_t i = 0; i < countof(others); i++) {
        double items[COUNT], wanted[COUNT];
        for (size_t at = 0; at < COUNT; at++)
            items[at] = wanted[at] = at == COUNT - 2 ? others[i] : (double)(chance_mix(at) % 9);
        statistics_sort(items, COUNT);
        qsort(wanted, COUNT, sizeof *wanted, ascending);
        for (size_t at = 0; at < COUNT; at++)
            ck_assert(items[at] == wanted[at]);
    }
}

/* Uniform samples: how often the interval misses what it is of. */
TEST(the_selected_item_is_that_of_the_sorted_ones)
{
    enum { COUNT_MAX = 60 };
    for (uint64_t trial = 0; trial < 3000; trial++) {
        double items[COUNT_MAX], sorted[COUNT_MAX];
        size_t count = 1 + trial % COUNT_MAX, rank = 1 + chance_mix(trial) % count;
        uint64_t kinds = 1 + trial % 97; /* few kinds make ties */
        for (size_t i = 0; i < count; i++)
            items[i] = sorted[i] = (double)(chance_mix(trial * COUNT_MAX + i) % kinds);
        statistics_sort(sorted, count);
        ck_assert_double_eq(statistics_select(items, count, rank), sorted[rank - 1]);
    }
}

TEST(an_interval_of_a_quantile_holds_it_in_95_of_100_samples)
{
    enum { SETS = 2000, COUNT = 400 };
    static const uint64_t shares[] = {50, 90, 99};
    double items[COUNT];
    for (size_t i = 0; i < countof(shares); i++) {
        uint64_t low, high, missed = 0;
        ck_assert(quantile_interval(COUNT, shares[i], 100, &low, &high));
        for (uint64_t set = 0; set < SETS; set++) {
            for (uint64_t at = 0; at < COUNT; at++)
                items[at] = (double)(chance_draw(set, at) >> 11) * 0x1p-53;
            statistics_sort(items, COUNT);
            double quantile = (double)shares[i] / 100;
            missed += quantile < items[low - 1] || quantile > items[high - 1];
        }
        ck_assert_msg(missed > 20 && missed <= 115, "p%d: %d of 2000 missed", (int)shares[i],
                      (int)missed);
    }
}
