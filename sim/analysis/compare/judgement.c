/* Decides a comparison's exit status and first line. */
#include <stdlib.h>

#include "sim/analysis/compare/report.h"
#include "sim/base/interrupt.h"

enum verdict compare_exit_verdict(const struct compare_report *report)
{
    enum verdict worst = compare_worst_run(report->runs);
    for (uint32_t side = 1; report->is_gate && side < report->side_count; side++)
        if (scenario_gate_verdict(&report->variants[side]) < worst)
            worst = scenario_gate_verdict(&report->variants[side]);
    return worst;
}

enum judgement_word compare_side_word(const struct variant *variant)
{
    enum rating rating = variant->change.rating;
    if (rating == RATING_BETTER && !variant->change.veto.count)
        return JUDGED_BETTER;
    return rating == RATING_WORSE  ? JUDGED_WORSE
           : rating == RATING_SAME ? JUDGED_SAME
                                   : JUDGED_UNDECIDED;
}

/* Appends what the side's first finding leaves unsaid about its rating. */
static void add_lead_in(const struct change_verdict *change, const struct compare_finding *first,
                        struct text *text)
{
    bool is_old_harm = first->kind == FOUND_HARMS && change->harms.verdict == RATING_SAME;
    if (change->rating == RATING_UNSURE && change->undecided) {
        text_add(
            text, "%s ended undecided under B. Also, ",
            format_runs_out_of_total(change->harms.undecided.runs[1], change->harms.seeds).text);
    } else if (change_is_unsafe_and_slower(change)) {
        text_add(text, "times are longer, but ");
    } else if (change->rating == RATING_MIXED && !change->veto.count) {
        text_add(text, "the results are mixed: ");
    } else if (is_old_harm && change->rating == RATING_SAME) {
        text_add(text, "B is not significantly worse, but ");
    } else if (is_old_harm) {
        text_add(text, "%s", compare_text(change->deciding));
        text_add(text, ", but ");
    } else if (change->rating == RATING_DIFFERS) {
        text_add(text, "neither side is better: ");
    }
}

static void add_first_finding(const struct compare_report *report, uint32_t side, struct text *text)
{
    const struct change_verdict *change = &report->variants[side].change;
    struct compare_findings findings = findings_in_order(report);
    const struct compare_finding *first = findings.items;
    while (first->side != side)
        first++;
    add_lead_in(change, first, text);
    compare_finding_reason(report, first, text);
    if (report->is_gate)
        change_tolerance_text(change, text);
    free(findings.items);
}

const char *compare_side_reason(const struct compare_report *report, uint32_t side)
{
    struct text *text = &(struct text){0};
    const struct variant *variant = &report->variants[side];
    const struct change_verdict *change = &variant->change;
    const struct objective_answers *objectives = &variant->objectives;
    enum verdict of_objectives = objectives_verdict(objectives, VERDICT_PASS);
    bool is_unmet = of_objectives != VERDICT_PASS;
    bool is_finding = change->reason == REASON_OBJECTIVE && change->rating == RATING_WORSE;
    bool leads = is_unmet && !is_finding && report->is_gate && of_objectives <= change_gate(change);
    if (leads) {
        text_add(text, "%s", objective_reason_text(deciding_objective(objectives)));
        text_add(text, ". Apart from that, ");
    }
    add_first_finding(report, side, text);
    if (!leads && !is_finding && (is_unmet || objectives_amber_reason(objectives))) {
        text_add(text, " Under B, ");
        text_add(text, "%s", objective_reason_text(deciding_objective(objectives)));
        text_add(text, ".");
    }
    if (*variant->missed.name && of_objectives != VERDICT_EXPECTATION)
        text_add(text, " B fails %s (%s).", variant->missed.name, variant->missed.value);
    if (change->harms.excused)
        text_add(text, " Under B, %s " EXCUSED_PREDICATE ".",
                 format_runs_out_of_total(change->harms.excused, change->harms.seeds).text);
    bool states_rate = change->reason == REASON_NEEDLESS && change->rating == RATING_WORSE;
    if (change->veto.count && !states_rate) {
        text_add(text, " ");
        describe_risky_timeout(report, side, text);
    }
    return str_take(text);
}

bool compare_judge_unfinished(const struct runs *runs, struct judgement *judgement)
{
    if (!interrupt_signal() && !runs->lost)
        return false;
    judgement->word = interrupt_signal() ? JUDGED_UNDECIDED : JUDGED_FAIL;
    describe_unfinished_runs(runs, &judgement->reason);
    return true;
}

const char *compare_reason(const struct compare_report *report)
{
    struct text *text = &(struct text){0};
    enum verdict worst = compare_worst_run(report->runs);
    /* The standard faults judge failed runs themselves: B may repair a failure of A. */
    if (worst == VERDICT_PASS || report->is_part)
        text_add(text, "%s", compare_side_reason(report, 1));
    else
        describe_failed_runs(report, worst, text);
    return str_take(text);
}

void compare_explain_no_gate(const struct compare_report *report, struct judgement *judgement)
{
    if (judgement->word == JUDGED_UNDECIDED && compare_exit_verdict(report) == VERDICT_PASS &&
        !report->is_part)
        text_add(&judgement->reason, " This does not fail without --strict.");
}

struct judgement compare_judgement(const struct compare_report *report)
{
    struct judgement judgement = {0};
    if (compare_judge_unfinished(report->runs, &judgement))
        return judgement;
    int status = verdict_status(compare_exit_verdict(report));
    judgement.word = report->is_gate || status
                         ? judgement_word_for(status, comparison_traffic_light(report))
                         : compare_side_word(&report->variants[1]);
    text_add(&judgement.reason, "%s", compare_reason(report));
    compare_explain_no_gate(report, &judgement);
    return judgement;
}

void compare_print_judgement(const struct compare_report *report, struct doc *doc)
{
    struct judgement judgement = compare_judgement(report);
    judgement_print(&judgement, doc);
    judgement_close(&judgement);
    bool is_finished = !interrupt_signal() && !report->runs->lost;
    enum verdict stated = is_finished ? compare_worst_run(report->runs) : VERDICT_PASS;
    compare_print_failures(report, stated, doc);
    if (is_finished && stated == VERDICT_PASS)
        return;
    struct text *text = doc_paragraph(doc, "", 0);
    text_add(text, "From A to B: ");
    text_add(text, "%s", compare_side_reason(report, 1));
}
