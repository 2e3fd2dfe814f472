#include <math.h>
#include <stdio.h>
#include <string.h>

#include "sim/analysis/change/change.h"
#include "sim/base/paths.h"
#include "sim/show/gnuplot/diagram.h"

static int decimals_of(const struct metric *metric, double number)
{
    switch (metric->unit) {
    case UNIT_MS:
        return fabs(number) < 100000 ? 1 : 0;
    case UNIT_COUNT:
        return fabs(number) < 10000 ? 2 : 0;
    case UNIT_PER_MINUTE:
    case UNIT_PER_SECOND:
        return 3;
    case UNIT_FRACTION:
        break;
    }
    return 5;
}

static struct short_text fixed(double number, int decimals)
{
    struct short_text text;
    if (isinf(number))
        snprintf(text.text, sizeof text.text, "%s", number > 0 ? "never" : "-never");
    else
        snprintf(text.text, sizeof text.text, "%.*f", decimals, number == 0 ? 0 : number);
    return text;
}

struct short_text metric_number(const struct metric *metric, double number)
{
    return fixed(number, decimals_of(metric, number));
}

static void round_outwards(const struct metric *metric, struct confidence bounds,
                           struct short_text ends[2])
{
    int decimals = decimals_of(metric, fmax(fabs(bounds.low), fabs(bounds.high)));
    double scale = 1;
    for (int i = 0; i < decimals; i++)
        scale *= 10;
    ends[0] = fixed(floor(bounds.low * scale) / scale, decimals);
    ends[1] = fixed(ceil(bounds.high * scale) / scale, decimals);
}

struct short_text metric_bounds(const struct metric *metric, struct confidence bounds)
{
    struct short_text text, ends[2];
    round_outwards(metric, bounds, ends);
    snprintf(text.text, sizeof text.text, "[%.18s, %.18s]", ends[0].text, ends[1].text);
    return text;
}

void metric_interval(const struct metric *metric, struct confidence bounds, struct doc *doc)
{
    struct short_text ends[2];
    round_outwards(metric, bounds, ends);
    if (doc->format == DOC_HTML)
        doc_interval(doc, ends[0].text, ends[1].text);
    else
        doc_cell(doc, metric_bounds(metric, bounds).text);
}

struct short_text metric_amount(const struct metric *metric, double amount)
{
    if (isinf(amount))
        return fixed(amount, 0);
    return metric->unit == UNIT_MS ? short_span_ms(amount) : short_number(amount, 4);
}

static const struct metric *metric_of(const struct comparison *c)
{
    return c->runs->metrics[c->metric].ref.metric;
}

struct short_text compared_amount(const struct comparison *c, double amount)
{
    if (!c->tolerance.of_failures)
        return metric_amount(metric_of(c), amount);
    struct short_text text;
    snprintf(text.text, sizeof text.text, "%.28s %%",
             short_number(100 * amount, amount < .001 ? 4
                                        : amount < .1 ? 2
                                                      : 1)
                 .text);
    return text;
}

const char *plain_name(const struct comparison *c)
{
    const char *name = c->runs->metrics[c->metric].name;
    bool failover = strncmp(name, "failover", strlen("failover")) == 0;
    if (metric_of(c)->kind == METRIC_PARTITION && ends_with(name, ".total_ms"))
        return "time until a partition has a new leader";
    if (strcmp(name, "partition.unavailable_ms") == 0)
        return "time without a working leader, all partitions";
    if (strcmp(name, "snapshots.catch_up_ms") == 0)
        return "time until a follower has caught up by snapshot";
    if (strcmp(name, "produce.stall_ms") == 0)
        return "longest time without an acknowledgement";
    return failover && ends_with(name, ".total_ms") ? "time without a working leader" : name;
}

static const char *title_of(const struct comparison *c)
{
    return c->tolerance.title ? c->tolerance.title : c->runs->metrics[c->metric].name;
}

static const char *statistic_name(const struct change *change)
{
    return strcmp(change->name, "p50") == 0 ? "median" : change->name;
}

