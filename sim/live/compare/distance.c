#include "sim/live/compare/distance.h"

#include <math.h>

/* A value counts as far above another if it is at least FAR times the other, plus the tolerance. */
#define FAR 1.5
/* The significance level of the test for outliers. It is stricter than that of the
 * Kolmogorov-Smirnov test, because many thresholds are tried. */
#define TAIL_LEVEL 0.001
/* A comparison is inconclusive if the measurement noise exceeds both the tolerance and this
 * fraction of the simulated median. */
#define NOISY_SHARE 0.2

/* Returns how far the cumulative distribution of `a` rises above that of `b`, after `slack` is
 * subtracted from each value of `b`. */
static double cdf_excess(const struct metric_sample_list *a, const struct metric_sample_list *b,
                         double slack)
{
    double most = 0;
    for (size_t i = 0, below = 0; i < a->count; i++) {
        while (below < b->count && b->items[below] <= a->items[i] + slack)
            below++;
        most = fmax(most, (double)(i + 1) / (double)a->count - (double)below / (double)b->count);
    }
    return most;
}

/* ---- tails ---- */

static double log_binomial_coefficient(size_t of, size_t count)
{
    return lgamma((double)of + 1) - lgamma((double)count + 1) - lgamma((double)(of - count) + 1);
}

/* Returns the p-value of Fisher's exact test. Two samples have sizes `a` and `b`, and contain
 * `in_a` and `in_b` large values. The result is the chance that the first holds at least `in_a` of
 * the large values, if both come from one distribution. */
static double fisher_p_value(size_t a, size_t b, size_t in_a, size_t in_b)
{
    double all = log_binomial_coefficient(a + b, in_a + in_b), sum = 0, term = 1;
    if ((double)in_a / (double)a <= (double)in_b / (double)b)
        return 1;
    for (size_t more = 0; more <= in_b && in_a + more <= a && term > sum / 1e6; more++) {
        term = exp(log_binomial_coefficient(a, in_a + more) +
                   log_binomial_coefficient(b, in_b - more) - all);
        sum += term;
    }
    return sum;
}

struct tail {
    double chance, from;
};

/* Tests whether `a` has more large values (outliers) than `b`. Tries each value of `a` as the
 * threshold for "large", and returns the threshold with the lowest p-value, and that p-value. To
 * avoid false alarms, a value of `b` just below the threshold also counts as large: only values far
 * below it (see FAR) do not. */
static struct tail most_significant_tail(const struct metric_sample_list *a,
                                         const struct metric_sample_list *b, double slack)
{
    struct tail best = {.chance = 1};
    for (size_t i = 0, below = 0; i < a->count; i++) {
        if (i > 0 && a->items[i] == a->items[i - 1])
            continue;
        while (below < b->count && b->items[below] < a->items[i] &&
               b->items[below] * FAR + slack <= a->items[i])
            below++;
        double chance = fisher_p_value(a->count, b->count, a->count - i, b->count - below);
        if (chance < best.chance)
            best = (struct tail){chance, a->items[i]};
    }
    return best;
}

/* Returns how many samples are `from` or larger. */
static size_t count_at_least(const struct metric_sample_list *samples, double from)
{
    size_t count = 0;
    for (size_t i = 0; i < samples->count; i++)
        count += samples->items[i] >= from;
    return count;
}

/* ---- the size of a difference ---- */

/* Returns the samples' percentile `percent`, or their mean if `percent` is 0. */
static double quantile_or_mean(const struct metric_sample_list *samples, uint64_t percent)
{
    return (percent ? quantile_with_confidence(samples, percent) : mean_with_confidence(samples))
        .value;
}

/* Stores the size of the difference in `distance`. For times, tries the median, mean, p90 and p10
 * in turn. Uses the first that differs by at least SLIGHT_SHARE, or else the one that differs most.
 * For counts, uses the mean. Also decides whether the difference counts as large. */
static void measure_difference(struct distance *distance, const struct metric_sample_list *real,
                               const struct metric_sample_list *simulated,
                               struct live_metric_tolerance tolerance)
{
    static const uint64_t of_times[] = {50, 0, 90, 10}, of_counts[] = {0};
    size_t count = tolerance.counts ? countof(of_counts) : countof(of_times);
    double most = -1;
    for (size_t i = 0; i < count && most < SLIGHT_SHARE; i++) {
        uint64_t percent = tolerance.counts ? of_counts[i] : of_times[i];
        double a = quantile_or_mean(real, percent), b = quantile_or_mean(simulated, percent);
        double base = tolerance.whole > 0 ? tolerance.whole : b;
        double share = a == b ? 0 : isinf(b) ? -b : (a - b) / base;
        double weight = a == b || fabs(a - b) <= tolerance.slack ? 0 : fabs(share);
        if (weight <= most || (!percent && (isinf(a) || isinf(b))))
            continue;
        most = weight;
        distance->percent = percent;
        distance->real = a;
        distance->simulated = b;
        distance->share = share;
    }
    distance->large = distance->differs && (distance->tail.found || most >= SLIGHT_SHARE);
}

/* ---- noise ---- */

