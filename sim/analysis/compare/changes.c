#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/analysis/compare/compare.h"

/* 99 % instead of 95 %, of a normal law. */
#define STRICTER (2.5758293035489004 / 1.9599639845400543)
#define TAIL_99 .005

static enum worth worth_of(const struct comparison *c, struct confidence bounds)
{
    return bounds.low > 0 || bounds.high < 0 ? worth_of_move(c, bounds.low > 0) : WORTH_SAME;
}

static void judge(const struct comparison *c, struct change *change, struct confidence strict)
{
    change->worth = change->bounded ? worth_of(c, change->paired) : WORTH_SAME;
    change->sure = change->bounded ? worth_of(c, strict) : WORTH_SAME;
    /* The change of the usual seed is measured against A's median. */
    struct value a = change->a.known ? change->a : c->changes[CHANGE_P50].a;
    double most =
        fmax(a.known ? c->tolerance.share * fabs(a.number) : 0, c->tolerance.cold_start_ms);
    change->judged = most > 0 && fabs(change->gap.number) <= most ? WORTH_SAME : change->sure;
}

static struct value finite(double number)
{
    return (struct value){isfinite(number) != 0, number};
}

/* ---- quantiles of all episodes ---- */

const struct quantile compare_quantiles[CHANGE_QUANTILES] = {
    {"p50", 50, 100},
    {"p90", 90, 100},
    {"p99", 99, 100},
    {"p99.9", 999, 1000},
};

static void find_quantiles(struct comparison *c)
{
    struct quantile_gap gaps[CHANGE_QUANTILES];
    for (int i = 0; i < CHANGE_QUANTILES; i++)
        gaps[i] = (struct quantile_gap){.share = compare_quantiles[i].share,
                                        .of = compare_quantiles[i].of};
    bootstrap_gaps(c->samples, (uint32_t)(c->runs->last - c->runs->first + 1), gaps, countof(gaps),
                   c->runs->jobs);
    for (size_t i = 0; i < countof(gaps); i++) {
        struct change *change = &c->changes[CHANGE_P50 + i];
        double a = sample_quantile(&c->samples[0], gaps[i].share, gaps[i].of);
        double b = sample_quantile(&c->samples[1], gaps[i].share, gaps[i].of);
        *change = (struct change){.name = compare_quantiles[i].name,
                                  .a = finite(a),
                                  .b = finite(b),
                                  .gap = finite(b - a),
                                  .bounded = gaps[i].bounded && isfinite(b - a),
                                  .paired = gaps[i].paired,
                                  .apart = gaps[i].apart};
        judge(c, change, gaps[i].strict);
    }
}

/* ---- the mean of all episodes ---- */

/* How much each cluster pulls its sample's mean up. */
static void add_pull(double *pulls, const struct sample *sample, double mean, double sign)
{
    for (size_t i = 0; i < sample->count; i++)
        pulls[sample->items[i].cluster] +=
            sign * (sample->items[i].value - mean) / (double)sample->count;
}

static double sum_of_squares(const double *items, size_t count)
{
    double sum = 0;
    for (size_t i = 0; i < count; i++)
        sum += items[i] * items[i];
    return sum;
}

/* Of means of clusters, by linearisation; with one episode a seed it is the paired t interval. */
static void find_mean(struct comparison *c)
{
    size_t clusters = (size_t)(c->runs->last - c->runs->first + 1);
    struct change *mean = &c->changes[CHANGE_MEAN];
    double a = sample_mean(&c->samples[0]), b = sample_mean(&c->samples[1]);
    *mean = (struct change){.name = "mean", .a = finite(a), .b = finite(b), .gap = finite(b - a)};
    mean->bounded = mean->gap.known && c->seeds >= BOOTSTRAP_CLUSTERS_LEAST;
    if (!mean->bounded)
        return;
    double *pulls = allocate(clusters, sizeof *pulls);
    double *others = allocate(clusters, sizeof *others);
    add_pull(pulls, &c->samples[0], a, -1);
    add_pull(others, &c->samples[1], b, 1);
    double apart = sum_of_squares(pulls, clusters) + sum_of_squares(others, clusters);
    add_pull(pulls, &c->samples[1], b, 1);
    double paired = sum_of_squares(pulls, clusters);
    double scale = (double)c->seeds / (double)(c->seeds - 1), t = student_t(c->seeds - 1);
    double half = t * sqrt(scale * paired), half_apart = t * sqrt(scale * apart);
    mean->paired = (struct confidence){b - a - half, b - a + half};
    mean->apart = (struct confidence){b - a - half_apart, b - a + half_apart};
    judge(c, mean, (struct confidence){b - a - STRICTER * half, b - a + STRICTER * half});
    free(pulls);
    free(others);
}

/* ---- the median of the changes ---- */

static void find_seed_change(struct comparison *c)
{
    double *seeds = c->seed_gaps;
    size_t count = c->seed_gap_count;
    struct change *change = &c->changes[CHANGE_SEED];
    struct ranks ranks, strict;
    *change = (struct change){.name = "per-seed change, median"};
    statistics_sort(seeds, count);
    if (count > 0)
        change->gap = finite(seeds[quantile_rank(count, 1, 2) - 1]);
    change->bounded = change->gap.known && quantile_ranks(count, 1, 2, TAIL_95, &ranks) &&
                      quantile_ranks(count, 1, 2, TAIL_99, &strict);
    if (!change->bounded)
        return;
    change->paired = (struct confidence){seeds[ranks.low - 1], seeds[ranks.high - 1]};
    judge(c, change, (struct confidence){seeds[strict.low - 1], seeds[strict.high - 1]});
}

