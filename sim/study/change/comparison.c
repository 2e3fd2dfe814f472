#include "sim/study/change/comparison.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/study/change/swap.h"

/* 99 % instead of 95 %, of a normal law. */
#define STRICTER (2.5758293035489004 / Z_95)
#define TAIL_99 .005
/* Without a tolerance, "within tolerance" rules out changes of typical values by this share. */
#define USUAL_MARGIN .05

/* With other seeds on each side, a change is judged by 5 statistics of each criterion and of the
 * outages, and by 5 rates. Together they take chance for a change in 9 of 100,000 checks at most,
 * and the harms in 1 more. */
static struct rarity rarity_of(const struct comparison *c)
{
    double tail = 8.4e-5 / (5 * ((double)max_u64(c->tolerance.rivals + 1, 10) + 2));
    return (struct rarity){tail, normal_deviations(tail / 3.18)};
}

static bool has_other_seeds(const struct comparison *c)
{
    return c->runs->sides[c->sides[0]].shift != c->runs->sides[c->sides[1]].shift;
}

static uint32_t clusters_of(const struct comparison *c)
{
    return (uint32_t)runs_reached(c->runs);
}

static enum rating rating_of(const struct comparison *c, struct confidence bounds)
{
    return bounds.low > 0 || bounds.high < 0 ? rating_of_move(c, bounds.low > 0) : RATING_SAME;
}

static enum rating rating_by_swaps(const struct comparison *c, const struct change *change)
{
    const struct rarity rarity = rarity_of(c);
    ptrdiff_t row = change - c->changes;
    if (row == CHANGE_SEED || !change->gap.known)
        return RATING_SAME;
    int way = row == CHANGE_MEAN
                  ? swap_mean(c->samples, clusters_of(c), &rarity)
                  : swap_quantile(c->samples, clusters_of(c), &compare_quantiles[row], &rarity);
    return way ? rating_of_move(c, way > 0) : RATING_SAME;
}

/* Returns how often one test may take chance for a change, so that all statistics of all criteria
 * together do so in at most 0.5 % of first looks (Bonferroni). */
static double corrected_tail(const struct comparison *c)
{
    return tail_at_look(TAIL_99, c->runs->look) / (CHANGES * (c->tolerance.rivals + 1));
}

/* Stretches an interval that leaves out `from` on each side to one that leaves out `to`. */
static struct confidence stretched(struct confidence bounds, double centre, double from, double to)
{
    double factor = normal_deviations(to) / normal_deviations(from);
    return (struct confidence){centre - factor * (centre - bounds.low),
                               centre + factor * (bounds.high - centre)};
}

/* Returns the longer election timeout of the two sides, or that of their partitions' electors. */
static double longer_timeout_ms(const struct comparison *c, bool of_partitions)
{
    uint64_t longer_ns = 0;
    for (int which = 0; which < 2; which++) {
        const struct scenario *plan = c->runs->sides[c->sides[which]].plan;
        if (plan)
            longer_ns = max_u64(longer_ns, of_partitions ? plan->elector_options.timeout_ns
                                                         : shortest_election_ns(plan));
    }
    return value_ms(longer_ns).number;
}

double compare_wait_for_quorum_ms(const struct comparison *c)
{
    double least_ms = INFINITY, timeout_ms = longer_timeout_ms(c, false);
    const uint32_t metric = c->phases[PHASE_NO_QUORUM];
    const uint64_t end = c->runs->first + runs_reached(c->runs);
    for (uint64_t seed = c->runs->first; c->has_phases && seed < end; seed++)
        for (int which = 0; which < 2 && runs_has(c->runs, seed); which++)
            for (uint32_t row = runs_rows(c->runs, c->sides[which], metric, seed); row-- > 0;) {
                least_ms = fmin(least_ms, runs_value(c->runs, c->sides[which], metric, seed, row));
                if (least_ms <= timeout_ms)
                    return 0;
            }
    return isfinite(least_ms) ? least_ms : 0;
}

/* Returns the value of which the tolerance is a share. It is the smaller one, so that A and B can
 * be swapped. The scenario decides how long a quorum is missing, and a share of that time would
 * hide a slower election. At least an election timeout remains, as in an ordinary failover. For
 * availability, it is the unavailable share. */
