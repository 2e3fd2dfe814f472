/* Writes the page of a suite, with its charts and the pictures of its runs. */
#include <inttypes.h>

#include "sim/base/html.h"
#include "sim/explain/page/picture/run.h"
#include "sim/show/fault_words.h"
#include "sim/show/gnuplot/terms.h"
#include "sim/show/gnuplot/web.h"
#include "sim/show/setup.h"
#include "sim/study/compare/cards.h"
#include "sim/study/compare/figures.h"
#include "sim/study/suite/faults.h"
#include "sim/study/suite/report.h"

#define CHART_NAME "baseline-%u"
#define TIMELINE_NAME "worst-run"

/* More charts would bury the table of results. */
enum { CHARTS_MAX = 4 };
/* Draw at most this many failing runs. Each picture takes about 100 kB, and 50 are enough to
 * show the cause. */
enum { PICTURES_MAX = 50 };

/* ---- the run to show ---- */

/* Returns false if the case has no run to draw, or if repeating one would crash this process. */
static bool can_draw(const struct suite_case *one)
{
    return !one->swarm && one->kind > SUITE_FAULT && one->kind <= SUITE_PASSED;
}

/* Returns true if a single run shows the case's failure or unexpected harm. */
static bool has_bad_run(const struct suite_case *one)
{
    return can_draw(one) &&
           (one->unexpected || (one->failure_count && one->failures->seed != UINT64_MAX));
}

static uint64_t seed_to_show(const struct suite_case *one)
{
    uint32_t harms = one->unexpected ? one->unexpected : one->harms;
    if (one->failure_count && one->failures->seed != UINT64_MAX)
        return one->failures->seed;
    return harms ? one->harm[harms_most_serious(harms, one->outweighed)].seed : one->worst_seed;
}

/* ---- charts ---- */

/* Draws a run of the case that decided the verdict, or of the only case if that passed. */
static void draw_timeline(const struct suite *suite, struct site *site)
{
    bool only_passed = suite->count == 1 && suite->cases->kind == SUITE_PASSED;
    const struct suite_case *one = only_passed ? suite->cases : suite_deciding_case(suite);
    if (one && (only_passed ? can_draw(one) : has_bad_run(one)))
        site_add_timeline(site, TIMELINE_NAME, &one->scenario, seed_to_show(one), "");
}

/* Charts a failed baseline check as `compare` would. `count` is the number of charts so far. */
static void draw_change(const struct suite_case *one, struct site *site, uint32_t *count)
{
    const struct baseline_check *check = &one->baseline;
    const struct comparison *deciding = check->change.deciding;
    if (!one->is_compared || check->verdict == VERDICT_PASS || !deciding ||
        check->change.rating == RATING_SAME)
        return;
    const char *const names[] = {baseline_side_name(check, check->before).label, "now"};
    const struct result_summary summary =
        summarise_change(&check->change, check->change.harms.verdict == RATING_WORSE, deciding);
    const char *const titles[] = {summary.title, chart_metric_name(deciding)};
    struct diagram charts[2] = {0};
    for (size_t i = 0; i < countof(charts); i++) {
        text_add(&charts[i].title, "%s: %s", suite_name(one), titles[i]);
        text_add(&charts[i].note, "seeds %" PRIu64 "..%" PRIu64, deciding->runs->first,
                 deciding->runs->last);
    }
    chart_both_amounts(&summary, names, &charts[0]);
    if (summary.kind == SUMMARY_OF_TIMES || deciding->verdict == RATING_WORSE)
        chart_both_curves(deciding, names, names, &charts[1]);
    charts[1].x.label = titles[1];
    for (size_t i = 0; i < countof(charts); i++) {
        if (charts[i].count && *count < CHARTS_MAX)
            site_add_chart(site, &charts[i], str(CHART_NAME, ++*count),
                           "The same seeds before and after the change.");
        diagram_close(&charts[i]);
    }
}

/* Without a sweep, the results are of one seed, and could contradict a baseline's verdict. */
static void add_tiles(const struct suite *suite, struct doc *page)
{
    const struct suite_case *one = suite->cases;
    if (!one->over || !one->results.runs || (!one->seeds && one->has_baseline))
        return;
    const struct subject subject =
        subject_of_page(suite_case_judgement(suite, one).subject, &one->results, &one->scenario);
    add_result_cards(&subject, NULL, &(struct card_side){&one->results, &one->objectives, NULL}, 1,
                     page);
}

/* Many cases open with their table. A single one opens with what its verdict is about. */
static void add_figures(const struct suite *suite, struct site *site)
{
    uint32_t count = 0;
    struct doc *page = &site->page;
    const struct suite_case *only = suite->count == 1 ? suite->cases : NULL;
    bool baseline_decided =
        only && only->failure_count && only->failures->source == SUITE_OF_BASELINE;
    if (only)
        add_tiles(suite, page);
    doc_print(page, "<div class=\"figures\">\n");
    if (only && !baseline_decided)
        draw_timeline(suite, site);
    for (uint32_t i = 0; i < suite->count; i++)
        draw_change(suite->sorted[i], site, &count);
    if (baseline_decided)
        draw_timeline(suite, site);
    doc_print(page, "</div>\n");
    DOC_SAY(page, IF(site->drawn > DRAWN_NO_PNG, "The charts are missing: they need gnuplot."));
}