/* ---- rates ---- */

/* Of those in which it was so under one alone, half would be under each if nothing had changed. */
static enum worth sign_test(const struct rate *rate)
{
    uint64_t a = rate->only[0], b = rate->only[1];
    if (coin_leans(a, b, TAIL_99))
        return WORTH_WORSE;
    return coin_leans(b, a, TAIL_99) ? WORTH_BETTER : WORTH_SAME;
}

bool rate_is_tolerated(const struct comparison *c, int row, double tolerance)
{
    const struct rate *rate = &c->rates[row];
    double a = (double)rate->hits[0] / (double)rate->count[0];
    double b = (double)rate->hits[1] / (double)rate->count[1];
    return (row == RATE_TERMS || row == RATE_RISING) && !(fabs(b - a) > tolerance);
}

static const char UNENDED_NAME[] = "never elected";

const char *rate_title(const char *name)
{
    return strcmp(name, UNENDED_NAME) == 0 ? "ended without a leader" : name;
}

void compare_rates(struct comparison *c)
{
    static const char *const names[RATES] = {"took more than one term", "terms kept rising",
                                             "deposed a working leader", "safety broken",
                                             UNENDED_NAME};
    for (int i = 0; i < RATES; i++) {
        struct rate *rate = &c->rates[i];
        rate->name = names[i];
        rate->of = i == RATE_TERMS ? "episodes" : "runs";
        for (int which = 0; which < 2; which++)
            rate->bounds[which] = rate_interval(rate->hits[which], rate->count[which]);
        rate->sure = sign_test(rate);
    }
    /* One broken run is one too many. */
    struct rate *broken = &c->rates[RATE_BROKEN];
    if (broken->hits[0] != broken->hits[1])
        broken->sure = broken->hits[0] < broken->hits[1] ? WORTH_WORSE : WORTH_BETTER;
}

/* ---- the verdict ---- */

static enum worth both(enum worth one, enum worth other)
{
    if (one == WORTH_SAME || one == other)
        return other;
    if (other == WORTH_SAME || other == WORTH_DIFFERS)
        return one;
    return one == WORTH_DIFFERS ? other : WORTH_MIXED;
}

/* Broken safety weighs most, then runs that end without a leader; then what moved among all
 * episodes; what most seeds do decides alone only if nothing else moved. */
static enum worth verdict_of(const struct comparison *c)
{
    const struct rate *rates = c->rates;
    if (rates[RATE_BROKEN].hits[1] > 0 && rates[RATE_BROKEN].sure != WORTH_WORSE)
        return WORTH_UNSAFE;
    if (rates[RATE_BROKEN].sure != WORTH_SAME)
        return rates[RATE_BROKEN].sure;
    if (rates[RATE_UNENDED].sure != WORTH_SAME)
        return rates[RATE_UNENDED].sure;
    enum worth verdict = both(rates[RATE_DISRUPTED].judged, rates[RATE_RISING].judged);
    for (int i = CHANGE_P50; i <= CHANGE_MEAN; i++)
        verdict = both(verdict, c->changes[i].judged);
    if (verdict == WORTH_SAME)
        verdict = both(c->changes[CHANGE_SEED].judged, rates[RATE_TERMS].judged);
    return verdict;
}

/* Time in outages overrules the times of elections: it has a value in every run, also where the old
 * leader returned and nobody was elected. The sentence names it where the elections say something
 * else, or nothing. */
static void judge_outages(struct comparison *c)
{
    struct comparison outages;
    enum worth sure = WORTH_SAME;
    if (!c->has_phases || !compare_outages(&outages, c))
        return;
    find_quantiles(&outages);
    find_mean(&outages);
    for (int i = CHANGE_P50; i <= CHANGE_MEAN; i++)
        sure = both(sure, outages.changes[i].judged);
    c->outage = outages.changes[CHANGE_MEAN];
    c->outage.name = "outages, mean of a run";
    c->by_outages = (sure == WORTH_BETTER || sure == WORTH_WORSE) && sure != c->verdict &&
                    c->rates[RATE_BROKEN].hits[0] + c->rates[RATE_BROKEN].hits[1] == 0 &&
                    c->rates[RATE_UNENDED].sure != WORTH_WORSE;
    if (c->by_outages)
        c->verdict = sure;
    compare_close(&outages);
}

bool compare_lacks_seeds(const struct comparison *c)
{
    enum { SEEDS_ENOUGH = 20 };
    bool changed = c->unpaired || c->fell.seed != UINT64_MAX || c->rose.seed != UINT64_MAX;
    return c->verdict == WORTH_SAME && changed && c->seeds < SEEDS_ENOUGH;
}

void compare_changes(struct comparison *c)
{
    find_quantiles(c);
    find_mean(c);
    find_seed_change(c);
    for (int i = 0; i < RATES; i++)
        c->rates[i].judged =
            rate_is_tolerated(c, i, c->tolerance.share) ? WORTH_SAME : c->rates[i].sure;
    c->verdict = verdict_of(c);
    judge_outages(c);
}