static double base_of_tolerance(const struct comparison *c, const struct change *change)
{
    if (c->worse == WORSE_LOWER && c->runs->metrics[c->metric].ref.metric->unit == UNIT_FRACTION)
        return fmax(0, 1 - fmax(change->a.number, change->b.number));
    double smaller = fmin(fabs(change->a.number), fabs(change->b.number));
    return fmin(smaller,
                fmax(smaller - compare_wait_for_quorum_ms(c), longer_timeout_ms(c, false)));
}

/* A paired difference is measured against the medians. */
static double tolerated_gap(const struct comparison *c, const struct change *change)
{
    const struct change *base = change->a.known ? change : &c->changes[CHANGE_P50];
    double share = fmax(c->tolerance.share, c->tolerance.least_share);
    double smaller = base_of_tolerance(c, base);
    return fmax(isfinite(smaller) ? share * smaller : 0, c->tolerance.least_ms);
}

static void judge(const struct comparison *c, struct change *change, struct confidence strict,
                  struct confidence corrected)
{
    change->rating = change->bounded ? rating_of(c, change->paired) : RATING_SAME;
    change->sure = change->bounded ? rating_of(c, strict) : RATING_SAME;
    if (has_other_seeds(c) && change->sure != rating_by_swaps(c, change))
        change->sure = RATING_SAME;
    double most = tolerated_gap(c, change);
    change->judged = most > 0 && fabs(change->gap.number) <= most ? RATING_SAME : change->sure;
    if (!has_other_seeds(c) && change->judged != rating_of(c, corrected)) {
        change->suspect = change->judged == RATING_WORSE;
        change->judged = RATING_SAME;
    }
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
    if (c->sides[0] == c->sides[1])
        bootstrap_no_gaps(c->samples, clusters_of(c), gaps, countof(gaps));
    else
        bootstrap_gaps(c->samples, clusters_of(c), gaps, countof(gaps), c->runs->resampled);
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
        judge(c, change, gaps[i].strict,
              stretched(gaps[i].strict, b - a, TAIL_99, corrected_tail(c)));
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
    size_t clusters = clusters_of(c);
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
    judge(c, mean, (struct confidence){b - a - STRICTER * half, b - a + STRICTER * half},
          stretched(mean->paired, b - a, TAIL_95, corrected_tail(c)));
    free(pulls);
    free(others);
}

/* ---- the median of the changes ---- */

static void find_seed_change(struct comparison *c)
{
    double *seeds = c->seed_gaps;
    size_t count = c->seed_gap_count;
    struct change *change = &c->changes[CHANGE_SEED];
    struct ranks ranks, strict, corrected;
    *change = (struct change){.name = "per-seed change, median"};
    statistics_sort(seeds, count);
    if (count > 0)
        change->gap = finite(seeds[quantile_rank(count, 1, 2) - 1]);
    change->bounded = change->gap.known && quantile_ranks(count, 1, 2, TAIL_95, &ranks) &&
                      quantile_ranks(count, 1, 2, TAIL_99, &strict);
    if (!change->bounded)
        return;
    change->paired = (struct confidence){seeds[ranks.low - 1], seeds[ranks.high - 1]};
    if (!quantile_ranks(count, 1, 2, corrected_tail(c), &corrected))
        corrected = (struct ranks){1, count}; /* so few seeds must all agree */
    judge(c, change, (struct confidence){seeds[strict.low - 1], seeds[strict.high - 1]},
          (struct confidence){seeds[corrected.low - 1], seeds[corrected.high - 1]});
    /* With too few seeds for an interval of the median, a gate can still tell that the median has
     * moved beyond the tolerance: it has if every seed has. */
    double most = tolerated_gap(c, change);
    bool proves_median_moved =
        !c->changes[CHANGE_P50].bounded && (seeds[0] > most || seeds[count - 1] < -most);
    if (!c->tolerance.with_paired_median && !proves_median_moved)
        change->judged = RATING_SAME;
}

/* ---- rates ---- */

/* Of those in which it was so under one alone, half would be under each if nothing had changed. */
static enum rating sign_test(const struct rate *rate, double tail)
{
    uint64_t a = rate->only[0], b = rate->only[1];
    if (sign_test_rejects(a, b, tail))
        return RATING_WORSE;
    return sign_test_rejects(b, a, tail) ? RATING_BETTER : RATING_SAME;
}

