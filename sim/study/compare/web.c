/* This file writes the comparison as a web page, with the same tables as in the terminal. */
#include "sim/show/gnuplot/web.h"

#include "sim/study/compare/figures.h"
#include "sim/study/compare/limit_charts.h"

/* Adds the row of summary boxes: convergence, term churn and failover. */
static void add_tiles(const struct compare_report *report, struct doc *doc)
{
    doc_print(doc, "<div class=\"tiles\">\n");
    for (enum result_kind kind = 0; kind < RESULT_KINDS; kind++) {
        const struct results *a = &report->runs->sides[0].sweep.results,
                             *b = &report->runs->sides[1].sweep.results;
        web_tile(doc, &(struct web_tile){
                          result_name(kind),
                          {{results_main_value(a, kind), str("A: %s", results_caption(a, kind))},
                           {results_main_value(b, kind), str("B: %s", results_caption(b, kind))}},
                          ""});
    }
    doc_print(doc, "</div>\n");
}

static void add_headline_bar_chart(const struct result_summary *lead, const char *folder,
                                   const char *name, struct doc *doc)
{
    web_figure(doc, &(struct web_figure){folder, str("%s" BARS_SUFFIX, name), lead->title,
                                         "The result that the verdict names first."});
}

static void add_distribution_charts(const struct compare_report *report, const char *folder,
                                    const char *name, struct doc *doc)
{
    const char *metric = chart_metric_name(comparison_to_chart(report));
    web_figure(
        doc, &(struct web_figure){folder, str("%s" CURVES_SUFFIX, name), metric,
                                  "All samples of this metric. A side without any has no curve."});
    web_figure(doc, &(struct web_figure){
                        folder, name, metric,
                        "The tail of the distribution, on a logarithmic axis. Bands are 95 % "
                        "intervals. A curve stops where there are too few runs for an interval."});
}

bool draw_comparison_objectives(const struct compare_report *report, const char *folder,
                                const char *name, struct doc *page, struct error *error)
{
    struct charted_configurations settings = {.count = report->side_count};
    if (!report->axis_count)
        settings.first = summarise_main_result(report).objective;
    for (uint32_t side = 0; side < report->side_count; side++) {
        settings.names[side] = side_name(report, side);
        settings.answers[side] = &report->variants[side].objectives;
        const struct objective_answer *missed =
            objectives_find(settings.answers[side], OBJECTIVE_MISSED);
        if (report->axis_count && missed)
            settings.first = (uint32_t)(missed - settings.answers[side]->items);
    }
    return draw_objective_charts(&settings, folder, name, page, error);
}

/* Writes the comparison's index.html into `folder`, and draws the objectives' charts for it.
 * Returns false if either fails. */
static bool write_index_html(const struct compare_report *report, const char *folder,
                             const char *name, struct error *error)
{
    const struct scenario *scenario = &report->variants[0].scenario;
    struct doc doc = {.format = DOC_HTML};
    compare_print_head(report, &doc);
    compare_notes(report, &doc);
    add_tiles(report, &doc);
    struct result_summary lead = summarise_for_first_chart(report);
    doc_print(&doc, "<div class=\"figures\">\n");
    if (lead.kind == SUMMARY_OF_AMOUNT)
        add_headline_bar_chart(&lead, folder, name, &doc);
    if (lead.kind != SUMMARY_OF_OBJECTIVE)
        add_distribution_charts(report, folder, name, &doc);
    bool drawn = draw_comparison_objectives(report, folder, name, &doc, error);
    if (lead.kind == SUMMARY_OF_OBJECTIVE)
        add_distribution_charts(report, folder, name, &doc);
    doc_print(&doc, "</div>\n");
    DOC_SECTION(&doc, "Convergence, term churn and failover", .anchor = "results");
    compare_print_results(report, &doc);
    DOC_SECTION(&doc, "What changed", .anchor = "changes");
    compare_details(report, &doc);
    DOC_SECTION(&doc, "What was compared", .anchor = "sides");
    compare_settings(report, &doc);
    compare_limits(report, &doc);
    const struct web_page page = {.path = str("%s/index.html", folder),
                                  .kind = "compare",
                                  .name = scenario->name,
                                  .description = JOIN("; ", scenario_legend_label(report, 0),
                                                      scenario_legend_label(report, 1))};
    return web_write(&page, &doc, error) && drawn;
}

/* Registers the names of all files that a comparison may write into the output folder. */
void compare_declare_files(struct out_folder *folder, const char *name)
{
    out_folder_declare(folder, "index.html");
    declare_objective_chart_files(folder, name);
    draw_file_names(&folder->declared, name);
    draw_file_names(&folder->declared, str("%s" CURVES_SUFFIX, name));
    draw_file_names(&folder->declared, str("%s" BARS_SUFFIX, name));
}

enum drawn write_comparison_html(const void *report, const char *folder, const char *name,
                                 struct error *error)
{
    enum drawn drawn = draw_comparison_charts(report, folder, name, error);
    return write_index_html(report, folder, name, error) ? drawn : DRAWN_FAILED;
}