/* "failover p99 falls from 2.48 s to 1.67 s", "median failover is about 1.22 s on both sides" */
static void add_move(struct text *text, const struct comparison *c, const char *title,
                     const struct change *change, const char *verb)
{
    const char *statistic = statistic_name(change);
    struct short_text from = metric_amount(metric_of(c), change->a.number);
    struct short_text to = metric_amount(metric_of(c), change->b.number);
    if (!title)
        text_add(text, ", and the %s", statistic);
    else if (*statistic == 'p')
        text_add(text, "%s %s", title, statistic);
    else
        text_add(text, "%s %s", statistic, title);
    if (change->judged == RATING_SAME && strcmp(from.text, to.text) == 0)
        text_add(text, " is about %s on both sides", to.text);
    else
        text_add(text, " %s from %s to %s", verb, from.text, to.text);
}

/* The rows that a sentence names: the slow, the usual, and the mean when these are silent. */
static bool is_named(const struct comparison *c, int row)
{
    const struct change *changes = c->changes;
    if (changes[row].judged == RATING_SAME)
        return false;
    bool slow = changes[CHANGE_P99].judged != RATING_SAME,
         usual = changes[CHANGE_P50].judged != RATING_SAME;
    return row == CHANGE_P99 || row == CHANGE_P50 || (row == CHANGE_P90 && !slow) ||
           (row == CHANGE_P999 && !slow) || (row == CHANGE_MEAN && !slow && !usual) ||
           c->verdict == RATING_MIXED;
}

static uint32_t add_moves(struct text *text, const struct comparison *c, enum rating rating)
{
    static const int rows[] = {CHANGE_P99, CHANGE_P999, CHANGE_P90, CHANGE_P50, CHANGE_MEAN};
    uint32_t named = 0;
    for (size_t i = 0; i < countof(rows); i++)
        if (is_named(c, rows[i]) && c->changes[rows[i]].judged == rating)
            add_move(text, c, named++ ? NULL : title_of(c), &c->changes[rows[i]],
                     c->changes[rows[i]].gap.number < 0 ? "falls" : "rises");
    return named;
}

/* "median failover goes from 1.22 s to 1.23 s" */
static void add_values(struct text *text, const struct comparison *c, const char *title,
                       const struct change *change)
{
    if (c->samples[0].count + c->samples[1].count == 0) {
        text_add(text, "no run has a value for %s", title);
        return;
    }
    if (!change->gap.known) {
        text_add(text, "%s has no finite %s under %s", title, statistic_name(change),
                 change->a.known   ? "B"
                 : change->b.known ? "A"
                                   : "A or B");
        return;
    }
    add_move(text, c, title, change, "goes");
}

/* Of the seeds themselves, where it says something that the quantiles do not. */
static void add_seeds(struct text *text, const struct comparison *c, bool alone)
{
    const struct change *change = &c->changes[CHANGE_SEED];
    if (change->judged == RATING_SAME || change->gap.number == 0 ||
        (!alone && change->judged == c->verdict))
        return;
    if (alone)
        add_values(text, c, title_of(c), &c->changes[CHANGE_P50]);
    text_add(text, ", %s for the typical seed it is %s %s", alone ? "and" : "although",
             metric_amount(metric_of(c), fabs(change->gap.number)).text,
             change->gap.number < 0 ? "lower" : "higher");
}

static struct short_text hits_of(const struct rate *rate, int which)
{
    return short_count(rate->sides[which].hits);
}

/* "no leader is elected in 12 of 10,000 runs (0 under A)" */
static void add_rate(struct text *text, const struct comparison *c, int row)
{
    static const char *const words[RATES] = {[RATE_TERMS] = "an election takes more than one term",
                                             [RATE_RISING] = "terms keep rising",
                                             [RATE_DISRUPTED] = "a working leader is replaced",
                                             [RATE_BROKEN] = "B violates a safety rule",
                                             [RATE_UNENDED] = "no leader is elected"};
    const struct rate *rate = &c->rates[row];
    if (row == RATE_UNENDED && rate->sides[1].hits == 0) {
        text_add(text, "all %s runs end with a leader (%s did not under A)",
                 short_count(rate->sides[1].count).text, hits_of(rate, 0).text);
        return;
    }
    text_add(text, "%s in %s of %s %s (%s under A)",
             row == RATE_BROKEN && runs_failed_library(c->runs) ? "B fails" : words[row],
             hits_of(rate, 1).text, short_count(rate->sides[1].count).text, rate->of,
             hits_of(rate, 0).text);
}