/* A rate that costs a leader or safety is never tolerated. */
static bool rate_is_tolerated(const struct comparison *c, int row, double tolerance)
{
    const struct rate *rate = &c->rates[row];
    double a = (double)rate->sides[0].hits / (double)rate->sides[0].count;
    double b = (double)rate->sides[1].hits / (double)rate->sides[1].count;
    return (row == RATE_TERMS || row == RATE_RISING) && !(fabs(b - a) > tolerance);
}

static const char UNENDED_NAME[] = "never elected";

const char *rate_title(const char *name)
{
    return strcmp(name, UNENDED_NAME) == 0 ? "ended without a leader" : name;
}

void compare_rates(struct comparison *c)
{
    static const char *const names[RATES] = {"took more than one term",
                                             "terms kept rising",
                                             "deposed a working leader",
                                             "safety broken",
                                             UNENDED_NAME,
                                             "deposed a working partition leader",
                                             "had an unnecessary election"};
    for (int i = 0; i < RATES; i++) {
        struct rate *rate = &c->rates[i];
        rate->name = names[i];
        rate->of = i == RATE_TERMS ? "elections" : "runs";
        rate->sure = sign_test(rate, has_other_seeds(c) ? rarity_of(c).tail
                                                        : tail_at_look(TAIL_99, c->runs->look));
    }
    /* Saved values do not include what these two are counted from. */
    if (!c->runs->sides[c->sides[0]].plan && c->runs->sides[c->sides[1]].plan)
        c->rates[RATE_RISING].sure = c->rates[RATE_UNENDED].sure = RATING_SAME;
    /* One broken run is one too many. */
    struct rate *broken = &c->rates[RATE_BROKEN];
    if (broken->sides[0].hits != broken->sides[1].hits)
        broken->sure = broken->sides[0].hits < broken->sides[1].hits ? RATING_WORSE : RATING_BETTER;
}

/* ---- the verdict ---- */

static enum rating both(enum rating one, enum rating other)
{
    if (one == RATING_SAME || one == other)
        return other;
    if (other == RATING_SAME || other == RATING_DIFFERS)
        return one;
    return one == RATING_DIFFERS ? other : RATING_MIXED;
}

/* What moved among all episodes; what most seeds do decides alone only if nothing else moved. */
static enum rating verdict_of_values(const struct comparison *c)
{
    enum rating verdict = both(c->rates[RATE_DISRUPTED].judged, c->rates[RATE_RISING].judged);
    verdict = both(verdict, c->rates[RATE_SPURIOUS].judged);
    verdict = both(verdict, c->rates[RATE_UNNECESSARY].judged);
    for (int i = CHANGE_P50; i <= CHANGE_MEAN; i++)
        verdict = both(verdict, c->changes[i].judged);
    if (verdict == RATING_SAME)
        verdict = both(c->changes[CHANGE_SEED].judged, c->rates[RATE_TERMS].judged);
    return verdict;
}

/* Broken safety weighs most, then runs that end without a leader. Safety that only A breaks does
 * not hide a loss in the values. */
static enum rating verdict_of(const struct comparison *c)
{
    const struct rate *broken = &c->rates[RATE_BROKEN];
    enum rating values = verdict_of_values(c);
    if (broken->sides[1].hits > 0)
        return broken->sure == RATING_WORSE ? RATING_WORSE : RATING_UNSAFE;
    if (broken->sure == RATING_BETTER)
        return values == RATING_WORSE || c->tolerance.without_churn ? values : RATING_BETTER;
    return c->rates[RATE_UNENDED].sure != RATING_SAME ? c->rates[RATE_UNENDED].sure : values;
}

/* ---- evidence that nothing changed ---- */

double compare_margin(const struct comparison *c)
{
    return c->tolerance.share > 0 ? fmax(c->tolerance.share, c->tolerance.least_share)
                                  : USUAL_MARGIN;
}

/* About how many seeds would show whether a typical value is within the margin; 0: these do.
 * An interval narrows with the square root of their number. */
