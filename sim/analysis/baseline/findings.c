/* Prints the findings of a baseline check. One regression moves many metrics, so only the
 * metrics that decided the verdict are named. The JSON output has all changes. */
#include <inttypes.h>
#include <math.h>

#include "sim/analysis/baseline/baseline.h"
#include "sim/show/gnuplot/diagram.h"

enum { LABEL = 12 };

/* Appends a sentence that names the failover phase that changed most, in the same direction as the
 * total time. */
static void add_most_changed_phase(const struct comparison *c, struct text *text)
{
    enum phase most = 0;
    if (c->all.pairs == 0 || c->verdict == RATING_UNSURE || c->by_outages)
        return;
    for (enum phase phase = 1; phase < PHASE_COUNT; phase++)
        if (c->all.phases[phase] * c->all.sum > c->all.phases[most] * c->all.sum)
            most = phase;
    double mean_ms = c->all.phases[most] / (double)c->all.pairs;
    if (mean_ms != 0)
        text_add(text, " The largest change is in the %s phase, which is %s %s on average.",
                 phase_words(most), short_span_ms(fabs(mean_ms)).text,
                 mean_ms < 0 ? "shorter" : "longer");
}

/* Prints how one metric changed, and which failover phase changed most. Some metrics, such as the
 * client wait, have no phases. To point to a cause anyway, the phase is then taken from the next
 * metric that has phases and got the same rating. */
static void write_metric_change(const struct change_verdict *verdict, const struct comparison *c,
                                const char *label, struct doc *doc)
{
    struct text *text = doc_paragraph(doc, label, LABEL);
    text_add(text, "%s", compare_text(c));
    text_add(text, ".");
    for (const struct comparison *later = c; later < verdict->comparisons + verdict->count; later++)
        if (later->has_phases && later->verdict == c->verdict) {
            add_most_changed_phase(later, text);
            return;
        }
}

/* Prints the harms and then the metrics whose change is rated `rating`. A harm is omitted if a
 * more serious harm implies it. For RATING_SAME, prints only the harms that still occur. */
static void write_changes(const struct baseline_check *check, enum rating rating, struct doc *doc)
{
    const struct change_verdict *verdict = &check->change;
    const struct harm_comparison *harms = &verdict->harms;
    char label[16];
    snprintf(label, sizeof label, "    %s", rating == RATING_SAME ? "harm" : rating_name(rating));
    for (uint32_t place = 0, implied = 0; place < HARM_ROWS; place++) {
        uint32_t row = harms_row_by_seriousness(harms, place);
        const struct harm_change *change = &harms->rows[row];
        if (change->rating != rating || (rating == RATING_SAME && !change->runs[1]) ||
            implied >> row & 1)
            continue;
        implied |= row < HARM_COUNT ? harms_implied(1U << row) : 0;
        struct text *text = doc_paragraph(doc, label, LABEL);
        text_add(text, "%s",
                 harm_change_text(harms, row,
                                  check->upgrade.count ? "of the saved scenario in this version"
                                                       : "in the baseline"));
        if (change->runs[1] || change->against[1])
            text_add(text, "; see seed %" PRIu64, change->seed);
    }
    /* Print inconclusive metrics only if they left the check undecided. A check can pass despite
     * such metrics if the scenario is unchanged or a harm is fixed. */
    if (rating == RATING_SAME || (rating == RATING_UNSURE && check->verdict != VERDICT_UNDECIDED))
        return;
    /* Do not report shorter waits as a gain if more Kafka records were dropped: a producer that
     * gives up waits less. */
    if (rating == RATING_BETTER && harms->rows[HARM_records_dropped].rating == RATING_WORSE)
        return;
    if (verdict->deciding->verdict == rating)
        write_metric_change(verdict, verdict->deciding, label, doc);
    if (verdict->against && verdict->against->verdict == rating)
        write_metric_change(verdict, verdict->against, label, doc);
}

/* If the baseline file has no record of some harms, prints a note that says so, and whether the
 * saved scenario could be run again instead. */
