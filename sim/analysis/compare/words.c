#include <math.h>
#include <stdio.h>
#include <string.h>

#include "sim/analysis/compare/compare.h"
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

/* "806 ms", "1.2 s", "0.25": an amount in a sentence. */
static void add_amount(struct text *text, const struct metric *metric, double amount)
{
    text_add(text, "%s",
             (metric->unit == UNIT_MS ? short_ms(amount) : short_number(amount, 4)).text);
}

static const struct metric *metric_of(const struct comparison *c)
{
    return c->runs->metrics[c->metric].ref.metric;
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

/* "p99 falls by 806 ms" */
static void add_move(struct text *text, const struct comparison *c, const struct change *change)
{
    text_add(text, "%s %s by ",
             strcmp(change->name, "p50") == 0    ? "the median"
             : strcmp(change->name, "mean") == 0 ? "the mean"
                                                 : change->name,
             change->gap.number < 0 ? "falls" : "rises");
    add_amount(text, metric_of(c), fabs(change->gap.number));
}

/* The rows that a sentence names: the slow, the usual, and the mean when these are silent. */
static bool is_named(const struct comparison *c, int row)
{
    const struct change *changes = c->changes;
    if (changes[row].judged == WORTH_SAME)
        return false;
    bool slow = changes[CHANGE_P99].judged != WORTH_SAME,
         usual = changes[CHANGE_P50].judged != WORTH_SAME;
    return row == CHANGE_P99 || row == CHANGE_P50 || (row == CHANGE_P90 && !slow) ||
           (row == CHANGE_P999 && !slow) || (row == CHANGE_MEAN && !slow && !usual) ||
           c->verdict == WORTH_MIXED;
}

static uint32_t add_moves(struct text *text, const struct comparison *c, enum worth worth)
{
    static const int rows[] = {CHANGE_P99, CHANGE_P999, CHANGE_P90, CHANGE_P50, CHANGE_MEAN};
    uint32_t named = 0;
    for (size_t i = 0; i < countof(rows); i++)
        if (is_named(c, rows[i]) && c->changes[rows[i]].judged == worth) {
            text_add(text, "%s", named++ ? ", " : "");
            add_move(text, c, &c->changes[rows[i]]);
        }
    return named;
}

/* Of the seeds themselves, where it says something that the quantiles do not. */
static void add_seeds(struct text *text, const struct comparison *c, bool alone)
{
    const struct change *change = &c->changes[CHANGE_SEED];
    if (change->judged == WORTH_SAME || change->gap.number == 0 ||
        (!alone && change->judged == c->verdict))
        return;
    text_add(text, "%sthe median paired difference is %s", alone ? "" : ", though ",
             change->gap.number < 0 ? "-" : "+");
    add_amount(text, metric_of(c), fabs(change->gap.number));
}

static struct short_text hits_of(const struct rate *rate, int which)
{
    return rate->hits[which] ? short_count(rate->hits[which]) : (struct short_text){"none"};
}

/* "no leader is elected in 12 of 10,000 runs, under A in none" */
static void add_rate(struct text *text, const struct comparison *c, int row)
{
    static const char *const words[RATES] = {[RATE_TERMS] = "an election takes more than one term",
                                             [RATE_RISING] = "terms keep rising",
                                             [RATE_DISRUPTED] = "a working leader is replaced",
                                             [RATE_BROKEN] = "under B",
                                             [RATE_UNENDED] = "no leader is elected"};
    const struct rate *rate = &c->rates[row];
    if (row == RATE_UNENDED && rate->hits[1] == 0) {
        text_add(text, "all %s runs end with a leader, under A %s without one",
                 short_count(rate->count[1]).text, hits_of(rate, 0).text);
        return;
    }
    text_add(text, "%s in %s of %s %s, under A in %s", words[row], hits_of(rate, 1).text,
             short_count(rate->count[1]).text, rate->of, hits_of(rate, 0).text);
}

static bool is_tolerated(const struct comparison *c)
{
    bool any = c->outage.sure != c->outage.judged;
    for (int row = 0; row < CHANGES; row++)
        any = any || c->changes[row].sure != c->changes[row].judged;
    for (int row = 0; row < RATES; row++)
        any = any || c->rates[row].sure != c->rates[row].judged;
    return any;
}

static void add_tolerance(struct text *text, const struct comparison *c)
{
    const struct tolerance *tolerance = &c->tolerance;
    text_add(text, "no significant change is above ");
    if (tolerance->share > 0)
        text_add(text, "the tolerance of %s %%%s", short_number(100 * tolerance->share, 2).text,
                 tolerance->cold_start_ms > 0 ? " and above " : "");
    if (tolerance->cold_start_ms > 0) {
        add_amount(text, metric_of(c), tolerance->cold_start_ms);
        text_add(text, ", a tenth of the election timeout");
    }
}

static bool is_identical(const struct comparison *c)
{
    const struct side *sides = c->runs->sides;
    return c->seeds && !c->runs->metrics_only && sides[c->sides[0]].plan &&
           runs_are_identical(c->runs, c->sides[0], c->sides[1]);
}

/* How large a change could be that was not seen. */
static void add_same(struct text *text, const struct comparison *c)
{
    static const int rows[] = {CHANGE_P50, CHANGE_P99};
    uint32_t named = 0;
    if (is_tolerated(c)) {
        add_tolerance(text, c);
        return;
    }
    if (is_identical(c)) {
        text_add(text, "A and B give identical runs");
        return;
    }
    if (c->pairs && !c->unpaired && c->fell.seed == UINT64_MAX && c->rose.seed == UINT64_MAX) {
        text_add(text, "every seed gives the same value under A and B");
        return;
    }
    text_add(text, "the difference is not significant");
    for (size_t i = 0; i < countof(rows); i++) {
        const struct change *change = &c->changes[rows[i]];
        if (!change->bounded)
            continue;
        double most = fmax(fabs(change->paired.low), fabs(change->paired.high));
        text_add(text, "%s%s differs by at most ", named++ ? ", " : "; ",
                 rows[i] == CHANGE_P50 ? "the median" : change->name);
        add_amount(text, metric_of(c), most);
    }
    if (!named)
        text_add(text, "; too few seeds to bound it");
}

static void add_outages(struct text *text, const struct comparison *c)
{
    double a = c->outage.a.number, b = c->outage.b.number;
    text_add(text, "a run is without a working leader for %s %s, %s instead of %s",
             short_ms(fabs(b - a)).text, b < a ? "less" : "more", short_ms(b).text,
             short_ms(a).text);
}

/* What became better, or worse: times first, then rates. Returns how many things that is. */
static uint32_t add_changes(struct text *text, const struct comparison *c, enum worth worth)
{
    uint32_t named = add_moves(text, c, worth);
    for (int row = RATE_RISING; row <= RATE_DISRUPTED; row++)
        if (c->rates[row].judged == worth) {
            text_add(text, "%s", named++ ? "; " : "");
            add_rate(text, c, row);
        }
    return named;
}

static void add_what(struct text *text, const struct comparison *c)
{
    if (c->by_outages) {
        add_outages(text, c);
        return;
    }
    if (c->rates[RATE_UNENDED].sure != WORTH_SAME) {
        add_rate(text, c, RATE_UNENDED);
        return;
    }
    if (c->verdict == WORTH_SAME) {
        add_same(text, c);
        return;
    }
    uint32_t named = add_changes(text, c, WORTH_BETTER);
    if (named && c->verdict == WORTH_MIXED)
        text_add(text, "; but ");
    named += add_changes(text, c, WORTH_WORSE);
    if (!named)
        named = add_moves(text, c, WORTH_DIFFERS);
    size_t before = text->count;
    add_seeds(text, c, !named);
    if (!named && c->rates[RATE_TERMS].judged != WORTH_SAME) {
        text_add(text, "%s", text->count > before ? "; " : "");
        add_rate(text, c, RATE_TERMS);
    }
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
    if (unended->hits[1] > 0 && (c->by_outages || unended->sure == WORTH_SAME))
        text_add(text, " Under B, %s of %s runs end without a leader, under A %s.",
                 hits_of(unended, 1).text, short_count(unended->count[1]).text,
                 hits_of(unended, 0).text);
    uint64_t open[2] = {count_unended(c, 0), count_unended(c, 1)};
    if (open[0] + open[1])
        text_add(
            text,
            " The time had not ended in %s under B and %s under A: those values are lower bounds.",
            short_counted(open[1], "run").text, short_count(open[0]).text);
    if (c->tolerance.cold_start_ms > 0 && c->outage.name && c->outage.a.number == 0 &&
        c->outage.b.number == 0)
        text_add(text, " No leader is lost under A or B: the times are of the first election.");
}

void compare_worse_rates(const struct comparison *c, struct text *text)
{
    for (int row = 0, named = 0; row < RATES; row++)
        if (row != RATE_BROKEN && c->rates[row].sure == WORTH_WORSE) {
            text_add(text, "%sWorse under B: ", named++ ? " " : "");
            add_rate(text, c, row);
            text_add(text, ".");
        }
}

void compare_sentence(const struct comparison *c, struct text *text)
{
    static const char *const words[] = {"THE SAME", "B IS BETTER",          "B IS WORSE",
                                        "MIXED",    "Times are not judged", "CANNOT TELL",
                                        "B DIFFERS"};
    if (c->rates[RATE_BROKEN].hits[0] + c->rates[RATE_BROKEN].hits[1] > 0) {
        text_add(text, "SAFETY BROKEN: ");
        add_rate(text, c, RATE_BROKEN);
        text_add(text, ". %s.", words[c->verdict]);
        return;
    }
    if (compare_lacks_seeds(c))
        text_add(text, "TOO FEW RUNS: ");
    else if (c->verdict == WORTH_SAME && c->beside_bad_news)
        text_add(text, "No change in %s: ", c->runs->metrics[c->metric].name);
    else if (c->verdict == WORTH_BETTER && c->vetoed)
        text_add(text, VETOED_HEADLINE ": ");
    else
        text_add(text, "%s: ", words[c->verdict]);
    add_what(text, c);
    text_add(text, ".");
    add_notes(text, c);
}
