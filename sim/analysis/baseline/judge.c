#include <math.h>
#include <string.h>

#include "sim/analysis/baseline/baseline.h"
#include "sim/analysis/baseline/swap.h"

/* A check tests up to 8 metrics in 5 ways each, and 5 rates. All of these together take chance for
 * a change in 9 of 100,000 checks at most (2e-6 * 45), and the harms in 1 more: 1 of 10,000. */
static const struct rarity rarity = {.tail = 2e-6, .errors = 4.85};
/* Times that differ by less are alike to whoever waits for them. */
#define LEAST_MS 0.1
/* Few seeds make no change significant. One of this share is still too large to pass. */
#define SUSPECT_SHARE 0.25

static bool is_large(double a, double b, const struct metric *metric, double tolerance)
{
    double gap = fabs(b - a);
    return isfinite(gap) && gap > tolerance * fabs(a) &&
           (metric->unit != UNIT_MS || gap >= LEAST_MS);
}

static void add_alarm(struct judgement *judgement, const struct alarm *alarm)
{
    must(judgement->alarm_count < ALARMS_MAX);
    judgement->alarms[judgement->alarm_count++] = *alarm;
    judgement->worse_count += alarm->worse;
}

static uint32_t clusters_of(const struct comparison *c)
{
    return (uint32_t)(c->runs->last - c->runs->first + 1);
}

/* Did this statistic change by more than is tolerated, and for sure? */
static bool has_changed(const struct comparison *c, int row, double tolerance)
{
    const struct metric *metric = c->runs->metrics[c->metric].ref.metric;
    uint32_t clusters = clusters_of(c);
    const struct quantile *quantile = row == CHANGE_MEAN ? NULL : &compare_quantiles[row];
    double values[2];
    for (int i = 0; i < 2; i++)
        values[i] = quantile ? sample_quantile(&c->samples[i], quantile->share, quantile->of)
                             : sample_mean(&c->samples[i]);
    if (!is_large(values[0], values[1], metric, tolerance))
        return false;
    int way = quantile ? swap_quantile(c->samples, clusters, quantile, &rarity)
                       : swap_mean(c->samples, clusters, &rarity);
    return way == (values[1] > values[0] ? 1 : -1);
}

/* A metric that the user added with --metric is usually a subject of its own. */
static enum subject subject_of(const struct comparison *c, enum extent *extent)
{
    const struct asked_metric *asked = &c->runs->metrics[c->metric];
    *extent = EXTENT_WHOLE;
    for (uint32_t i = 0; c->has_terms && i < PHASE_COUNT; i++)
        if (c->phases[i] == c->metric)
            *extent = EXTENT_PHASE;
    if (c->has_phases || *extent == EXTENT_PHASE || c->metric == c->outages)
        return SUBJECT_ELECTIONS;
    bool waits = asked->ref.metric->kind == METRIC_PARTITION ||
                 strcmp(asked->name, "partition.unavailable_ms") == 0 ||
                 strcmp(asked->name, "produce.stall_ms") == 0;
    return waits ? SUBJECT_PARTITIONS : SUBJECT_OTHER;
}

static void find_phase(struct alarm *alarm, const struct comparison *c)
{
    double way = alarm->b > alarm->a ? 1 : -1;
    for (enum phase phase = 0; c->has_phases && c->all.pairs && phase < PHASE_COUNT; phase++) {
        double mean_ms = c->all.phases[phase] / (double)c->all.pairs;
        if (way * mean_ms > way * alarm->phase_ms) {
            alarm->phase = phase_words(phase);
            alarm->phase_ms = mean_ms;
        }
    }
}

static void add_change(struct judgement *judgement, const struct comparison *c, int row)
{
    const struct asked_metric *asked = &c->runs->metrics[c->metric];
    const struct change *change = &c->changes[row];
    double a = fabs(change->a.number);
    enum worth worth = worth_of_move(c, change->gap.number > 0);
    struct confidence none = {-INFINITY, INFINITY};
    struct confidence share = {fmax(change->paired.low / a, -1), change->paired.high / a};
    struct alarm alarm = {.metric = asked->name,
                          .statistic = change->name,
                          .a = change->a.number,
                          .b = change->b.number,
                          .share = change->gap.number / a,
                          .bounds = change->bounded ? share : none,
                          .pairs = c->pairs,
                          .worse = worth == WORTH_WORSE,
                          .neutral = worth == WORTH_DIFFERS,
                          .of_elections = c->has_terms,
                          .in_ms = asked->ref.metric->unit == UNIT_MS};
    alarm.subject = subject_of(c, &alarm.extent);
    find_phase(&alarm, c);
    add_alarm(judgement, &alarm);
}

/* Are both the median and the mean far worse? */
static bool looks_worse(const struct comparison *c, double tolerance)
{
    const struct metric *metric = c->runs->metrics[c->metric].ref.metric;
    double medians[2], means[2], share = fmax(tolerance, SUSPECT_SHARE);
    if (!c->samples[0].count || !c->samples[1].count)
        return false;
    for (int i = 0; i < 2; i++) {
        medians[i] = sample_quantile(&c->samples[i], 1, 2);
        means[i] = sample_mean(&c->samples[i]);
    }
    bool rises = medians[1] > medians[0];
    bool mean_agrees =
        !isfinite(means[0] + means[1]) ||
        (is_large(means[0], means[1], metric, share) && rises == (means[1] > means[0]));
    return is_large(medians[0], medians[1], metric, share) && mean_agrees &&
           worth_of_move(c, rises) == WORTH_WORSE;
}

