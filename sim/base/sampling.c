#include "sim/base/sampling.h"

#include <math.h>

#ifdef __clang__
#pragma STDC FP_CONTRACT OFF
#endif

void run_hits_add(struct run_hits *sums, uint64_t hits, uint64_t count)
{
    if (count == 0)
        return;
    sums->runs++;
    sums->hits += hits;
    sums->count += count;
    sums->hit_squares += hits * hits;
    sums->products += hits * count;
    sums->count_squares += count * count;
}

/* Estimates the variance of the total number of hits from how much the runs differ. The estimate is
 * rough with few runs, so it is inflated using Student's t. */
static double variance_of_hits(const struct run_hits *sums)
{
    double share = (double)sums->hits / (double)sums->count, runs = (double)sums->runs;
    double squares = (double)sums->hit_squares - 2 * share * (double)sums->products +
                     share * share * (double)sums->count_squares;
    double wider = student_t(sums->runs - 1) / Z_95;
    return fmax(squares, 0) * runs / (runs - 1) * wider * wider;
}

/* Returns the lowest possible effective sample size, which results if all observations within each
 * run have the same outcome (Kish 1965). */
static double min_effective_size(const struct run_hits *sums)
{
    return (double)sums->count * ((double)sums->count / (double)sums->count_squares);
}

static bool can_estimate_variance(const struct run_hits *sums)
{
    return sums->runs > 1 && sums->hits > 0 && sums->hits < sums->count;
}

/* Returns the effective sample size: how many independent observations would estimate the hit rate
 * equally precisely. */
static double effective_size(const struct run_hits *sums)
{
    if (!can_estimate_variance(sums))
        return min_effective_size(sums);
    double count = (double)sums->count, hits = (double)sums->hits;
    double effective = hits * (count - hits) / variance_of_hits(sums);
    return fmin(fmax(effective, min_effective_size(sums)), count);
}

struct confidence hit_rate_interval(const struct run_hits *sums)
{
    if (sums->count == 0)
        return rate_interval(0, 0);
    double effective = effective_size(sums), scale = effective / (double)sums->count;
    return rate_interval(sums->hits == sums->count ? effective : (double)sums->hits * scale,
                         effective);
}

bool hit_rate_may_be(const struct run_hits *sums, double rate, double deviations)
{
    double gap = (double)sums->hits / (double)sums->count - rate;
    return gap * gap * effective_size(sums) <= deviations * deviations * rate * (1 - rate);
}

uint64_t seeds_after_look(uint64_t seeds, uint32_t look)
{
    enum { DOUBLINGS_MAX = 6, SEEDS_MAX = 20000 };
    return look < DOUBLINGS_MAX && seeds <= SEEDS_MAX / 2 ? 2 * seeds : 0;
}

struct confidence hit_total_interval(const struct run_hits *sums)
{
    must(sums->count == sums->runs);
    if (sums->runs < 2 || sums->hits == 0)
        return count_interval(sums->hits);
    double hits = (double)sums->hits;
    double variance = fmin(variance_of_hits(sums), (double)sums->hit_squares);
    double events = fmin(floor(hits * hits / variance), hits);
    struct confidence bounds = count_interval((uint64_t)events);
    return (struct confidence){bounds.low * (hits / events), bounds.high * (hits / events)};
}

/* ---- quantiles ---- */

enum { LIMITS = countof((struct size_estimator){0}.limits) };

struct run_values {
    uint32_t count, above[LIMITS];
};

/* Begins estimating the effective sample size of `values`, which shrinks if the values within a run
 * are correlated. Stores the sample's p50, p90 and p99, so that effective_size_add_value can
 * compare each value with them. */
struct size_estimator effective_size_begin(struct sorted_values values, size_t run_count)
{
    static const uint64_t percents[LIMITS] = {50, 90, 99};
    struct size_estimator size_estimator = {
        .runs = allocate(run_count, sizeof *size_estimator.runs), .run_count = run_count};
    for (size_t i = 0; i < LIMITS && values.count > 0; i++) {
        uint64_t rank = quantile_rank(values.all, percents[i], 100);
        size_estimator.limits[i] = values.items[min_u64(rank, values.count) - 1];
    }
    return size_estimator;
}

/* Counts a value for its run, and whether it exceeds the overall p50, p90 and p99. */
void effective_size_add_value(struct size_estimator *size_estimator, size_t run, double value)
{
    must(run < size_estimator->run_count);
    struct run_values *values = &size_estimator->runs[run];
    values->count++;
    for (size_t i = 0; i < LIMITS; i++)
        values->above[i] += value > size_estimator->limits[i];
}

uint64_t effective_size_finish(struct size_estimator *size_estimator)
{
    /* The size is estimated at p50, p90 and p99, and the smallest estimate is used. The tail alone
     * is not enough: it has so few values that it can miss a correlation that shows at the
     * median. */
    struct run_hits sums[LIMITS] = {{0}};
    for (size_t run = 0; run < size_estimator->run_count; run++)
        for (size_t i = 0; i < LIMITS; i++)
            run_hits_add(&sums[i], size_estimator->runs[run].above[i],
                         size_estimator->runs[run].count);
    deallocate(size_estimator->runs);
    if (sums[0].count == 0)
        return 0;
    double effective = effective_size(&sums[0]);
    for (size_t i = 1; i < LIMITS; i++)
        if (can_estimate_variance(&sums[i]))
            effective = fmin(effective, effective_size(&sums[i]));
    return max_u64((uint64_t)effective, 1);
}

bool quantile_interval_ranks(uint64_t all, uint64_t independent, uint64_t numerator,
                             uint64_t denominator, struct ranks *ranks)
{
    must(independent <= all);
    if (!quantile_ranks(independent, numerator, denominator, TAIL_95, ranks))
        return false;
    ranks->low = (ranks->low - 1) * all / independent + 1;
    ranks->high = (ranks->high * all + independent - 1) / independent;
    return true;
}