static bool is_identical(const struct comparison *c)
{
    const struct side *sides = c->runs->sides;
    return c->seeds && !c->runs->metrics_only && sides[c->sides[0]].plan &&
           runs_are_identical(c->runs, c->sides[0], c->sides[1]);
}

/* Both values, and what the runs rule out. */
static void add_same(struct text *text, const struct comparison *c)
{
    const struct change *shown = c->seeds_needed ? &c->unsettled : &c->changes[CHANGE_P50];
    if (c->verdict == RATING_SAME && is_identical(c)) {
        text_add(text, "A and B give identical runs");
        return;
    }
    if (c->verdict == RATING_SAME && c->pairs && !compare_has_changed(c)) {
        text_add(text, "every seed gives the same %s under A and B", title_of(c));
        return;
    }
    add_values(text, c, c->unsettled_outages ? "time without a leader" : title_of(c), shown);
    if (c->seeds_needed && shown->bounded && c->worse == WORSE_HIGHER && shown->gap.number < 0 &&
        shown->paired.high > 0)
        text_add(text, ", but may really rise by %s",
                 metric_amount(metric_of(c), shown->paired.high).text);
    if (c->seeds_needed)
        text_add(text, "; about %s seeds are needed to confirm or rule out a change of more than",
                 short_count(c->seeds_needed).text);
    else if (c->verdict == RATING_SAME && shown->bounded && isfinite(c->tolerance.least_ms) &&
             !c->tolerance.secondary)
        text_add(text, "; typical values %s by at most",
                 c->tolerance.share > 0 && c->worse == WORSE_HIGHER ? "rise" : "change");
    else
        return;
    double share = compare_margin(c);
    if (!c->unsettled_outages && shown->a.known && c->tolerance.least_ms > share * shown->a.number)
        text_add(text, " %s", short_span_ms(c->tolerance.least_ms).text);
    else
        text_add(text, " %s %%", short_number(100 * share, 2).text);
}

void compare_unjudged_tail(const struct comparison *c, struct text *text)
{
    int row = c->changes[CHANGE_P90].bounded ? CHANGE_P99 : CHANGE_P90;
    if (compare_has_changed(c) && !c->changes[row].bounded)
        text_add(text, "%sThere are too few runs to judge %s and above.", text->count ? " " : "",
                 c->changes[row].name);
}

static void add_outages(struct text *text, const struct comparison *c)
{
    double a = c->outage.a.number, b = c->outage.b.number;
    const struct scenario *plan = c->runs->sides[c->sides[1]].plan;
    bool of_controller =
        metric_of(c)->kind != METRIC_PARTITION && plan->elector && plan->elector->controller;
    text_add(text, "time without a working %s %s from %s to %s per run",
             of_controller ? "controller" : "leader", b < a ? "falls" : "rises",
             short_span_ms(a).text, short_span_ms(b).text);
}

/* What became better, or worse: times first, then rates. Returns how many things that is. */
static uint32_t add_changes(struct text *text, const struct comparison *c, enum rating rating)
{
    uint32_t named = add_moves(text, c, rating);
    for (int row = RATE_RISING; row <= RATE_DISRUPTED; row++)
        if (c->rates[row].judged == rating) {
            text_add(text, "%s", named++ ? "; " : "");
            add_rate(text, c, row);
        }
    return named;
}

static void add_failures(struct text *text, const struct comparison *c)
{
    const struct change *mean = &c->changes[CHANGE_MEAN];
    text_add(text, "the share of failed requests %s from %s to %s",
             c->verdict == RATING_WORSE    ? "rises"
             : c->verdict == RATING_BETTER ? "falls"
                                           : "goes",
             compared_amount(c, mean->a.number).text, compared_amount(c, mean->b.number).text);
    if (c->seeds_needed)
        text_add(text, "; about %s seeds are needed to rule out chance",
                 short_count(c->seeds_needed).text);
}

