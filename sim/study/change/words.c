#include <math.h>
#include <string.h>

#include "sim/base/paths.h"
#include "sim/base/share.h"
#include "sim/show/grid.h"
#include "sim/study/change/change.h"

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

static const char *fixed(double number, int decimals)
{
    if (isinf(number))
        return number > 0 ? "never" : "-never";
    return str("%.*f", decimals, number == 0 ? 0 : number);
}

const char *metric_number(const struct metric *metric, double number)
{
    return fixed(number, decimals_of(metric, number));
}

const char *metric_interval(const struct metric *metric, struct confidence bounds,
                            const struct doc *doc)
{
    int decimals = decimals_of(metric, fmax(fabs(bounds.low), fabs(bounds.high)));
    double scale = 1;
    for (int i = 0; i < decimals; i++)
        scale *= 10;
    return grid_interval(doc, fixed(floor(bounds.low * scale) / scale, decimals),
                         fixed(ceil(bounds.high * scale) / scale, decimals));
}

const char *metric_amount(const struct metric *metric, double amount)
{
    if (isinf(amount))
        return fixed(amount, 0);
    if (metric->unit == UNIT_FRACTION)
        return str("%s", short_share(amount, SHARE_AS_FRACTION, 0).text);
    return metric->unit == UNIT_MS ? str_span_ms(amount) : str_number(amount, 4);
}

const char *compared_amount(const struct comparison *c, double amount)
{
    if (!c->tolerance.of_failures)
        return metric_amount(compared_metric(c), amount);
    return str_percent(amount);
}

