/* Fills the head of a comparison of two scenarios. */
#include <string.h>

#include "sim/base/interrupt.h"
#include "sim/scenario/edits.h"
#include "sim/show/head.h"
#include "sim/study/compare/report.h"
#include "sim/study/compare/side_runs.h"

/* The reason has both values of an objective that only one side meets. */
static struct objective_rows without_flipped(struct objective_rows rows,
                                             const struct change_verdict *change)
{
    size_t kept = 0;
    for (size_t i = 0; i < rows.count; i++) {
        const struct subject own = subject_of_objective(NULL, &rows.items[i].answer);
        if (!subjects_are_same(&own, &change->gained) && !subjects_are_same(&own, &change->missed))
            rows.items[kept++] = rows.items[i];
    }
    rows.count = kept;
    return rows;
}

/* A's objectives matter if A did not meet them either. */
static struct objective_rows objectives_of_sides(const struct compare_report *report)
{
    struct objective_rows rows = {0};
    if (report->verbose || first_unmet_objective(&report->variants[0].objectives))
        objective_rows_add(&rows, &report->variants[0].objectives, "A");
    for (size_t i = 0; i < rows.count; i++)
        rows.items[i].is_reference = true;
    objective_rows_add(&rows, &report->variants[1].objectives, "B");
    return rows;
}

const char *compare_next_command(const struct compare_report *report, uint32_t side)
{
    const struct variant *b = &report->variants[side];
    const struct objective_answer *missed = objectives_find(&b->objectives, OBJECTIVE_MISSED);
    const struct comparison *c = b->change.deciding;
    const struct compare_finding *first = findings_in_order(report).items;
    if (first->side == side && first->kind == FOUND_HARMS && *compare_harm_command(report, side))
        return compare_harm_command(report, side);
    if (missed && missed->has_seed)
        return compare_seed_command(report, side, missed->seed);
    uint64_t seed = c->worse == WORSE_LOWER ? c->fell.seed : c->rose.seed;
    return c->verdict == RATING_WORSE && seed != UINT64_MAX
               ? compare_seed_command(report, side, seed)
               : "";
}

const char *compare_decision_hint(const struct compare_report *report, uint32_t side)
{
    const struct variant *b = &report->variants[side];
    /* If a short timeout had no cost in these runs, the verdict itself says what is missing. */
    bool is_trade = b->change.veto.count
                        ? b->change.rating != RATING_UNSURE &&
                              side_leader_changes(report, side) > side_leader_changes(report, 0)
                        : b->change.rating == RATING_MIXED;
    if (b->change.reason == REASON_UNSTABLE &&
        tightens_timers(&report->variants[0].scenario, &b->scenario))
        return "If this is intended, add --accept-change " TIMERS_NAME ".";
    if (change_trades_data(&b->change))
        return "Only you can weigh destroyed data against an outage.";
    if (!is_trade || objectives_find(&b->objectives, OBJECTIVE_UNDECIDED))
        return "";
    if (!change_yields_to_objective(&b->change))
        return "This is a trade-off that only you can weigh.";
    const struct objective_answer *missed = objectives_find(&b->objectives, OBJECTIVE_MISSED);
    return missed ? str("This is a trade-off, and A misses %s too. A limit that only A meets would "
                        "decide.",
                        objective_name_text(missed))
                  : "This is a trade-off. Add an --objective for what must not get worse.";
}

#define NO_CHANGE "No setting that raftsim simulates has changed"

/* A page has no tables of changes for identical runs, so it says why they are. */
static const char *explain_identical_runs(const struct compare_report *report, bool has_changes)
{
    const struct variant *b = &report->variants[1];
    struct strs repeated = {0};
    if (has_changes)
        return "The change has no effect in this scenario.";
    for (uint32_t i = report->both; i < b->settings.count; i++)
        strs_add(&repeated, IF(starts_with(b->items[i], "cluster.raft."), "%s", b->items[i]));
    return repeated.count ? str("B changes nothing: A already has %s.", strs_and(repeated))
                          : NO_CHANGE ".";
}

/* Identical runs are undecided if they did not exercise the change. Returns their result, or "". */
static const char *describe_undecided_identical_runs(const struct compare_report *report)
{
    const struct runs *runs = report->runs;
    if (!runs->done || runs->metrics_only || !runs->sides[0].plan ||
        !runs_are_identical(runs, 0, 1))
        return "";
    const struct results *results = &runs->sides[0].sweep.results;
    return str("A and B give identical runs%s.",
               IF(results_main_failover(results), ", with a median failover of %s",
                  results_main_value(results, RESULT_FAILOVER)));
}

struct head compare_head(const struct compare_report *report, bool on_page)
{
    const struct variant *a = &report->variants[0], *b = &report->variants[1];
    bool is_finished = !interrupt_signal() && !report->runs->lost;
    enum verdict stated = is_finished ? compare_worst_run(report->runs) : VERDICT_PASS;
    struct head head = {.judgement = compare_judgement(report),
                        .ran = str_counted(report->runs->done, "seed"),
                        .setup_of = &a->scenario,
                        .faults_of = &a->scenario,
                        .changes =
                            describe_scenario_changes(&a->scenario, &b->scenario, &b->settings),
                        .changes_title = "Changed from A to B"};
    head.objectives = objectives_of_sides(report);
    if (is_finished && stated == VERDICT_PASS && b->change.reason == REASON_OBJECTIVE)
        head.objectives = without_flipped(head.objectives, &b->change);
    if (is_finished && head.judgement.word == JUDGED_UNDECIDED)
        head.decision = compare_decision_hint(report, 1);
    if (on_page && compare_runs_are_identical(report))
        findings_add_caveat(&head.findings, explain_identical_runs(report, head.changes.count > 0));
    else if (!head.changes.count)
        findings_add_caveat(&head.findings, NO_CHANGE ".");
    if (on_page && is_finished && head.judgement.word == JUDGED_UNDECIDED &&
        !compare_runs_are_identical(report))
        findings_add_caveat(&head.findings, describe_undecided_identical_runs(report));
    if (is_finished && stated == VERDICT_PASS)
        head.command = compare_next_command(report, 1);
    else /* each kind of failed run gets its command below */
        findings_add_caveat(&head.findings,
                            str("From A to B: %s", compare_side_judgement(report, 1).reason));
    return head;
}

void compare_print_head(const struct compare_report *report, bool on_page, struct doc *doc)
{
    const struct head head = compare_head(report, on_page);
    bool is_finished = !interrupt_signal() && !report->runs->lost;
    head_print(&head, doc);
    compare_print_failures(report, is_finished ? compare_worst_run(report->runs) : VERDICT_PASS,
                           doc);
}