const char *compare_text(const struct comparison *c)
{
    struct text *text = &(struct text){0};
    if (c->tolerance.of_failures && c->verdict != RATING_SAME) {
        add_failures(text, c);
        return str_take(text);
    }
    if (c->by_outages) {
        add_outages(text, c);
        return str_take(text);
    }
    if (c->rates[RATE_UNENDED].sure != RATING_SAME) {
        add_rate(text, c, RATE_UNENDED);
        return str_take(text);
    }
    if (c->verdict == RATING_SAME || c->verdict == RATING_UNSURE) {
        add_same(text, c);
        return str_take(text);
    }
    uint32_t named = add_changes(text, c, RATING_BETTER);
    if (named && c->verdict == RATING_MIXED)
        text_add(text, "; but ");
    named += add_changes(text, c, RATING_WORSE);
    if (!named)
        named = add_moves(text, c, RATING_DIFFERS);
    size_t before = text->count;
    add_seeds(text, c, !named);
    if (!named && c->rates[RATE_TERMS].judged != RATING_SAME) {
        text_add(text, "%s", text->count > before ? "; " : "");
        add_rate(text, c, RATE_TERMS);
    }
    return str_take(text);
}

/* Runs of a side in which the metric is a time that was still growing at their end. */
static uint64_t count_unended(const struct comparison *c, int which)
{
    const struct runs *runs = c->runs;
    uint32_t states = harms_that_lengthen(metric_of(c));
    uint64_t count = 0;
    for (uint64_t job = 0; metric_of(c)->kind == METRIC_RUN && job <= runs->last - runs->first;
         job++)
        count += runs_has(runs, runs->first + job) &&
                 runs->sides[c->sides[which]].facts[job].account.open & states;
    return count;
}

/* What a reader of the verdict alone would get wrong. */
static void add_notes(struct text *text, const struct comparison *c)
{
    const struct rate *unended = &c->rates[RATE_UNENDED];
    if (unended->sides[1].hits > 0 && (c->by_outages || unended->sure == RATING_SAME))
        text_add(text, " Under B, %s of %s runs end without a leader (%s under A).",
                 hits_of(unended, 1).text, short_count(unended->sides[1].count).text,
                 hits_of(unended, 0).text);
    uint64_t open[2] = {count_unended(c, 0), count_unended(c, 1)};
    if (open[0] + open[1])
        text_add(text,
                 " Some values are only lower bounds, because %s under B and %s under A ended "
                 "before the cluster recovered.",
                 short_counted(open[1], "run").text, short_count(open[0]).text);
    if (c->tolerance.of_cold_start && c->outage.name && c->outage.a.number == 0 &&
        c->outage.b.number == 0)
        text_add(text,
                 " No leader is lost under A or B, so these times refer to the first election.");
}

void compare_worse_rates(const struct comparison *c, struct text *text)
{
    for (int row = 0, named = 0; row < RATES; row++)
        if (row != RATE_BROKEN && c->rates[row].sure == RATING_WORSE) {
            text_add(text, "%sWorse under B: ", named++ ? " " : "");
            add_rate(text, c, row);
            text_add(text, ".");
        }
}

static void add_against(const struct change_verdict *verdict, struct text *text)
{
    text_add(text, verdict->of_criteria == RATING_MIXED ? "; but " : ". However, ");
    text_add(text, "%s", compare_text(verdict->against));
}

/* Adds the first criterion that changed in that direction. Returns false if there is none. */
static bool add_but(const struct change_verdict *verdict, enum rating rating, struct text *text)
{
    for (uint32_t i = 0; i < verdict->count; i++) {
        const struct comparison *c = &verdict->comparisons[i];
        if (c->verdict != rating && c->verdict != RATING_MIXED)
            continue;
        text_add(text, verdict->rating == RATING_MIXED ? "; but " : ". However, ");
        text_add(text, "%s", compare_text(c));
        return true;
    }
    return false;
}