/* Intervals take long to draw: only what has changed gets them. */
static void judge_changes(struct judgement *judgement, struct comparison *c, double tolerance)
{
    bool changed[CHANGE_MEAN + 1], any = false;
    for (int row = CHANGE_P50; row <= CHANGE_MEAN; row++) {
        changed[row] = has_changed(c, row, tolerance);
        any = any || changed[row];
    }
    enum extent extent;
    enum subject subject = subject_of(c, &extent);
    if (extent == EXTENT_WHOLE &&
        looks_worse(c, tolerance)) /* one phase may grow at another's cost */
        judgement->look_worse |= 1u << subject;
    if (any)
        compare_changes(c);
    for (int row = CHANGE_P50; row <= CHANGE_MEAN; row++)
        if (changed[row])
            add_change(judgement, c, row);
}

/* Which way has the rate moved for sure? Episodes of one seed are no tosses of their own, so terms
 * are counted by seed too. */
static int way_of_rate(const struct comparison *c, int row)
{
    const uint64_t *only = c->rates[row].only;
    if (row != RATE_TERMS)
        return coin_leans(only[0], only[1], rarity.tail) -
               coin_leans(only[1], only[0], rarity.tail);
    struct comparison terms;
    compare_pairs(&terms, c->runs, c->terms, c->sides[0], c->sides[1]);
    int way = swap_above(terms.samples, clusters_of(c), 1, &rarity);
    compare_close(&terms);
    return way;
}

static void judge_rates(struct judgement *judgement, const struct comparison *c, double tolerance)
{
    for (int i = c->has_terms ? 0 : 1; i < RATES; i++) {
        const struct rate *rate = &c->rates[i];
        double a = (double)rate->hits[0] / (double)rate->count[0];
        double b = (double)rate->hits[1] / (double)rate->count[1];
        /* A file of saved values does not keep what these two are counted from. */
        bool known = c->runs->sides[c->sides[0]].plan || (i != RATE_RISING && i != RATE_UNENDED);
        int way = known && !rate_is_tolerated(c, i, tolerance) ? way_of_rate(c, i) : 0;
        if (way != 0)
            add_alarm(judgement, &(struct alarm){.metric = rate->name,
                                                 .a = a,
                                                 .b = b,
                                                 .share = b / a - 1,
                                                 .pairs = c->pairs,
                                                 .worse = way > 0,
                                                 .of_elections = true,
                                                 .subject = SUBJECT_ELECTIONS,
                                                 .extent = EXTENT_RATE});
    }
}

/* Time in outages comes first. If all that changed of it became better, no phase and no deposed
 * leader makes the change a worse one; harms and all other metrics still do. */
static void judge_outages(struct judgement *judgement, const struct comparison *c, double tolerance)
{
    struct comparison outages;
    if (!compare_outages(&outages, c))
        return;
    struct judgement own = {.alarm_count = 0};
    judge_changes(&own, &outages, tolerance);
    if (own.alarm_count > 0 && own.worse_count == 0 &&
        c->rates[RATE_BROKEN].hits[1] <= c->rates[RATE_BROKEN].hits[0] &&
        c->rates[RATE_UNENDED].sure != WORTH_WORSE) {
        uint32_t kept = 0;
        for (uint32_t i = 0; i < judgement->alarm_count; i++)
            if (!judgement->alarms[i].worse || !judgement->alarms[i].of_elections)
                judgement->alarms[kept++] = judgement->alarms[i];
            else
                judgement->worse_count--;
        judgement->alarm_count = kept;
        judgement->look_worse &= ~(1u << SUBJECT_ELECTIONS);
    }
    judgement->look_worse |= own.look_worse;
    for (uint32_t i = 0; i < own.alarm_count; i++)
        add_alarm(judgement, &own.alarms[i]);
    if (judgement->pairs == 0)
        judgement->pairs = outages.pairs;
    compare_close(&outages);
}

/* Rates are judged once: with the first metric of elections, which has that of terms too. */
static uint32_t metric_of_rates(const struct baseline_check *check)
{
    for (uint32_t i = 0; i < check->baseline.gated_count; i++)
        if (check->runs->metrics[check->metrics[i]].ref.metric->kind == METRIC_EPISODE)
            return i;
    return 0;
}

static void judge_harms(struct judgement *judgement)
{
    const struct harm_comparison *harms = &judgement->harms;
    for (uint32_t row = 0; row < HARM_ROWS; row++) {
        const struct harm_change *change = &harms->rows[row];
        double a = (double)change->runs[0] / (double)harms->seeds;
        double b = (double)change->runs[1] / (double)harms->seeds;
        if (change->worth == WORTH_WORSE || change->worth == WORTH_BETTER)
            add_alarm(judgement, &(struct alarm){.metric = harm_row_name(row),
                                                 .a = a,
                                                 .b = b,
                                                 .share = b / a - 1,
                                                 .pairs = harms->seeds,
                                                 .worse = change->worth == WORTH_WORSE,
                                                 .subject = SUBJECT_HARMS});
    }
}

void baseline_compare(struct baseline_check *check, uint32_t side, double tolerance)
{
    struct judgement *judgement = &check->judgement;
    judgement->harms = harms_compare(check->runs, side, 1, tolerance);
    judge_harms(judgement);
    for (uint32_t i = 0; i < check->baseline.gated_count; i++) {
        struct comparison c;
        compare_pairs(&c, check->runs, check->metrics[i], side, 1);
        judge_changes(judgement, &c, tolerance);
        if (i == 0)
            judgement->pairs = c.pairs;
        if (i == metric_of_rates(check))
            judge_rates(judgement, &c, tolerance);
        if (i + 1 == check->baseline.gated_count)
            judge_outages(judgement, &c, tolerance);
        compare_close(&c);
    }
}