/* Returns how far a sample may be off if the machine stalled for `late_ms` while it was measured. A
 * count may be off by 1 after a long stall. */
static double measurement_error_of(double late_ms, struct live_metric_tolerance tolerance)
{
    return tolerance.counts ? late_ms > tolerance.stall_ms : fmax(late_ms, tolerance.calm_noise_ms);
}

/* Returns the margin that an outlier must exceed, on top of the factor FAR. */
static double outlier_tolerance(struct live_metric_tolerance tolerance)
{
    return fmax(tolerance.slack, SLIGHT_SHARE * tolerance.whole);
}

/* Returns true if `a` is shifted above `b` by a Kolmogorov-Smirnov distance over `critical`, or has
 * significantly more large outliers. */
static bool is_significantly_larger(const struct metric_sample_list *a,
                                    const struct metric_sample_list *b,
                                    struct live_metric_tolerance tolerance, double critical)
{
    return cdf_excess(b, a, tolerance.slack) > critical ||
           most_significant_tail(a, b, outlier_tolerance(tolerance)).chance < TAIL_LEVEL;
}

/* Decides whether measurement noise can explain the difference. The real samples count as larger
 * only if they are still larger after subtracting each one's noise. They count as smaller only if
 * they are still smaller after adding it. */
static void account_for_noise(struct distance *distance, const struct metric_sample_list *real,
                              const struct metric_sample_list *simulated,
                              struct live_metric_tolerance tolerance)
{
    struct metric_sample_list least = {0}, greatest = {0}, noise = {0};
    for (size_t i = 0; i < real->count; i++) {
        double off = measurement_error_of(real->late_ms[i], tolerance);
        metric_sample_list_add(&least, real->items[i] - off, 0);
        metric_sample_list_add(&greatest, real->items[i] + off, 0);
        metric_sample_list_add(&noise, off, 0);
    }
    metric_sample_list_sort(&least);
    metric_sample_list_sort(&greatest);
    metric_sample_list_sort(&noise);
    bool apart = distance->shifted || distance->tail.found;
    distance->noise = quantile_or_mean(&noise, 75);
    distance->differs =
        apart && (is_significantly_larger(&least, simulated, tolerance, distance->critical) ||
                  is_significantly_larger(simulated, &greatest, tolerance, distance->critical));
    double worst_ks = fmax(cdf_excess(simulated, &greatest, tolerance.slack),
                           cdf_excess(&least, simulated, tolerance.slack));
    bool may_hide =
        worst_ks > distance->critical ||
        distance->noise > fmax(tolerance.slack, NOISY_SHARE * quantile_or_mean(simulated, 50));
    distance->noisy = !distance->differs && (apart || (may_hide && !tolerance.counts));
    metric_sample_list_close(&least);
    metric_sample_list_close(&greatest);
    metric_sample_list_close(&noise);
}

/* Returns the smallest shift that the Kolmogorov-Smirnov (KS) test would detect. If a distribution
 * is shifted by d, its KS distance from the original is the largest fraction of samples in any
 * range of width d. So the result is the width of the narrowest range that holds more than the
 * fraction `critical` of the samples. */
static double min_detectable_shift(const struct metric_sample_list *samples, double critical)
{
    size_t span = (size_t)(critical * (double)samples->count);
    double least = INFINITY;
    for (size_t i = span; i < samples->count && isfinite(samples->items[i]); i++)
        least = fmin(least, samples->items[i] - samples->items[i - span]);
    return least;
}

struct distance compare_real_with_simulated(const struct metric_sample_list *real,
                                            const struct metric_sample_list *simulated,
                                            struct live_metric_tolerance tolerance)
{
    const double one_percent = 1.6276; /* sqrt(-ln(0.01 / 2) / 2) */
    double slack = tolerance.slack, far_slack = outlier_tolerance(tolerance);
    struct distance distance = {
        .ks = fmax(cdf_excess(real, simulated, 0), cdf_excess(simulated, real, 0)),
        .critical = one_percent * sqrt(1 / (double)real->count + 1 / (double)simulated->count)};
    distance.shifted = fmax(cdf_excess(real, simulated, slack),
                            cdf_excess(simulated, real, slack)) > distance.critical;
    struct tail tail = most_significant_tail(real, simulated, far_slack);
    struct tail missing = most_significant_tail(simulated, real, far_slack);
    if (missing.chance < tail.chance)
        tail = missing;
    distance.tail.found = tail.chance < TAIL_LEVEL;
    distance.tail.from = tail.from;
    distance.tail.real = count_at_least(real, tail.from);
    distance.tail.simulated = count_at_least(simulated, tail.from);
    account_for_noise(&distance, real, simulated, tolerance);
    distance.resolution =
        min_detectable_shift(simulated, distance.critical) + slack + distance.noise;
    measure_difference(&distance, real, simulated, tolerance);
    distance.by_tail =
        distance.tail.found && (!distance.shifted || fabs(distance.share) < SLIGHT_SHARE);
    distance.more = distance.by_tail ? distance.tail.real * simulated->count >
                                           distance.tail.simulated * real->count
                                     : distance.share > 0;
    return distance;
}
