/* Implements `tune --needless`: estimates how often the scenario's current timeouts replace a
 * healthy leader, and shows one such needless election. */
#include <math.h>
#include <stdio.h>
#include <stdlib.h>

#include "sim/base/csv.h"
#include "sim/base/object.h"
#include "sim/observe/judge/evidence.h"
#include "sim/show/json/tree.h"
#include "sim/show/notes.h"
#include "sim/show/output.h"
#include "sim/show/terminal/page.h"
#include "sim/study/tune/report.h"

struct example {
    struct run *run;
    struct strip *strip;
    struct evidence *evidence;
    struct needless_report found;
};

static void subscribe_example_observers(void *context, const struct cluster_state *cluster)
{
    struct example *example = context;
    strip_open(example->strip, cluster);
    evidence_open(example->evidence, cluster);
}

/* Renders the report of the run with a needless election and saves `delays`,
 * the description of the delays that caused it. */
static void render_example_run(void *context, const char *delays)
{
    struct example *example = context;
    size_t size = 0;
    FILE *out = open_memstream(&example->found.example, &size);
    must(out);
    const struct tune_report *report = example->found.report;
    example->found.delays = delays;
    output_page.write(&(struct report){.run = example->run,
                                       .strip = example->strip,
                                       .evidence = example->evidence,
                                       .program = report->program,
                                       .settings = report->settings,
                                       .flags = "",
                                       .columns = (uint32_t)terminal_columns(),
                                       .colour = report->colour,
                                       .only_elections = true},
                      out);
    must(fclose(out) == 0);
}

/* A pass needs measured delays, not placeholders. */
static struct judgement judge_rate(const struct needless_report *found)
{
    const struct tune *tune = found->report->tune;
    const struct needless *needless = &found->needless;
    double limit = tune->demands.a_day;
    bool passes = !needless->lost && needless->bounds.high <= limit && !tune->placeholders;
    bool may_exceed = needless->bounds.high > limit, exceeds = needless->bounds.low > limit;
    const char *caveat =
        needless->lost
            ? "raftsim crashed on some runs. In the others, "
            : IF(!passes && !may_exceed, "the delays were not measured. With the assumed delays, ");
    return judgement_about(
        (struct subject){.kind = SUBJECT_TIMEOUT}, passes ? JUDGED_PASS : JUDGED_FAIL,
        str("%sa timeout of %s %s The limit is %s per month%s.", caveat,
            timeout_words(&tune->scenario->nodes[1].options), needless_text(needless, true),
            per_month(limit),
            IF(may_exceed && !exceeds, ", and the true rate may be above or below it")));
}

struct study_table table_of_needless(const struct needless_report *found)
{
    const struct tune_report *report = found->report;
    struct study_table table = {
        report->tune->scenario->name,
        {.judgement = judge_rate(found), .ran = scenario_title(report->tune->scenario)},
        "tune",
        report->file,
        .changes = report->settings};
    enum grade grade = table.head.judgement.word == JUDGED_PASS ? GRADE_PASSED : GRADE_FAILED;
    TABLE_CELL(&table, "needless elections", found->needless.lost ? GRADE_CRASHED : grade,
               table.head.judgement);
    return table;
}

void needless_report_print(const void *of, struct doc *doc)
{
    const struct needless_report *found = of;
    const struct tune *tune = found->report->tune;
    const struct head head = table_of_needless(found).head;
    head_print(&head, doc);
    notes_print(tune->scenario, NULL, doc);
    DOC_SAY(doc, NEEDLESS_ASSUMPTIONS);
    DOC_SAY(doc, tune_placeholders(tune), .gap = true);
    DOC_SAY(doc, tune_few_samples(tune), .gap = true);
    if (!found->example || doc->colour != found->report->colour) /* it is already coloured */
        return;
    DOC_SAY(doc, str("In the run below, these delays caused an election: %s.", found->delays),
            .gap = true);
    doc_print(doc, "%s", found->example);
}

cJSON *needless_report_to_json(const void *of)
{
    const struct needless_report *found = of;
    const struct tune *tune = found->report->tune;
    cJSON *tree = OBJECT(
        KEY("schema", "raftsim-needless/1"), KEY("judgement", tree_of_judgement(judge_rate(found))),
        KEY("scenario", tune->scenario->given_name), KEY("placeholder_delays", tune->placeholders),
        KEY("allowed_per_month", tune->demands.a_day * DAYS_A_MONTH),
        KEY("needless", tree_of_needless(&found->needless)),
        KEY_OR_NULL(found->example, "example", found->delays));
    notes_add_json(tree, tune->scenario);
    return tree;
}

void needless_report_write_csv(const void *of, FILE *out)
{
    const struct needless_report *found = of;
    const struct needless *needless = &found->needless;
    const double per_day[] = {needless_is_measured(needless) ? needless->rate : (double)NAN,
                              needless->bounds.low, needless->bounds.high,
                              found->report->tune->demands.a_day};
    static const char *const titles[] = {"verdict", "needless_per_month", "low", "high",
                                         "allowed_per_month"};
    struct csv csv = {.out = out};
    for (size_t i = 0; i < countof(titles); i++)
        csv_write_text(&csv, titles[i]);
    csv_end_row(&csv);
    csv_write_text(&csv, judgement_word_name(judge_rate(found).word));
    for (size_t i = 0; i < countof(per_day); i++)
        csv_write_number(&csv, per_day[i] * DAYS_A_MONTH);
    csv_end_row(&csv);
}

struct needless_report measure_current_timeouts(const struct tune_report *report)
{
    struct example example = {run_new(), strip_new(), evidence_new(), {.report = report}};
    const struct needless_replay replay = {
        example.run,
        {.subscribe = subscribe_example_observers, .context = &example},
        render_example_run};
    struct needless_request request = tune_request(report->tune);
    request.replay = &replay;
    example.found.needless = needless_estimate(&request);
    mark_rate_unknown_if_unprovable(&example.found.needless, request.scenario);
    run_free(example.run);
    strip_free(example.strip);
    evidence_free(example.evidence);
    return example.found;
}
