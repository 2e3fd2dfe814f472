/* Summarises whether the runs of a report passed, and what failed. */
#include <inttypes.h>
#include <string.h>

#include "sim/show/default_limit.h"
#include "sim/show/notes.h"
#include "sim/show/objectives.h"
#include "sim/show/terminal/page.h"
#include "sim/study/report/parts.h"
#include "sim/study/report/report.h"

/* The store has only the harm's name; the run itself has its size. */
static void add_harm(const struct report_page *report_page, enum harm_id id, struct run *run,
                     struct doc *doc)
{
    const struct study *study = report_page->study;
    uint64_t seed = study->sweep.news[id].worst.seed;
    bool repeats = replays_can_draw(study->report.replays, seed);
    if (repeats && (run->scenario == NULL || run->seed != seed))
        run_execute(run, &study->own.scenario, seed, NULL);
    const char *words = repeats && harms_have(run->account.harms, id) ? account_harm_text(run, id)
                                                                      : harm_at(id)->title;
    doc_print(doc, "<li>");
    add_seed(report_page, seed, doc);
    doc_print(doc, ": %s", str_html(words));
    DOC_COMMAND(doc, sweep_seed_command(&study->report, "run", seed));
    doc_print(doc, "</li>\n");
}

void part_harms(const struct report_page *report_page, struct doc *doc)
{
    const struct sweep *sweep = &report_page->study->sweep;
    if (!sweep_harms(sweep))
        return;
    struct run *run = run_new();
    DOC_SECTION(doc, "Harms", .anchor = "harms");
    doc_print(doc, "<ul class=\"harms\">\n");
    for (uint32_t left = sweep_primary_harms(sweep); left;)
        add_harm(report_page, harms_pop_most_serious(&left, sweep->outweighed), run, doc);
    doc_print(doc, "</ul>\n");
    run_free(run);
}

void report_print(const void *of, struct doc *doc)
{
    const struct study *study = of;
    const struct sweep *sweep = &study->sweep;
    const char *lost = sweep_describe_lost_records(sweep);
    sweep_print_head(&study->report, doc);
    DOC_SAY(doc, IF(*lost, "Lost: %s.", lost));
    DOC_SAY(doc, sweep_describe_liveness_checks(sweep));
    notes_print(sweep->scenario, NULL, doc);
    doc_print(doc, "\n");
    DOC_SAY(doc, settings_caveat(sweep->scenario));
    print_results_briefly(sweep->results, sweep_harms(sweep), doc);
    sweep_harm_commands(&study->report, doc);
    sweep_expected(&study->report, doc);
    DOC_SAY(doc, replays_describe_refusals(study->report.replays));
}

void part_remarks(const struct report_page *report_page, struct doc *doc)
{
    const struct study *study = report_page->study;
    struct judgement judgement = sweep_judgement(&study->report);
    DOC_SAY(doc, sweep_describe_liveness_checks(&study->sweep));
    print_default_limit_if_green(&study->own.scenario, &study->sweep.results,
                                 judgement_word_light(judgement.word), doc);
}

/* ---- expectations ---- */

void part_expected(const struct report_page *report_page, struct doc *doc)
{
    const struct study *study = report_page->study;
    DOC_SAY(doc, sweep_describe_passed_runs(&study->sweep));
    objectives_write(&study->sweep.objectives, NULL, doc);
    sweep_expected(&study->report, doc);
}

/* ---- failures ---- */

/* The store keeps the first that was missed: all of them, and what came instead, the run tells. */
static void add_missed(const struct study *study, uint64_t seed, struct doc *doc)
{
    struct grid grid = {
        str("Failed with seed %" PRIu64, seed),
        .columns = {{.title = ""}, {.title = "what"}, {.title = "wanted"}, {.title = "got"}}};
    struct run *run = run_new();
    run_execute(run, &study->own.scenario, seed, NULL);
    for (uint32_t i = 0; i < run->finding_count; i++)
        if (!run->findings[i].held)
            finding_cells(&run->findings[i], &grid);
    doc_grid(doc, &grid);
    suggest_objectives_if_no_failover(run->findings, run->finding_count, doc);
    run_free(run);
}

static void add_failure(const struct report_page *report_page, const struct failure_group *group,
                        struct doc *doc)
{
    static const char *const kinds[] = {[VERDICT_NONDETERMINISTIC] = "Nondeterminism",
                                        [VERDICT_SAFETY] = "Safety broken",
                                        [VERDICT_LIVENESS] = "No leader",
                                        [VERDICT_EXPECTATION] = "A check failed",
                                        [VERDICT_UNDECIDED] = "Undecided",
                                        [VERDICT_DIED] = "raftsim crashed"};
    bool own_code = group->rule && strcmp(group->rule, LIBRARY_FAILED) == 0;
    const char *title = str("%s in %s%s", own_code ? "Your code failed" : kinds[group->verdict],
                            str_counted(group->runs, "run"), sweep_group_text(group));
    html_element(doc_text(doc), "h3", title);
    if (group->verdict == VERDICT_EXPECTATION && !starts_with(group->detail, HARM_DETAIL) &&
        replays_can_draw(report_page->study->report.replays, group->seed))
        add_missed(report_page->study, group->seed, doc);
    else if (group->harm == HARM_COUNT)
        html_element(doc_text(doc), "p", group->detail);
    last_output_print(group->last_output.text, doc);
    doc_print(doc, "<p>The first such run: ");
    add_seed(report_page, group->seed, doc);
    doc_print(doc, "</p>\n");
    DOC_COMMAND(doc, sweep_seed_command(&report_page->study->report, "run", group->seed));
}

static void add_later_rule(const struct report_page *report_page, const struct later_rule *later,
                           struct doc *doc)
{
    const char *title =
        str("Also violated later in %s: %s", str_counted(later->runs, "run"), later->rule);
    html_element(doc_text(doc), "h3", title);
    DOC_COMMAND(doc, sweep_seed_command(&report_page->study->report, "run", later->seed));
}

void part_failures(const struct report_page *report_page, struct doc *doc)
{
    const struct sweep *sweep = &report_page->study->sweep;
    if (sweep->group_count == 0)
        return;
    doc_print(doc,
              "<section id=\"failures\">\n"
              "<h2>What failed</h2>\n"
              "<p>Runs that failed in the same way are listed once, by their lowest seed.</p>\n");
    for (size_t i = 0; i < sweep->group_count; i++)
        add_failure(report_page, &sweep->groups[i], doc);
    for (size_t i = 0; i < sweep->later_count; i++)
        add_later_rule(report_page, &sweep->later[i], doc);
    doc_print(doc, "</section>");
}