/* ---- the page ---- */

/* File names begin with the table row's number, because scenario names need not be unique. */
static const char *add_run(const struct suite *suite, size_t row, const char *remark,
                           struct site *site)
{
    const struct scenario *scenario = &suite->sorted[row]->scenario;
    const char *link = site_add_run(
        site,
        (struct picture_plan){scenario, seed_to_show(suite->sorted[row]), suite->program,
                              suite->settings, .name = str("%zu-%s", row + 1, scenario->given_name),
                              .origin = {.title = "Tested scenarios", .remark = remark}});
    return link ? link : "";
}

/* Draws the worst run of each scenario that failed or had a harm, and links it from the table.
 * Returns true if there is such a link. */
static bool write_pictures(const struct overview *overview, struct site *site)
{
    bool has_links = false;
    for (size_t i = 0, count = 0; i < overview->noted && count < PICTURES_MAX; i++) {
        if (!has_bad_run(overview->suite->sorted[i]))
            continue;
        text_add(&overview->table.rows[i].link, "%s",
                 add_run(overview->suite, i, "This run is the scenario's worst.", site));
        has_links |= overview->table.rows[i].link.count > 0;
        count++;
    }
    return has_links;
}

/* Says what each scenario simulates. The first rows also link a run if their verdict does not. */
static void add_what_was_tested(const struct overview *overview, struct site *site, struct doc *doc)
{
    enum { EXAMPLES_MAX = 12 };
    const struct suite *suite = overview->suite;
    struct grid grid = {
        .columns = {
            {.title = "scenario"}, {.title = "system"}, {.title = "faults"}, {.title = "play"}}};
    for (size_t i = 0; i < suite->count; i++) {
        const struct suite_case *one = suite->sorted[i];
        if (one->refusal || one->swarm)
            continue;
        const char *address = text_of(&overview->table.rows[i].link);
        if (can_draw(one) && one->results.runs && !*address && i < EXAMPLES_MAX)
            address = add_run(suite, i, "This is one of the scenario's runs.", site);
        GRID_ROW(&grid, suite_name(one))->below = one->scenario.description;
        GRID_CELL(&grid, describe_system_and_size(&one->scenario));
        GRID_CELL(&grid, planned_faults_text(&one->scenario));
        GRID_CELL(&grid, IF(*address, "seed %" PRIu64, seed_to_show(one)), .link = address);
    }
    if (grid.count)
        DOC_SECTION(doc, "What was tested", .anchor = "tested");
    doc_print(doc, "<div class=\"tested\">\n");
    doc_grid(doc, &grid);
    doc_print(doc, "</div>\n");
}

/* Adds the page's "Details" section, with a collapsible entry for each scenario that failed or
 * passed with a warning. */
static void add_failure_details(const struct overview *overview, struct doc *doc)
{
    if (overview->noted)
        DOC_SECTION(doc, "Details", .anchor = "details");
    for (size_t i = 0; i < overview->noted; i++) {
        const struct suite_case *one = overview->suite->sorted[i];
        doc_print(doc, "<details>");
        html_element(doc_text(doc), "summary", suite_case_line(overview->suite, one));
        doc_print(doc, "<pre>");
        html_lines(doc_text(doc), suite_detail(overview->suite, one));
        doc_print(doc, "</pre></details>\n");
    }
}

void overview_write(const void *of, struct site *site)
{
    const struct overview *overview = of;
    struct doc *doc = &site->page;
    const struct suite *suite = overview->suite;
    bool has_links = write_pictures(overview, site);
    const struct head head = suite_head(suite, overview->judgement, doc->format);
    head_print(&head, doc);
    add_figures(suite, site);
    DOC_SAY(doc, overview_caveats(suite));
    if (suite_count(suite, SUITE_PASSED) == suite->count) /* it is about those that passed */
        suite_default_limits(suite, doc);
    suite_print_notes(suite, doc);
    if (has_links)
        DOC_SAY(doc, "Click an underlined verdict to see a picture of the scenario's worst run.");
    overview_print_table(overview, suite->count, doc);
    web_table_links(doc);
    if (suite->count > 1) {
        add_what_was_tested(overview, site, doc);
        draw_timeline(suite, site);
        suite_objectives_table(suite, doc);
    }
    suite_faults_print_tables(suite, doc);
    add_failure_details(overview, doc);
    web_terms(TERMS_RESULTS, suite->count == 1 ? &suite->cases->scenario : NULL, doc);
    site_add_index(site, "test",
                   suite->count == 1 ? suite_plain_name(&suite->cases[0])
                                     : str("Test of %s", str_counted(suite->count, "scenario")),
                   "raftsim " RAFTSIM_VERSION);
    site_add_results(site, table_write_csv, &overview->table, overview_to_json(overview));
}

void overview_declare_files(struct out_folder *folder)
{
    out_folder_declare(folder, "index.html");
    out_folder_declare(folder, "runs/[0-9]*-*-seed[0-9]*.html");
    draw_file_names(&folder->declared, TIMELINE_NAME);
    for (uint32_t i = 1; i <= CHARTS_MAX; i++)
        draw_file_names(&folder->declared, str(CHART_NAME, i));
    web_declare_table(folder);
}