const char *plain_name(const struct comparison *c)
{
    const char *name = c->runs->metrics[c->metric].name;
    bool failover = strncmp(name, "failover", strlen("failover")) == 0;
    if (compared_metric(c)->kind == METRIC_PARTITION && ends_with(name, ".total_ms"))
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

/* ---- what a sentence names ---- */

enum sentence_subject {
    ABOUT_FAILED_REQUESTS,
    ABOUT_OUTAGES,
    ABOUT_NO_LEADER,
    ABOUT_NO_CHANGE, /* or none that is significant */
    ABOUT_CHANGES
};

static enum sentence_subject sentence_subject(const struct comparison *c)
{
    if (c->tolerance.of_failures && c->verdict != RATING_SAME)
        return ABOUT_FAILED_REQUESTS;
    if (c->by_outages)
        return ABOUT_OUTAGES;
    if (c->rates[RATE_UNENDED].sure != RATING_SAME)
        return ABOUT_NO_LEADER;
    return c->verdict == RATING_SAME || c->verdict == RATING_UNSURE ? ABOUT_NO_CHANGE
                                                                    : ABOUT_CHANGES;
}

/* A sentence names p99 and the median. Another statistic stands in if these did not change. */
static bool is_named(const struct comparison *c, int row, enum rating rating)
{
    const struct change *changes = c->changes;
    if (changes[row].judged != rating)
        return false;
    bool slow = changes[CHANGE_P99].judged != RATING_SAME,
         usual = changes[CHANGE_P50].judged != RATING_SAME;
    return row == CHANGE_P99 || row == CHANGE_P50 || (row == CHANGE_P90 && !slow) ||
           (row == CHANGE_P999 && !slow) || (row == CHANGE_MEAN && !slow && !usual) ||
           c->verdict == RATING_MIXED;
}

/* The statistics in the order of a sentence. */
static const int sentence_order[] = {CHANGE_P99, CHANGE_P999, CHANGE_P90, CHANGE_P50, CHANGE_MEAN};

/* For ABOUT_NO_CHANGE: returns the statistic whose two values the sentence gives. */
static const struct change *named_without_change(const struct comparison *c)
{
    return c->seeds_needed ? &c->unsettled : &c->changes[CHANGE_P50];
}

int compare_named_percentile(const struct comparison *c)
{
    static const enum rating ratings[] = {RATING_WORSE, RATING_BETTER, RATING_DIFFERS};
    enum sentence_subject subject = sentence_subject(c);
    const char *name = c->unsettled_outages ? NULL : named_without_change(c)->name;
    for (int row = 0; subject == ABOUT_NO_CHANGE && name && row < CHANGE_QUANTILES; row++)
        if (strcmp(name, compare_quantiles[row].name) == 0)
            return row;
    for (size_t i = 0; subject == ABOUT_CHANGES && i < countof(ratings); i++)
        for (size_t k = 0; k < countof(sentence_order); k++)
            if (is_named(c, sentence_order[k], ratings[i]))
                return sentence_order[k] < CHANGE_QUANTILES ? sentence_order[k] : CHANGES;
    return CHANGES;
}

/* ---- sentences ---- */

/* "failover p99 falls from 2.48 s to 1.67 s", "median failover is about 1.22 s on both sides" */
static const char *move_text(const struct comparison *c, const char *title,
                             const struct change *change, const char *verb)
{
    const char *statistic = statistic_name(change);
    const char *from = metric_amount(compared_metric(c), change->a.number);
    const char *to = metric_amount(compared_metric(c), change->b.number);
    const char *subject = !title              ? str("the %s", statistic)
                          : *statistic == 'p' ? str("%s %s", title, statistic)
                                              : str("%s %s", statistic, title);
    if (change->judged == RATING_SAME && strcmp(from, to) == 0)
        return str("%s is about %s on both sides", subject, to);
    if (change->judged != RATING_UNSURE && change->gap.number != 0 && strcmp(from, to) == 0)
        return str("%s %s by %s, from %s", subject, change->gap.number < 0 ? "falls" : "rises",
                   metric_amount(compared_metric(c), fabs(change->gap.number)), from);
    return str("%s %s from %s to %s", subject, verb, from, to);
}

static const char *moves_text(const struct comparison *c, enum rating rating)
{
    struct strs moves = {0};
    for (size_t i = 0; i < countof(sentence_order); i++) {
        const struct change *change = &c->changes[sentence_order[i]];
        if (is_named(c, sentence_order[i], rating))
            strs_add(&moves, move_text(c, moves.count ? NULL : title_of(c), change,
                                       change->gap.number < 0 ? "falls" : "rises"));
    }
    return strs_join(moves, ", and ");
}

/* "median failover goes from 1.22 s to 1.23 s" */
static const char *values_text(const struct comparison *c, const char *title,
                               const struct change *change)
{
    if (c->samples[0].count + c->samples[1].count == 0)
        return str("no run has a value for %s", title);
    if (change->gap.known)
        return move_text(c, title, change, "goes");
    const char *sides = change->a.known ? "B" : change->b.known ? "A" : "A or B";
    return str("%s has no finite %s under %s", title, statistic_name(change), sides);
}

/* Returns the `changes` with that of the typical seed, if it says something that they do not. */
static const char *with_typical_seed(const struct comparison *c, const char *changes)
{
    const struct change *change = &c->changes[CHANGE_SEED];
    if (change->judged == RATING_SAME || change->gap.number == 0 ||
        (*changes && change->judged == c->verdict))
        return changes;
    return str("%s, %s for the typical seed it is %s %s",
               *changes ? changes : values_text(c, title_of(c), &c->changes[CHANGE_P50]),
               *changes ? "although" : "and",
               metric_amount(compared_metric(c), fabs(change->gap.number)),
               change->gap.number < 0 ? "lower" : "higher");
}

static const char *hits_of(const struct rate *rate, int which)
{
    return str_count(rate->sides[which].hits);
}

/* "no leader is elected in 12 of 10,000 runs (0 under A)" */
static const char *rate_text(const struct comparison *c, int row)
{
    static const char *const words[RATES] = {
        [RATE_TERMS] = "an election takes more than one term",
        [RATE_RISING] = "terms keep rising",
        [RATE_DISRUPTED] = "a healthy leader is deposed",
        [RATE_BROKEN] = "B violates a safety rule",
        [RATE_UNENDED] = "no leader is elected",
        [RATE_SPURIOUS] = "a working partition leader is replaced",
        [RATE_UNNECESSARY] = "a leader is replaced without a new fault"};
    const struct rate *rate = &c->rates[row];
    if (row == RATE_UNENDED && rate->sides[1].hits == 0)
        return str("all %s runs end with a leader (%s did not under A)",
                   str_count(rate->sides[1].count), hits_of(rate, 0));
    return str("%s in %s of %s %s (%s under A)",
               row == RATE_BROKEN && runs_failed_library(c->runs) ? "B fails" : words[row],
               hits_of(rate, 1), str_count(rate->sides[1].count), rate->of, hits_of(rate, 0));
}

/* A working leader's replacement is an unnecessary election too, and needs only one sentence. */
static bool repeats_another_rate(const struct comparison *c, int row)
{
    enum rating rating = c->rates[row].sure;
    return row == RATE_UNNECESSARY &&
           (c->rates[RATE_DISRUPTED].sure == rating || c->rates[RATE_SPURIOUS].sure == rating);
}

static bool is_identical(const struct comparison *c)
{
    const struct side *sides = c->runs->sides;
    return c->seeds && !c->runs->metrics_only && sides[c->sides[0]].plan &&
           runs_are_identical(c->runs, c->sides[0], c->sides[1]);
}

/* Returns the margin as a share, such as "5 %". `of_outages`: it is about the total downtime. */
static const char *margin_share_text(const struct comparison *c, bool of_outages)
{
    return str("%s %%%s", str_number(100 * compare_margin(c), 2),
               IF(!of_outages && compare_wait_for_quorum_ms(c) > 0,
                  ", not counting the time without a quorum"));
}

/* Returns the largest change that counts as none, such as "5 %" or "100 ms". */
static const char *margin_text(const struct comparison *c, const struct change *shown)
{
    double share = compare_margin(c);
    if (!c->unsettled_outages && shown->a.known && c->tolerance.least_ms > share * shown->a.number)
        return str_span_ms(c->tolerance.least_ms);
    return margin_share_text(c, c->unsettled_outages);
}

/* Both values, and what the runs rule out. */
static const char *same_text(const struct comparison *c)
{
    if (c->verdict == RATING_SAME && is_identical(c))
        return "A and B give identical runs";
    if (c->verdict == RATING_SAME && c->pairs && !compare_has_changed(c))
        return str("every seed gives the same %s under A and B", title_of(c));
    const struct change *shown = named_without_change(c);
    const char *values =
        values_text(c, c->unsettled_outages ? "time without a leader" : title_of(c), shown);
    bool may_rise = shown->bounded && c->worse == WORSE_HIGHER && shown->gap.number < 0 &&
                    shown->paired.high > 0;
    if (c->seeds_needed)
        return str(
            "%s%s; about %s seeds are needed to confirm or rule out a change of more than %s",
            values,
            IF(may_rise, ", but may really rise by %s",
               metric_amount(compared_metric(c), shown->paired.high)),
            str_count(c->seeds_needed), margin_text(c, shown));
    if (c->verdict == RATING_SAME && shown->bounded && isfinite(c->tolerance.least_ms) &&
        !c->tolerance.secondary)
        return str("%s; typical values %s by at most %s", values,
                   c->tolerance.share > 0 && c->worse == WORSE_HIGHER ? "rise" : "change",
                   margin_text(c, shown));
    return values;
}

const char *compare_unjudged_tail(const struct comparison *c)
{
    int row = c->changes[CHANGE_P90].bounded ? CHANGE_P99 : CHANGE_P90;
    return IF(compare_has_changed(c) && !c->changes[row].bounded,
              "There are too few runs to judge %s and above.", c->changes[row].name);
}

static const char *outages_text(const struct comparison *c)
{
    double a = c->outage.a.number, b = c->outage.b.number;
    const struct scenario *plan = c->runs->sides[c->sides[1]].plan;
    bool of_controller =
        compared_metric(c)->kind != METRIC_PARTITION && plan->elector && plan->elector->controller;
    return str("time without a working %s %s from %s to %s per run",
               of_controller ? "controller" : "leader", b < a ? "falls" : "rises", str_span_ms(a),
               str_span_ms(b));
}

/* What became better, or worse: times first, then rates. */
static const char *changes_text(const struct comparison *c, enum rating rating)
{
    struct strs changes = STRS(moves_text(c, rating));
    static const int rows[] = {RATE_RISING, RATE_DISRUPTED, RATE_SPURIOUS, RATE_UNNECESSARY};
    for (size_t i = 0; i < countof(rows); i++)
        if (c->rates[rows[i]].judged == rating && !repeats_another_rate(c, rows[i]))
            strs_add(&changes, rate_text(c, rows[i]));
    return strs_join(changes, "; ");
}

static const char *failures_text(const struct comparison *c)
{
    const struct change *mean = &c->changes[CHANGE_MEAN];
    return str("the share of failed requests%s %s from %s to %s%s",
               IF(c->of_common_clients, " of the clients that both sides have"),
               c->verdict == RATING_WORSE    ? "rises"
               : c->verdict == RATING_BETTER ? "falls"
                                             : "goes",
               compared_amount(c, mean->a.number), compared_amount(c, mean->b.number),
               IF(c->seeds_needed, "; about %s seeds are needed to rule out chance",
                  str_count(c->seeds_needed)));
}

const char *compare_text(const struct comparison *c)
{
    enum sentence_subject subject = sentence_subject(c);
    if (subject == ABOUT_FAILED_REQUESTS)
        return failures_text(c);
    if (subject == ABOUT_OUTAGES)
        return outages_text(c);
    if (subject == ABOUT_NO_LEADER)
        return rate_text(c, RATE_UNENDED);
    if (subject == ABOUT_NO_CHANGE)
        return same_text(c);
    const char *changes =
        JOIN("; but ", changes_text(c, RATING_BETTER), changes_text(c, RATING_WORSE));
    if (!*changes)
        changes = moves_text(c, RATING_DIFFERS);
    bool by_terms = !*changes && c->rates[RATE_TERMS].judged != RATING_SAME;
    return JOIN("; ", with_typical_seed(c, changes), by_terms ? rate_text(c, RATE_TERMS) : "");
}

/* Runs of a side in which the metric is a time that was still growing at their end. */
static uint64_t count_unended(const struct comparison *c, int which)
{
    const struct runs *runs = c->runs;
    uint32_t states = harms_that_lengthen(compared_metric(c));
    uint64_t count = 0;
    for (uint64_t job = 0; compared_metric(c)->kind == METRIC_RUN && job < runs_reached(runs);
         job++)
        count += runs_has(runs, runs->first + job) &&
                 runs->sides[c->sides[which]].facts[job].account.open & states;
    return count;
}

/* What a reader of the verdict alone would get wrong. */
static const char *notes_text(const struct comparison *c)
{
    const struct rate *unended = &c->rates[RATE_UNENDED];
    uint64_t open[2] = {count_unended(c, 0), count_unended(c, 1)};
    bool omits_unended = unended->sides[1].hits && (c->by_outages || unended->sure == RATING_SAME);
    bool keeps_leader = c->outage.name && c->outage.a.number == 0 && c->outage.b.number == 0;
    return SENTENCES(
        IF(omits_unended, "Under B, %s of %s runs end without a leader (%s under A).",
           hits_of(unended, 1), str_count(unended->sides[1].count), hits_of(unended, 0)),
        IF(open[0] + open[1],
           "Some values are only lower bounds, because %s under B and %s under A ended "
           "before the cluster recovered.",
           str_counted(open[1], "run"), str_count(open[0])),
        IF(c->tolerance.of_cold_start && keeps_leader &&
               c->rates[RATE_SPURIOUS].judged == RATING_SAME &&
               c->rates[RATE_UNNECESSARY].judged == RATING_SAME,
           "No leader is lost under A or B, so these times refer to the first election."));
}

static const char *contrasted(const char *words, enum rating rating, const struct comparison *other)
{
    return str(rating == RATING_MIXED ? "%s; but %s" : "%s. However, %s", words,
               compare_text(other));
}

/* Returns the first criterion that changed in that direction, or NULL. */
static const struct comparison *first_rated(const struct change_verdict *verdict,
                                            enum rating rating)
{
    for (uint32_t i = 0; i < verdict->count; i++) {
        const struct comparison *c = &verdict->comparisons[i];
        if (c->verdict == rating || c->verdict == RATING_MIXED)
            return c;
    }
    return NULL;
}

struct subject subject_of_comparison(const struct comparison *c)
{
    return (struct subject){.kind = SUBJECT_METRIC, .measure = c->runs->metrics[c->metric].name};
}

struct subject change_reason_subject(const struct change_verdict *verdict)
{
    switch (verdict->reason) {
    case REASON_TRADED_HARMS:
        return harm_row_subject(harms_first_in_table(verdict->avoided));
    case REASON_OBJECTIVE:
        return verdict->missed.kind ? verdict->missed : verdict->gained;
    case REASON_NEEDLESS:
    case REASON_RARE_HEARTBEATS:
    case REASON_UNSTABLE:
        return (struct subject){.kind = SUBJECT_TIMEOUT};
    case REASON_COPIES:
        return (struct subject){.kind = SUBJECT_ACKS};
    case REASON_FAILED_REQUESTS:
        return subject_of_comparison(verdict->failures);
    case REASON_UNLIKE_MODELS:
    case REASON_CUT_SHORT:
    case REASON_WAITING:
    case REASON_NONE:
        break;
    }
    return (struct subject){0};
}

struct judgement describe_change_reason(const struct change_verdict *verdict, const char *before)
{
    const struct harm_comparison *harms = &verdict->harms;
    struct judgement told = {
        .reason = verdict->reason == REASON_TRADED_HARMS
                      ? harm_change_text(harms, harms_first_in_table(verdict->avoided), before)
                      : str("%s", text_of(&verdict->reason_words)),
        .subject = change_reason_subject(verdict)};
    if (verdict->reason == REASON_OBJECTIVE)
        subjects_add(&told.also, verdict->gained);
    bool weaker = verdict->reason == REASON_COPIES && harms->acks.rating != RATING_BETTER;
    if ((weaker && verdict->rating != RATING_MIXED) || verdict->reason == REASON_FAILED_REQUESTS ||
        verdict->reason == REASON_WAITING || verdict->reason == REASON_UNLIKE_MODELS ||
        verdict->reason == REASON_CUT_SHORT || verdict->reason == REASON_UNSTABLE)
        return told;
    bool by_harm = verdict->rating == RATING_MIXED && harms->verdict != RATING_SAME;
    uint32_t row = harms_headline_row(harms);
    const struct comparison *other = first_rated(
        verdict, weaker || verdict->rating == RATING_WORSE ? RATING_BETTER : RATING_WORSE);
    /* A time says more than the name of a failed check. */
    if (other && (!by_harm || row == ROW_MISSED)) {
        told.reason = contrasted(told.reason, verdict->rating, other);
        subjects_add(&told.also, subject_of_comparison(other));
    } else if (by_harm) {
        told.reason = str("%s; but %s", told.reason, harm_change_text(harms, row, before));
        subjects_add(&told.also, harm_row_subject(row));
    }
    return told;
}

struct judgement describe_change_loss(const struct change_verdict *verdict, const char *before)
{
    uint32_t row = harms_headline_row(&verdict->harms);
    if (verdict->reason)
        return describe_change_reason(verdict, before);
    if (verdict->harms.verdict == RATING_WORSE)
        return (struct judgement){.reason = harm_change_text(&verdict->harms, row, before),
                                  .subject = harm_row_subject(row)};
    return (struct judgement){.reason = compare_text(verdict->deciding),
                              .subject = subject_of_comparison(verdict->deciding)};
}

const char *change_offset_text(const struct change_verdict *verdict, const char *before)
{
    if (verdict->avoided)
        return harm_change_text(&verdict->harms, harms_first_in_table(verdict->avoided), before);
    return IF(verdict->too_short.count, "the shorter timeout is risky. %.*s",
              (int)verdict->too_short.count - 1, text_of(&verdict->too_short));
}

const char *change_tolerance_text(const struct change_verdict *verdict)
{
    const struct comparison *c = verdict->deciding;
    if (verdict->rating != RATING_WORSE || verdict->reason ||
        verdict->harms.verdict == RATING_WORSE || c->rates[RATE_UNENDED].sure != RATING_SAME)
        return "";
    bool exceeds = c->by_outages;
    for (int row = CHANGE_P50; row <= CHANGE_MEAN; row++)
        exceeds |= c->changes[row].judged == RATING_WORSE;
    return IF(exceeds, "The tolerance is %s.", margin_share_text(c, c->by_outages));
}

const char *change_finding_text(const struct change_verdict *verdict, const struct comparison *c)
{
    bool decides = c == verdict->deciding;
    if (decides && verdict->reason)
        return str("%s.", describe_change_reason(verdict, "under A").reason);
    const struct rate *broken = &c->rates[RATE_BROKEN];
    if (broken->sides[1].hits ||
        (broken->sides[0].hits && c->verdict == RATING_BETTER && !c->tolerance.without_churn))
        return SENTENCES(str("%s.", rate_text(c, RATE_BROKEN)),
                         IF(c->verdict == RATING_UNSAFE, "Timings are not compared."));
    const char *found = compare_text(c), *offset = change_offset_text(verdict, "under A");
    if (decides && *offset && !verdict->veto.count)
        found = str("%s; but %s", found, offset);
    else if (decides && verdict->against)
        found = contrasted(found, verdict->of_criteria, verdict->against);
    return SENTENCES(str("%s.", found),
                     decides && c->verdict == RATING_SAME ? compare_unjudged_tail(c) : "",
                     notes_text(c));
}

const char *change_sentence(const struct change_verdict *verdict, const struct comparison *c)
{
    static const char *const labels[] = {
        [RATING_SAME] = "No change",   [RATING_BETTER] = "Better",    [RATING_WORSE] = "Worse",
        [RATING_MIXED] = "Mixed",      [RATING_UNSAFE] = "Undecided", [RATING_UNSURE] = "Undecided",
        [RATING_DIFFERS] = "Different"};
    bool is_weighed = verdict->reason || verdict->avoided || verdict->too_short.count;
    enum rating of_deciding = is_weighed ? verdict->rating : verdict->of_criteria;
    return str("%s: %s", labels[c == verdict->deciding ? of_deciding : c->verdict],
               change_finding_text(verdict, c));
}
