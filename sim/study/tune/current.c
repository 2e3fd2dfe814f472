/* Implements `tune --needless`: estimates how often the scenario's current timeouts replace a
 * healthy leader, and shows one such needless election. */
#include <stdio.h>
#include <stdlib.h>

#include "sim/base/interrupt.h"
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
    const struct tune_report *report;
    const char *delays;
    char *page; /* the rendered example run, or NULL if no run had an election */
};

static void subscribe_example_observers(void *context, const struct cluster_state *cluster)
{
    struct example *example = context;
    strip_open(example->strip, cluster);
    evidence_open(example->evidence, cluster);
}

/* Renders the report of the run with a needless election into example->page, and saves `delays`,
 * the description of the delays that caused it. */
static void render_example_run(void *context, const char *delays)
{
    struct example *example = context;
    size_t size = 0;
    FILE *out = open_memstream(&example->page, &size);
    must(out);
    example->delays = delays;
    output_page.write(&(struct report){.run = example->run,
                                       .strip = example->strip,
                                       .evidence = example->evidence,
                                       .program = example->report->program,
                                       .settings = example->report->settings,
                                       .flags = "",
                                       .columns = (uint32_t)terminal_columns(),
                                       .colour = example->report->colour,
                                       .only_elections = true},
                      out);
    must(fclose(out) == 0);
}

bool tune_rate_is_within_limit(const struct tune *tune, const struct needless *needless)
{
    return needless->bounds.high <= tune->demands.a_day && !tune->placeholders;
}

static struct judgement judge_rate(const struct tune *tune, const struct needless *needless)
{
    bool passes = !needless->lost && tune_rate_is_within_limit(tune, needless);
    double limit = tune->demands.a_day;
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

/* Prints whether the rate of needless elections is within the limit, and then the example run. */
static void print_election_rate_text(const struct needless *needless, const struct example *example,
                                     FILE *out)
{
    const struct tune *tune = example->report->tune;
    struct doc doc = doc_terminal();
    doc.colour = example->report->colour;
    head_print(&(struct head){.judgement = judge_rate(tune, needless),
                              .ran = scenario_title(tune->scenario)},
               &doc);
    notes_print(tune->scenario, NULL, &doc);
    DOC_SAY(&doc, NEEDLESS_ASSUMPTIONS);
    DOC_SAY(&doc, tune_placeholders(tune), .gap = true);
    DOC_SAY(&doc, tune_few_samples(tune), .gap = true);
    if (example->page)
        DOC_SAY(&doc,
                str("In the run below, these delays caused an election: %s.", example->delays),
                .gap = true);
    doc_write(&doc, out);
    if (example->page)
        fputs(example->page, out);
}

static void print_election_rate_json(const struct needless *needless, const struct example *example,
                                     FILE *out)
{
    const struct tune *tune = example->report->tune;
    cJSON *tree = OBJECT(KEY("schema", "raftsim-needless/1"),
                         KEY("judgement", tree_of_judgement(judge_rate(tune, needless))),
                         KEY("scenario", tune->scenario->given_name),
                         KEY("placeholder_delays", tune->placeholders),
                         KEY("allowed_per_month", tune->demands.a_day * DAYS_A_MONTH),
                         KEY("needless", tree_of_needless(needless)),
                         KEY_OR_NULL(example->page, "example", example->delays));
    notes_add_json(tree, tune->scenario);
    tree_write(tree, out);
}

struct needless tune_report_current_timeouts(const struct tune_report *report, bool json, FILE *out)
{
    struct example example = {run_new(), strip_new(), evidence_new(), .report = report};
    const struct needless_replay replay = {
        example.run,
        {.subscribe = subscribe_example_observers, .context = &example},
        render_example_run};
    struct needless_request request = tune_request(report->tune);
    request.replay = &replay;
    struct needless needless = needless_estimate(&request);
    mark_rate_unknown_if_unprovable(&needless, request.scenario);
    if (!interrupt_signal())
        (json ? print_election_rate_json : print_election_rate_text)(&needless, &example, out);
    free(example.page);
    run_free(example.run);
    strip_free(example.strip);
    evidence_free(example.evidence);
    return needless;
}
