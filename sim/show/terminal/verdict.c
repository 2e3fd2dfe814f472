#include "sim/observe/measure/outage.h"
#include "sim/show/action_notes.h"
#include "sim/show/default_limit.h"
#include "sim/show/notes.h"
#include "sim/show/run_judgement.h"
#include "sim/show/tally.h"
#include "sim/show/terminal/page.h"

/* Returns a sentence on why the run is not called live, unless that is the verdict's reason. */
static const char *liveness_caveat(const struct run *run)
{
    const char *reason = run_liveness_reason(run);
    const char *stuck = run_stuck_partition(run);
    if (run->verdict == VERDICT_LIVENESS)
        return "";
    if (run->liveness_holds && stuck)
        return str("%s.", stuck);
    if (run->liveness_absent)
        return str("Liveness was violated: %s.", reason);
    if (!run->liveness_holds && run->cluster->stream->judge.broken && run->cluster->stream->stopped)
        return "The run stopped there, so liveness was not checked.";
    return IF(!run->liveness_holds, "Liveness was not checked at the end, because %s.", reason);
}

const char *verdict_caveats_text(const struct run *run)
{
    const struct account *account = &run->account;
    struct strs harms = {0};
    uint32_t further = run_further_harms(run);
    for (uint32_t left = account->harms & ~harms_implied(account->harms); left;) {
        enum harm_id id = harms_pop_most_serious(&left, account->outweighed);
        bool expected = harms_have(account->expected, id);
        const char *limit = expected ? account_limit_text(run->scenario, id) : "";
        strs_add(&harms, IF(harms_have(further, id), expected ? "Also expected: %s." : "Also, %s.",
                            account_harm_text(run, id)));
        strs_add(&harms, limit + (*limit == ' '));
    }
    bool also_undecided =
        run->verdict == VERDICT_UNDECIDED && run_verdict_with_objectives(run) != run->verdict;
    return SENTENCES(strs_join(harms, " "), liveness_caveat(run),
                     IF(also_undecided, "Also, %s.", run->why));
}

static void print_headline(const struct page *page)
{
    const struct run *run = page->report->run;
    struct judgement judgement = run_judgement(run);
    judgement_print(&judgement, page->doc);
    page_title(page);
    if (page->report->brief && judgement.word != JUDGED_PASS)
        page_command(page, "why", page_seed_command(page, "explain"));
    DOC_SAY(page->doc, verdict_caveats_text(run));
    if (!page->report->brief && judgement.word != JUDGED_PASS)
        DOC_SAY(page->doc, run_checks_text(run), .label = "Result: ");
    if (page->report->verified && run->verdict != VERDICT_NONDETERMINISTIC)
        doc_print(page->doc, "The two runs were identical.\n");
}

static void print_results(const struct results *results, struct doc *doc)
{
    if (doc->format != DOC_JSON || !results->runs) {
        results_print(results, doc);
        return;
    }
    if (results->runs > 1)
        results_add_boxes_json(results, doc_json_add_item(doc));
    DOC_SECTION(doc, "RESULTS");
    for (enum result_kind kind = 0; kind < RESULT_KINDS; kind++)
        DOC_SAY(doc, results_text(results, kind), .label = result_name(kind));
    rates_print(&results->rates, 0, doc);
}

void print_results_briefly(struct results results, bool has_harm, struct doc *doc)
{
    if (!has_harm || results.cold_starts.longest.ms <= results_longest_failover(&results).ms)
        results.cold_starts = (struct result_times){0};
    print_results(&results, doc);
}

void page_verdict(const struct page *page)
{
    const struct run *run = page->report->run;
    struct results results = results_of_run(run);
    print_headline(page);
    struct objective_answers answers = run_objectives(run);
    objectives_write(&answers, NULL, page->doc);
    print_node_behaviour_warning(silent_node_find(run->silence, run->cluster), page->doc);
    for (uint32_t i = 0; i < run->cluster->stream->accepted_count; i++) {
        const struct judge *known = &run->cluster->stream->accepted[i];
        DOC_SAY(
            page->doc,
            str("%s was violated at %s: %s", known->rule, str_at(known->at_ns), known->sentence),
            .label = "ACCEPTED", .indent = 10);
    }
    notes_print(run->scenario, NULL, page->doc);
    action_notes_print(run, page->doc);
    if (!page->report->brief)
        print_default_limit_if_green(run->scenario, &results, run_verdict_colour(run), page->doc);
    doc_print(page->doc, "\n");
    if (page->report->brief)
        print_results_briefly(results, run->account.harms, page->doc);
    else
        print_results(&results, page->doc);
    bool outlasted = false;
    for (struct outage one = {0}; outage_next(run->measures, OUTAGES_OF_ALL, &one);)
        outlasted |= one.to_ns > run->duration_ns;
    if (outlasted && run->planned_end == RUN_DURATION)
        DOC_SAY(page->doc,
                str("The run continued for %s after its duration, because of an outage.",
                    str_span(run_extra_time_ns(run))),
                .gap = true);
}