static void write_missing_data_note(const struct baseline_check *check, struct doc *doc)
{
    uint32_t lacks = check->runs->sides[SAVED_VALUES].lacks;
    if (!lacks)
        return;
    struct text *text = doc_paragraph(doc, "    note", LABEL);
    text_add(text, "the baseline lacks ");
    if (check->baseline.row_count == 0)
        text_add(text, "a record of harms and failed checks");
    for (const char *gap = ""; check->baseline.row_count && lacks; lacks &= lacks - 1, gap = ", ")
        text_add(text, "%s%s", gap, harm_row_name((uint32_t)__builtin_ctz(lacks)));
    text_add(text, check->model_changed ? ", and this version of raftsim cannot reproduce its runs"
                                        : ", so the saved scenario was run again");
}

void baseline_write_changes(const struct baseline_check *check, struct doc *doc)
{
    static const enum rating order[] = {RATING_WORSE, RATING_MIXED,  RATING_UNSURE,
                                        RATING_SAME,  RATING_BETTER, RATING_DIFFERS};
    const struct change_verdict *change = &check->change;
    if (check->model_changed && check->verdict == VERDICT_EXPECTATION)
        doc_print(doc,
                  "    The model changed too. Fix this first, then save the baseline again.\n");
    if (check->model_changed && change->rating != RATING_SAME)
        doc_print(
            doc,
            change->harms.sides[0] == SAVED_AGAIN
                ? "    Changes from the saved scenario, with both run by this version of raftsim:\n"
                : "    Changes since the version of raftsim that saved the baseline:\n");
    if (change->reason > REASON_TRADED_HARMS)
        text_add(doc_paragraph(doc, "    reason", LABEL), "%s.", text_of(&change->reason_words));
    describe_untested_settings(&change->unexercised, doc_paragraph(doc, "    unsure", LABEL));
    for (size_t i = 0; i < countof(order); i++)
        write_changes(check, order[i], doc);
    if (!change->reason && (!change->avoided || change->harms.verdict != RATING_BETTER))
        change_offset_text(change, "in the baseline", doc_paragraph(doc, "    but", LABEL));
    if (check->verdict == VERDICT_PASS && change->of_criteria == RATING_SAME)
        compare_unjudged_tail(change->deciding, doc_paragraph(doc, "    note", LABEL));
    if (change->rating != RATING_WORSE)
        describe_vanished_symptom(&change->harms, doc_paragraph(doc, "    note", LABEL));
    write_missing_data_note(check, doc);
}

const char *baseline_worst_regression_text(const struct baseline_check *check)
{
    struct text *text = &(struct text){0};
    const struct harm_comparison *harms = &check->change.harms;
    const struct comparison *c = check->change.deciding;
    if (harms->verdict == RATING_WORSE) {
        text_add(text, "%s", harm_row_name(harms_headline_row(harms)));
        return str_take(text);
    }
    if (check->change.reason > REASON_TRADED_HARMS) {
        static const char *const names[] = {[REASON_OBJECTIVE] = "objectives",
                                            [REASON_NEEDLESS] = "needless elections",
                                            [REASON_COPIES] = "acknowledgements",
                                            [REASON_FAILED_REQUESTS] = "client.failed_share"};
        text_add(text, "%s", names[check->change.reason]);
        return str_take(text);
    }
    text_add(text, "%s", c->runs->metrics[c->by_outages ? c->outages : c->metric].name);
    for (int row = CHANGE_P50; row <= CHANGE_MEAN && !c->by_outages; row++)
        if (c->changes[row].judged == RATING_WORSE) {
            text_add(text, " %s", c->changes[row].name);
            return str_take(text);
        }
    return str_take(text);
}

const char *baseline_save_flags(const struct baseline_check *check)
{
    struct text *command = &(struct text){0};
    const struct baseline *saved = &check->baseline;
    const struct scenario *now = check->given;
    uint64_t by_default =
        now->seeds_given ? now->sweep_last - now->sweep_first + 1 : SWEEP_DEFAULT_SEEDS;
    if (saved->last - saved->first + 1 > by_default)
        text_add(command, " --seeds %" PRIu64 "..%" PRIu64, saved->first, saved->last);
    const char *extra = baseline_extra_metric(saved);
    if (extra) {
        text_add(command, " --metric ");
        text_shell(command, extra);
    }
    return str_take(command);
}