static double seeds_to_settle(const struct comparison *c, const struct change *change)
{
    enum { TIMES_AT_MOST = 100 };
    double seeds = (double)c->seeds;
    double margin = fmax(compare_margin(c) * base_of_tolerance(c, change), c->tolerance.least_ms);
    if (!change->bounded)
        return fmax(2 * seeds, 2 * BOOTSTRAP_CLUSTERS_LEAST);
    const struct confidence bounds = stretched(change->paired, change->gap.number, TAIL_95,
                                               tail_at_look(TAIL_95, c->runs->look));
    /* With a tolerance, it is enough to rule out a loss. */
    bool may_fall = c->tolerance.share > 0 && c->worse == WORSE_HIGHER;
    bool may_rise = c->tolerance.share > 0 && c->worse == WORSE_LOWER;
    if ((may_rise || bounds.high <= margin) && (may_fall || -bounds.low <= margin))
        return 0;
    double gap = fabs(change->gap.number);
    double half = (change->paired.high - change->paired.low) / 2;
    double ratio = half / (gap > margin ? gap / STRICTER : fmax(margin - gap, margin / 4));
    return seeds * fmax(2, fmin(ratio * ratio, TIMES_AT_MOST));
}

/* Rounds up to one significant digit. */
static uint64_t rounded_up(double seeds)
{
    double step = 1;
    while (step * 10 < seeds)
        step *= 10;
    return (uint64_t)(ceil(seeds / step) * step);
}

static void note_size(struct comparison *c, enum rating rating, double size)
{
    if (rating == RATING_BETTER)
        c->gain = fmax(c->gain, size);
    else if (rating == RATING_WORSE)
        c->loss = fmax(c->loss, size);
}

/* SAME needs evidence about the median and the mean of `values`, which are those of `c` or its
 * outages. Without it the verdict is UNSURE. Tails need no evidence, nor does a statistic that is
 * unknown because times have not ended: the rate of such runs is judged instead. */
static void require_evidence(struct comparison *c, const struct comparison *values)
{
    static const int typical[] = {CHANGE_P50, CHANGE_MEAN};
    bool is_exempt =
        c->tolerance.secondary && (!c->tolerance.of_failover || 2 * c->seed_gap_count <= c->seeds);
    const struct change *median = &values->changes[CHANGE_P50];
    if ((c->verdict != RATING_SAME && c->verdict != RATING_UNSURE) ||
        isinf(values->tolerance.least_ms) || is_exempt)
        return;
    bool named_in_vain = values == c && !c->tolerance.title && c->pairs == 0;
    if (median->a.known != median->b.known || named_in_vain)
        c->verdict = RATING_UNSURE;
    for (size_t i = 0; compare_has_changed(values) && i < countof(typical); i++) {
        const struct change *change = &values->changes[typical[i]];
        bool can_be_known = change->gap.known || c->seeds < BOOTSTRAP_CLUSTERS_LEAST;
        double seeds = can_be_known ? seeds_to_settle(values, change) : 0;
        if (seeds == 0)
            continue;
        c->verdict = RATING_UNSURE;
        if (rounded_up(seeds) > c->seeds_needed || (values == c && c->unsettled_outages)) {
            c->unsettled = *change;
            c->unsettled_outages = values != c;
        }
        c->seeds_needed = max_u64(c->seeds_needed, rounded_up(seeds));
        if (change->gap.known)
            note_size(c, rating_of_move(values, change->gap.number > 0), fabs(change->gap.number));
    }
}

/* A loss that may be one of many chance findings neither passes nor fails, but needs more seeds. */
static void doubt_suspects(struct comparison *c, const struct comparison *values)
{
    for (int row = CHANGE_P50; row <= CHANGE_MEAN; row++) {
        const struct change *change = &values->changes[row];
        if (!change->suspect || c->verdict != RATING_SAME)
            continue;
        c->verdict = RATING_UNSURE;
        c->unsettled = *change;
        c->unsettled_outages = values != c;
        c->seeds_needed = rounded_up(2 * (double)c->seeds);
        note_size(c, RATING_WORSE, fabs(change->gap.number));
    }
}

/* ---- all of it ---- */

/* Time in outages overrules the times of elections: it has a value in every run, also where the old
 * leader returned and nobody was elected. The sentence names it where the elections say something
 * else, or nothing. */
