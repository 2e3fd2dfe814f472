/* Prints the findings of a baseline check. One regression moves many metrics, so only the
 * metrics that decided the verdict are named. The JSON output has all changes. */
#include <inttypes.h>
#include <math.h>

#include "sim/study/baseline/baseline.h"

/* `verdict` is what the reader has already seen. */
struct findings_out {
    struct doc *doc;
    const struct judgement *verdict;
};

/* Prints the sentence unless the verdict has it, and then the detail. */
static void write_detailed(struct findings_out out, const char *label, struct finding finding,
                           const char *detail)
{
    DOC_SAY(out.doc,
            JOIN(". ", judgement_tells(out.verdict, finding.subject) ? "" : finding.words, detail),
            .label = str("    %s", label), .indent = 11);
}

static void write_finding(struct findings_out out, const char *label, const char *words)
{
    write_detailed(out, label, (struct finding){.words = words}, "");
}

/* Returns a sentence that names the failover phase that changed most, in the same direction as the
 * total time. */
static const char *most_changed_phase_text(const struct comparison *c)
{
    if (c->all.pairs == 0 || c->verdict == RATING_UNSURE || c->by_outages)
        return "";
    enum phase most = most_moved_phase(&c->all);
    double mean_ms = c->all.phases[most] / (double)c->all.pairs;
    return IF(mean_ms != 0, "The largest change is in the %s phase, which is %s %s on average.",
              phase_words(most), str_span_ms(fabs(mean_ms)), mean_ms < 0 ? "shorter" : "longer");
}

/* Prints how one metric changed, and which failover phase changed most. Some metrics, such as the
 * client wait, have no phases. To point to a cause anyway, the phase is then taken from the next
 * metric that has phases and got the same rating. */
static void write_metric_change(struct findings_out out, const struct change_verdict *verdict,
                                const struct comparison *c)
{
    const struct comparison *phased = c, *end = verdict->comparisons + verdict->count;
    while (phased < end && !(phased->has_phases && phased->verdict == c->verdict))
        phased++;
    write_detailed(out, rating_name(c->verdict),
                   (struct finding){compare_text(c), subject_of_comparison(c)},
                   phased < end ? most_changed_phase_text(phased) : "");
}

/* Prints the harms and then the metrics whose change is rated `rating`. A harm is omitted if a
 * more serious harm implies it. For RATING_SAME, prints only the harms that still occur. */