const char *change_reason_text(const struct change_verdict *verdict, const char *before)
{
    struct text *text = &(struct text){0};
    const struct harm_comparison *harms = &verdict->harms;
    if (verdict->reason == REASON_TRADED_HARMS)
        text_add(text, "%s",
                 harm_change_text(harms, harms_first_in_table(verdict->avoided), before));
    else
        text_add(text, "%s", text_of(&verdict->reason_words));
    bool weaker = verdict->reason == REASON_COPIES && harms->acks.rating != RATING_BETTER;
    if ((weaker && verdict->rating != RATING_MIXED) || verdict->reason == REASON_FAILED_REQUESTS)
        return str_take(text);
    bool by_harm = verdict->rating == RATING_MIXED && harms->verdict != RATING_SAME;
    /* A time says more than the name of a failed check. */
    if ((!by_harm || harms_headline_row(harms) == ROW_MISSED) &&
        add_but(verdict, weaker || verdict->rating == RATING_WORSE ? RATING_BETTER : RATING_WORSE,
                text))
        return str_take(text);
    if (by_harm) {
        text_add(text, "; but ");
        text_add(text, "%s", harm_change_text(harms, harms_headline_row(harms), before));
    }
    return str_take(text);
}

const char *change_loss_text(const struct change_verdict *verdict, const char *before)
{
    struct text *text = &(struct text){0};
    if (verdict->reason)
        text_add(text, "%s", change_reason_text(verdict, before));
    else if (verdict->harms.verdict == RATING_WORSE)
        text_add(text, "%s",
                 harm_change_text(&verdict->harms, harms_headline_row(&verdict->harms), before));
    else
        text_add(text, "%s", compare_text(verdict->deciding));
    return str_take(text);
}

void change_offset_text(const struct change_verdict *verdict, const char *before, struct text *text)
{
    if (verdict->avoided)
        text_add(text, "%s",
                 harm_change_text(&verdict->harms, harms_first_in_table(verdict->avoided), before));
    else if (verdict->too_short.count)
        text_add(text, "the shorter timeout is risky. %.*s", (int)verdict->too_short.count - 1,
                 text_of(&verdict->too_short));
}

void change_tolerance_text(const struct change_verdict *verdict, struct text *text)
{
    const struct comparison *c = verdict->deciding;
    if (verdict->rating != RATING_WORSE || verdict->reason ||
        verdict->harms.verdict == RATING_WORSE || c->rates[RATE_UNENDED].sure != RATING_SAME)
        return;
    bool exceeds = c->by_outages;
    for (int row = CHANGE_P50; row <= CHANGE_MEAN; row++)
        exceeds |= c->changes[row].judged == RATING_WORSE;
    if (exceeds)
        text_add(text, " The tolerance is %s %%.", short_number(100 * compare_margin(c), 2).text);
}

void change_finding_text(const struct change_verdict *verdict, const struct comparison *c,
                         struct text *text)
{
    if (c == verdict->deciding && verdict->reason) {
        text_add(text, "%s", change_reason_text(verdict, "under A"));
        text_add(text, ".");
        return;
    }
    const struct rate *broken = &c->rates[RATE_BROKEN];
    if (broken->sides[1].hits ||
        (broken->sides[0].hits && c->verdict == RATING_BETTER && !c->tolerance.without_churn)) {
        add_rate(text, c, RATE_BROKEN);
        text_add(text, c->verdict == RATING_UNSAFE ? ". Timings are not compared." : ".");
        return;
    }
    bool decides = c == verdict->deciding;
    bool offset = verdict->avoided || verdict->too_short.count;
    text_add(text, "%s", compare_text(c));
    if (decides && offset && !verdict->veto.count) {
        text_add(text, "; but ");
        change_offset_text(verdict, "under A", text);
    } else if (decides && verdict->against) {
        add_against(verdict, text);
    }
    text_add(text, ".");
    if (decides && c->verdict == RATING_SAME)
        compare_unjudged_tail(c, text);
    add_notes(text, c);
}

void change_sentence(const struct change_verdict *verdict, const struct comparison *c,
                     struct text *text)
{
    static const char *const labels[] = {
        [RATING_SAME] = "No change",   [RATING_BETTER] = "Better",    [RATING_WORSE] = "Worse",
        [RATING_MIXED] = "Mixed",      [RATING_UNSAFE] = "Undecided", [RATING_UNSURE] = "Undecided",
        [RATING_DIFFERS] = "Different"};
    bool is_weighed = verdict->reason || verdict->avoided || verdict->too_short.count;
    enum rating of_deciding = is_weighed ? verdict->rating : verdict->of_criteria;
    text_add(text, "%s: ", labels[c == verdict->deciding ? of_deciding : c->verdict]);
    change_finding_text(verdict, c, text);
}
