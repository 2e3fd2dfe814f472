#include "sim/observe/measure/outage.h"
#include "sim/show/action_notes.h"
#include "sim/show/default_limit.h"
#include "sim/show/notes.h"
#include "sim/show/run_judgement.h"
#include "sim/show/tally.h"
#include "sim/show/terminal/page.h"

/* Adds a sentence on why the run is not called live, unless that is the verdict's reason. */
static void add_liveness(const struct run *run, struct text *text)
{
    const struct liveness_message reason = run_liveness_reason(run);
    const char *stuck = run_stuck_partition(run);
    if (run->verdict == VERDICT_LIVENESS)
        return;
    if (run->liveness_holds && stuck)
        text_add(text, " %s.", stuck);
    else if (run->liveness_absent)
        text_add(text, " Liveness was violated: %s.", reason.text);
    else if (!run->liveness_holds && run->cluster->stream->judge.broken &&
             run->cluster->stream->stopped)
        text_add(text, " The run stopped there, so liveness was not checked.");
    else if (!run->liveness_holds)
        text_add(text, " Liveness was not checked at the end, because %s.", reason.text);
}

const char *verdict_caveats_text(const struct run *run)
{
    struct text *text = &(struct text){0};
    const struct account *account = &run->account;
    struct text sentences = {0}; /* each begins with a space */
    uint32_t further = run_further_harms(run);
    for (uint32_t left = account->harms & ~harms_implied(account->harms); left;) {
        enum harm_id id = harms_pop_most_serious(&left, account->outweighed);
        bool expected = harms_have(account->expected, id);
        if (harms_have(further, id)) {
            text_add(&sentences, " %s", expected ? "Also expected: " : "Also, ");
            text_add(&sentences, "%s", account_harm_text(run, id));
            text_add(&sentences, ".");
        }
        if (expected)
            text_add(&sentences, "%s", account_limit_text(run->scenario, id));
    }
    add_liveness(run, &sentences);
    if (run->verdict == VERDICT_UNDECIDED && run_verdict_with_objectives(run) != run->verdict)
        text_add(&sentences, " Also, %s.", run->why);
    if (sentences.count)
        text_add(text, "%s", text_of(&sentences) + 1);
    text_close(&sentences);
    return str_take(text);
}

static void print_headline(const struct page *page)
{
    const struct run *run = page->report->run;
    struct judgement judgement = run_judgement(run);
    judgement_print(&judgement, page->doc);
    page_title(page);
    if (page->report->brief && judgement.word != JUDGED_PASS)
        page_command(page, "why", page_seed_command(page, "explain"));
    text_add(doc_paragraph(page->doc, "", 0), "%s", verdict_caveats_text(run));
    if (!page->report->brief && judgement.word != JUDGED_PASS)
        run_checks_text(run, doc_paragraph(page->doc, "Result: ", 0));
    if (page->report->verified && run->verdict != VERDICT_NONDETERMINISTIC)
        doc_print(page->doc, "The two runs were identical.\n");
    judgement_close(&judgement);
}

static void print_results(const struct results *results, struct doc *doc)
{
    if (doc->format != DOC_JSON || !results->runs) {
        results_print(results, doc);
        return;
    }
    if (results->runs > 1) {
        doc_text(doc);
        results_add_boxes_json(results, doc_json_add_item(doc));
    }
    doc_heading(doc, "RESULTS");
    for (enum result_kind kind = 0; kind < RESULT_KINDS; kind++)
        text_add(doc_paragraph(doc, result_name(kind), 0), "%s", results_text(results, kind));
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
        text_add(doc_paragraph(page->doc, "ACCEPTED", 10), "%s was violated at %s: %s", known->rule,
                 short_at(known->at_ns).text, known->sentence);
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
        text_add(doc_paragraph(page->doc, "\n", 0),
                 "The run continued for %s after its duration, because of an outage.",
                 short_span(run_extra_time_ns(run)).text);
}