static void write_changes(const struct baseline_check *check, enum rating rating,
                          struct findings_out out)
{
    const struct change_verdict *verdict = &check->change;
    const struct harm_comparison *harms = &verdict->harms;
    const char *label = rating == RATING_SAME ? "harm" : rating_name(rating);
    const char *before = baseline_side_name(check, check->before).phrase;
    for (uint32_t place = 0, implied = 0; place < HARM_ROWS; place++) {
        uint32_t row = harms_row_by_seriousness(harms, place);
        const struct harm_change *change = &harms->rows[row];
        if (change->rating != rating || (rating == RATING_SAME && !change->runs[1]) ||
            implied >> row & 1)
            continue;
        implied |= row < HARM_COUNT ? harms_implied(1U << row) : 0;
        const char *example = IF(change->runs[1] || change->against[1],
                                 "Seed %" PRIu64 " is an example.", change->seed);
        write_detailed(
            out, label,
            (struct finding){harm_change_text(harms, row, before), harm_row_subject(row)}, example);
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
        write_metric_change(out, verdict, verdict->deciding);
    if (verdict->against && verdict->against->verdict == rating)
        write_metric_change(out, verdict, verdict->against);
}

/* If the baseline file has no record of some harms, returns a note that says so, and whether the
 * saved scenario could be run again instead. */
static const char *missing_data_note(const struct baseline_check *check)
{
    struct strs names = {0};
    for (uint32_t lacks = check->unsaved_harms; lacks; lacks &= lacks - 1)
        strs_add(&names, harm_row_name((uint32_t)__builtin_ctz(lacks)));
    return IF(names.count, "the baseline lacks %s, %s",
              names.count < HARM_ROWS ? strs_join(names, ", ")
                                      : "a record of harms and failed checks",
              check->model_changed ? "and this version of raftsim cannot reproduce its runs"
                                   : "so the saved scenario was run again");
}

/* Says what was compared, unless that is simply the current scenario and the baseline. */
static const char *compared_sides_text(const struct baseline_check *check)
{
    bool is_rerun = check->before == SAVED_AGAIN;
    if (check->changed_keys)
        return is_rerun ? "The saved and the current settings both ran with the current faults, "
                          "duration and load."
                        : "This compares the saved scenario, without your edits, with its saved "
                          "results.";
    if (check->change.rating == RATING_SAME || !check->results_differ || check->upgrade.count)
        return "";
    if (!check->model_changed)
        return IF(is_rerun, "Your code changed too. The saved and the current settings both ran "
                            "with the current code.");
    return is_rerun ? "Changes from the saved scenario, with both run by this version of raftsim:"
                    : "Changes since the version of raftsim that saved the baseline:";
}

void baseline_write_changes(const struct baseline_check *check, const struct judgement *verdict,
                            struct doc *doc)
{
    const struct findings_out out = {doc, verdict};
    static const enum rating order[] = {RATING_WORSE, RATING_MIXED,  RATING_UNSURE,
                                        RATING_SAME,  RATING_BETTER, RATING_DIFFERS};
    const struct change_verdict *change = &check->change;
    if (check->model_changed && check->verdict == VERDICT_EXPECTATION)
        doc_print(doc,
                  "    The model changed too. Fix this first, then save the baseline again.\n");
    DOC_SAY(doc, compared_sides_text(check), .indent = 4);
    /* A pass may have the same subject, but never gives the reason's words. */
    if (change->reason > REASON_TRADED_HARMS && change->reason != REASON_UNSTABLE &&
        !(check->verdict == VERDICT_EXPECTATION &&
          judgement_tells(out.verdict, change_reason_subject(change))))
        write_finding(out, "reason", text_of(&change->reason_words));
    write_finding(out, "unsure", describe_untested_settings(&change->unexercised));
    for (size_t i = 0; i < countof(order); i++)
        write_changes(check, order[i], out);
    if (!change->reason && (!change->avoided || change->harms.verdict != RATING_BETTER))
        write_finding(out, "but",
                      change_offset_text(change, baseline_side_name(check, check->before).phrase));
    if (check->verdict == VERDICT_PASS && change->of_criteria == RATING_SAME)
        write_finding(out, "note", compare_unjudged_tail(change->deciding));
    if (change->rating != RATING_WORSE)
        write_finding(out, "note", describe_vanished_symptom(&change->harms));
    if (!check->upgrade.count)
        write_finding(out, "note", baseline_defaults_text(check));
    write_finding(out, "note", missing_data_note(check));
}

void baseline_write_warnings(const struct baseline_check *check, struct doc *doc)
{
    const struct text *veto = &check->change.veto, *risks = &check->change.unguarded;
    const char *unguarded = IF(risks->count,
                               "The baseline does not record whether this is new: %s. If it is "
                               "intended, save the baseline again.",
                               text_of(risks));
    DOC_SAY(doc, IF(veto->count, "A shorter timeout is not advised. %s", text_of(veto)),
            .indent = 4);
    DOC_SAY(doc, SENTENCES(unguarded, text_of(&check->change.pauses)), .indent = 4);
    DOC_SAY(doc, text_of(&check->upgrade), .indent = 4);
}

const char *baseline_save_flags(const struct baseline_check *check)
{
    const struct baseline *saved = &check->baseline;
    const struct scenario *now = check->given;
    uint64_t by_default =
        now->seeds_given ? now->sweep_last - now->sweep_first + 1 : SWEEP_DEFAULT_SEEDS;
    bool has_more_seeds = baseline_seeds(saved) > by_default;
    const char *extra = baseline_extra_metric(saved);
    return str("%s%s",
               IF(has_more_seeds, " --seeds %" PRIu64 "..%" PRIu64, saved->first, saved->last),
               IF(extra, " --metric %s", str_shell(extra)));
}
