#include "sim/analysis/live/distance.h"

#include <math.h>

/* A value is far above another if it is this many times as large, after the slack. */
#define FAR 1.5
/* Tails are tried at many values, so each try needs a stricter level than KS. */
#define TAIL_LEVEL 0.001

/* How far the curve of `a` rises above that of `b`, if `b` is moved to the left by the slack. */
static double lead_of(const struct figure_samples *a, const struct figure_samples *b, double slack)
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

static double log_choose(size_t of, size_t count)
{
    return lgamma((double)of + 1) - lgamma((double)count + 1) - lgamma((double)(of - count) + 1);
}

/* Fisher's exact test: the chance that `in_a` or more of the `in_a + in_b` largest values belong to
 * `a`, if both samples come from one distribution. */
static double chance_of_split(size_t a, size_t b, size_t in_a, size_t in_b)
{
    double all = log_choose(a + b, in_a + in_b), sum = 0, term = 1;
    if ((double)in_a / (double)a <= (double)in_b / (double)b)
        return 1;
    for (size_t more = 0; more <= in_b && in_a + more <= a && term > sum / 1e6; more++) {
        term = exp(log_choose(a, in_a + more) + log_choose(b, in_b - more) - all);
        sum += term;
    }
    return sum;
}

struct tail {
    double chance, from;
};

/* The value from which on `a` is most surely commoner than all that is not far below it in `b`. */
static struct tail heavier_tail(const struct figure_samples *a, const struct figure_samples *b,
                                double slack)
{
    struct tail surest = {.chance = 1};
    for (size_t i = 0, below = 0; i < a->count; i++) {
        if (i > 0 && a->items[i] == a->items[i - 1])
            continue;
        while (below < b->count && b->items[below] < a->items[i] &&
               b->items[below] * FAR + slack <= a->items[i])
            below++;
        double chance = chance_of_split(a->count, b->count, a->count - i, b->count - below);
        if (chance < surest.chance)
            surest = (struct tail){chance, a->items[i]};
    }
    return surest;
}

static size_t count_from(const struct figure_samples *samples, double from)
{
    size_t count = 0;
    for (size_t i = 0; i < samples->count; i++)
        count += samples->items[i] >= from;
    return count;
}

/* ---- the size ---- */

static double statistic_of(const struct figure_samples *samples, uint64_t percent)
{
    return (percent ? figure_quantile(samples, percent) : figure_mean(samples)).value;
}

/* The first statistic that is off by more than a slight share, or else the one farthest off. */
static void find_size(struct distance *distance, const struct figure_samples *real,
                      const struct figure_samples *simulated, struct tolerance tolerance)
{
    static const uint64_t of_times[] = {50, 0, 90, 10}, of_counts[] = {0};
    size_t count = tolerance.counts ? countof(of_counts) : countof(of_times);
    double most = -1;
    for (size_t i = 0; i < count && most < SLIGHT_SHARE; i++) {
        uint64_t percent = tolerance.counts ? of_counts[i] : of_times[i];
        double a = statistic_of(real, percent), b = statistic_of(simulated, percent);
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
    distance->large = distance->tail.found || (distance->shifted && most >= SLIGHT_SHARE);
}

struct distance figure_distance(const struct figure_samples *real,
                                const struct figure_samples *simulated, struct tolerance tolerance)
{
    const double one_percent = 1.6276; /* sqrt(-ln(0.01 / 2) / 2) */
    double slack = tolerance.slack, far_slack = fmax(slack, SLIGHT_SHARE * tolerance.whole);
    struct distance distance = {
        .ks = fmax(lead_of(real, simulated, 0), lead_of(simulated, real, 0)),
        .critical = one_percent * sqrt(1 / (double)real->count + 1 / (double)simulated->count)};
    distance.shifted =
        fmax(lead_of(real, simulated, slack), lead_of(simulated, real, slack)) > distance.critical;
    struct tail tail = heavier_tail(real, simulated, far_slack);
    struct tail missing = heavier_tail(simulated, real, far_slack);
    if (missing.chance < tail.chance)
        tail = missing;
    distance.tail.found = tail.chance < TAIL_LEVEL;
    distance.tail.from = tail.from;
    distance.tail.real = count_from(real, tail.from);
    distance.tail.simulated = count_from(simulated, tail.from);
    distance.differs = distance.shifted || distance.tail.found;
    find_size(&distance, real, simulated, tolerance);
    return distance;
}
