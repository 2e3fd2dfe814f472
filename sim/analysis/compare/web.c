/* This file writes the comparison as a web page, with the same tables as in the terminal. */
#include "sim/show/gnuplot/web.h"

#include <stdlib.h>
#include <string.h>

#include "sim/analysis/compare/figures.h"
#include "sim/analysis/compare/limit_charts.h"

/* Adds the top of the page: the verdict, the objectives, notes, and any failed runs. */
static void add_verdict(const struct compare_report *report, struct doc *doc)
{
    compare_print_judgement(report, doc);
    compare_objectives(report, doc);
    compare_notes(report, doc);
}

/* Adds a summary box with both scenarios' values of the result that the verdict names first. */
static void add_headline_tile(struct result_summary lead, struct doc *doc)
{
    struct text note = {0};
    text_add(&note, "Result for B: %s.", lead.result);
    result_summary_capitalise_title(&lead);
    web_tile(doc, &(struct web_tile){lead.title,
                                     {{lead.texts[0].text, "A"}, {lead.texts[1].text, "B"}},
                                     text_of(&note)});
    text_close(&note);
}

/* Adds the row of summary boxes: the verdict's main result, convergence, term churn and
 * failover. */
static void add_tiles(const struct compare_report *report, struct doc *doc)
{
    doc_print(doc, "<div class=\"tiles\">\n");
    add_headline_tile(summarise_main_result(report), doc);
    for (enum result_kind kind = 0; kind < RESULT_KINDS; kind++) {
        struct short_text values[2], names[2];
        struct text note = {0}, captions[2] = {{0}, {0}};
        struct web_tile tile = {.title = result_name(kind)};
        for (uint32_t i = 0; i < 2; i++) {
            const struct results *results = &report->runs->sides[i].results;
            values[i] = results_main_value(results, kind);
            names[i] = side_name(report, i);
            tile.numbers[i] = (struct web_number){values[i].text, names[i].text};
            text_add(&captions[i], "%s", results_caption(results, kind));
        }
        if (strcmp(text_of(&captions[0]), text_of(&captions[1])) == 0)
            text_add(&note, "A and B: %s.", text_of(&captions[0]));
        else
            text_add(&note, "A: %s. B: %s.", text_of(&captions[0]), text_of(&captions[1]));
        text_close(&captions[0]);
        text_close(&captions[1]);
        tile.note = text_of(&note);
        web_tile(doc, &tile);
        text_close(&note);
    }
    doc_print(doc, "</div>\n");
}

static void add_headline_bar_chart(const struct result_summary *lead, const char *folder,
                                   const char *name, struct doc *doc)
{
    struct text bars = {0};
    text_add(&bars, "%s" BARS_SUFFIX, name);
    doc_print(doc, "<div class=\"figures\">\n");
    web_figure(doc, &(struct web_figure){folder, text_of(&bars), lead->title,
                                         "The result that the verdict names first."});
    doc_print(doc, "</div>\n");
    text_close(&bars);
}

static void add_distribution_charts(const struct compare_report *report, const char *folder,
                                    const char *name, struct doc *doc)
{
    const char *metric = chart_metric_name(comparison_to_chart(report));
    struct text curves = {0};
    text_add(&curves, "%s" CURVES_SUFFIX, name);
    doc_print(doc, "<div class=\"figures\">\n");
    web_figure(doc, &(struct web_figure){folder, text_of(&curves), metric,
                                         "The full distribution under A and B."});
    web_figure(doc, &(struct web_figure){
                        folder, name, metric,
                        "The tail of the distribution, on a logarithmic axis. Bands are 95 % "
                        "intervals. A curve stops where there are too few runs for an interval."});
    doc_print(doc, "</div>\n");
    text_close(&curves);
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
    struct text path = {0}, sides = {0};
    add_verdict(report, &doc);
    add_tiles(report, &doc);
    struct result_summary lead = summarise_main_result(report);
    if (lead.kind == SUMMARY_OF_AMOUNT)
        add_headline_bar_chart(&lead, folder, name, &doc);
    if (lead.kind != SUMMARY_OF_OBJECTIVE)
        add_distribution_charts(report, folder, name, &doc);
    bool drawn = draw_comparison_objectives(report, folder, name, &doc, error);
    if (lead.kind == SUMMARY_OF_OBJECTIVE)
        add_distribution_charts(report, folder, name, &doc);
    web_section(&doc, "results", "Convergence, term churn and failover");
    compare_print_results(report, &doc);
    web_section(&doc, "changes", "What changed");
    compare_details(report, &doc);
    web_section(&doc, "sides", "What was compared");
    compare_settings(report, &doc);
    compare_limits(report, &doc);
    for (uint32_t side = 0; side < 2; side++) {
        add_scenario_legend_label(report, side, &sides);
        text_add(&sides, "%s", side ? "" : "; ");
    }
    text_add(&path, "%s/index.html", folder);
    bool ok = web_write(&(struct web_page){.path = text_of(&path),
                                           .kind = "compare",
                                           .name = scenario->name,
                                           .description = text_of(&sides)},
                        &doc, error);
    text_close(&path);
    text_close(&sides);
    return ok && drawn;
}

/* Registers the names of all files that a comparison may write into the output folder. */
void compare_declare_files(struct out_folder *folder, const char *name)
{
    out_folder_declare(folder, "index.html");
    declare_objective_chart_files(folder, name);
    draw_file_names(&folder->declared, "%s", name);
    draw_file_names(&folder->declared, "%s" CURVES_SUFFIX, name);
    draw_file_names(&folder->declared, "%s" BARS_SUFFIX, name);
}

enum drawn write_comparison_html(const void *report, const char *folder, const char *name,
                                 struct error *error)
{
    enum drawn drawn = draw_comparison_charts(report, folder, name, error);
    return write_index_html(report, folder, name, error) ? drawn : DRAWN_FAILED;
}