static void judge_outages(struct comparison *c)
{
    struct comparison outages;
    enum rating sure = RATING_SAME;
    const struct metric_ref *ref = &c->runs->metrics[c->metric].ref;
    bool of_each_outage = ref->metric->kind == METRIC_EPISODE && !ref->startup &&
                          strcmp(ref->metric->name, "outage_ms") == 0;
    if (!(c->has_phases || of_each_outage) || c->tolerance.secondary ||
        !compare_outages(&outages, c))
        return;
    find_quantiles(&outages);
    find_mean(&outages);
    for (int i = CHANGE_P50; i <= CHANGE_MEAN; i++)
        sure = both(sure, outages.changes[i].judged);
    /* failover.outage_ms lacks the stalls that a longer timeout hides, so more downtime counts
     * against it. Less downtime does not excuse longer outages. */
    if (of_each_outage && sure != RATING_WORSE) {
        compare_close(&outages);
        return;
    }
    c->outage = outages.changes[CHANGE_MEAN];
    c->outage.name = "mean downtime per run";
    c->by_outages =
        (sure == RATING_BETTER || sure == RATING_WORSE) && sure != c->verdict &&
        c->rates[RATE_BROKEN].sides[0].hits + c->rates[RATE_BROKEN].sides[1].hits == 0 &&
        c->rates[RATE_UNENDED].sure != RATING_WORSE;
    if (c->by_outages)
        c->verdict = sure;
    for (int i = CHANGE_P50; i <= CHANGE_MEAN; i++)
        note_size(c, outages.changes[i].judged, fabs(outages.changes[i].gap.number));
    require_evidence(c, &outages);
    doubt_suspects(c, &outages);
    compare_close(&outages);
}

static void judge_rates(struct comparison *c)
{
    for (int i = 0; i < RATES; i++) {
        bool is_churn = i != RATE_BROKEN && i != RATE_UNENDED;
        bool counts = !(is_churn && c->tolerance.without_churn) &&
                      !rate_is_tolerated(c, i, c->tolerance.share);
        c->rates[i].judged = counts ? c->rates[i].sure : RATING_SAME;
        bool of_partitions = i >= RATE_SPURIOUS && c->spurious != UINT32_MAX;
        /* To weigh term churn against times: a needless election costs about a timeout. */
        if (is_churn && i != RATE_TERMS)
            note_size(c, c->rates[i].judged, longer_timeout_ms(c, of_partitions));
    }
    note_size(c, c->rates[RATE_BROKEN].sure, INFINITY);
    note_size(c, c->rates[RATE_UNENDED].sure, INFINITY);
}

/* Percentiles of the failed share move in steps of a whole request, so only the mean is judged. A
 * rise beyond the tolerance that may be chance needs more seeds. Runs that break safety end early,
 * so their shares are not comparable with those of complete runs. */
static void judge_failed_share(struct comparison *c)
{
    const struct change *mean = &c->changes[CHANGE_MEAN];
    for (int row = 0; row < CHANGES; row++)
        if (row != CHANGE_MEAN)
            c->changes[row].judged = RATING_SAME;
    if (!mean->gap.known || c->rates[RATE_BROKEN].sure != RATING_SAME)
        return;
    c->verdict = mean->judged;
    note_size(c, c->verdict, fabs(mean->gap.number));
    if (c->verdict == RATING_SAME &&
        mean->gap.number > fmax(compare_margin(c) * mean->a.number, c->tolerance.least_ms)) {
        c->verdict = RATING_UNSURE;
        c->unsettled = *mean;
        c->seeds_needed = rounded_up(seeds_to_settle(c, mean));
    }
}

void compare_changes(struct comparison *c)
{
    find_quantiles(c);
    find_mean(c);
    find_seed_change(c);
    if (c->tolerance.of_failures) {
        judge_failed_share(c);
        return;
    }
    judge_rates(c);
    for (int i = 0; i < CHANGES; i++)
        note_size(c, c->changes[i].judged, fabs(c->changes[i].gap.number));
    c->verdict = verdict_of(c);
    judge_outages(c);
    require_evidence(c, c);
    doubt_suspects(c, c);
}
