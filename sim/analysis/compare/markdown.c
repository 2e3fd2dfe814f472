/* This file writes a comparison as Markdown for a code review: the verdict, the main values and a
 * seed to investigate. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/analysis/compare/figures.h"
#include "sim/analysis/compare/limit_charts.h"
#include "sim/base/markdown.h"
#include "sim/scenario/edits.h"
#include "sim/show/comment.h"

/* Appends a list item with one compared scenario's label, file and settings. */
static void add_scenario_bullet(const struct compare_report *report, uint32_t side,
                                struct text *text)
{
    const struct variant *variant = &report->variants[side];
    text_add(text, "- **%s**: ", side_name(report, side).text);
    markdown_escape_inline(text, variant->file);
    for (uint32_t i = 0; i < variant->settings.count; i++)
        if (!is_config_file_setting(variant->items[i])) {
            text_add(text, " ");
            markdown_escape_inline(text, variant->items[i]);
        }
    if (variant->scenario.deployed) {
        text_add(text, " with ");
        markdown_escape_inline(text, variant->scenario.deployed);
    }
    text_add(text, "\n");
}

/* Adds one metric's table with its legend, the rates that got worse, and a command to replay the
 * run that changed most. */
static void add_metric_comparison(const struct compare_report *report, const struct comparison *c,
                                  struct doc *doc)
{
    bool fell = c->verdict == rating_of_move(c, false);
    const struct extreme *most = fell && c->fell.seed != UINT64_MAX ? &c->fell : &c->rose;
    struct text words = {0};
    text_add(&words, "%s%s", plain_name(c),
             plain_name(c) == c->runs->metrics[c->metric].name ? "" : ", ms");
    compare_table(c, text_of(&words), doc);
    compare_legend(doc);
    compare_worse_rates(c, doc_paragraph(doc, "", 0));
    if (most->seed != UINT64_MAX) {
        doc_print(doc, "\nThe run that changed most: ");
        text_add(doc_command(doc, "", 0), "%s",
                 compare_seed_command(report, c->sides[1], most->seed));
    }
    text_close(&words);
}

static void add_bold_line(const char *words, struct doc *doc)
{
    doc_print(doc, "\n**");
    markdown_escape_inline(doc_text(doc), words);
    doc_print(doc, "**\n");
}

/* Adds one finding with its table. With `is_headline`, its sentence is omitted because it is
 * already at the top. */
static void add_finding(const struct compare_report *report, const struct compare_finding *finding,
                        bool is_headline, struct doc *doc)
{
    struct text words = {0};
    describe_comparison_finding(report, finding, &words);
    if (!is_headline)
        add_bold_line(text_of(&words), doc);
    text_clear(&words);
    if (finding->kind == FOUND_METRIC &&
        (finding->comparison->verdict != RATING_SAME || compare_has_changed(finding->comparison)))
        add_metric_comparison(report, finding->comparison, doc);
    if (finding->kind == FOUND_HARMS)
        add_harm_comparison_table(report, finding->side, doc);
    if (finding->kind == FOUND_HARMS && add_harm_command(report, finding->side, &words)) {
        doc_print(doc, "\nAn example run: ");
        text_add(doc_command(doc, "", 0), "%s", text_of(&words));
    }
    text_close(&words);
}

static void add_findings(const struct compare_report *report, struct doc *doc)
{
    struct compare_findings findings = findings_in_order(report);
    for (uint32_t i = 0; i < findings.count; i++)
        add_finding(report, &findings.items[i], i == 0, doc);
    free(findings.items);
}

static void add_changes_and_objectives(const struct compare_report *report, struct doc *doc)
{
    const struct variant *a = &report->variants[0], *b = &report->variants[1];
    struct text lines = {0};
    describe_scenario_changes(&a->scenario, &b->scenario, &b->settings, &lines);
    if (!lines.count)
        doc_print(doc, "\nNo setting that raftsim simulates has changed.\n");
    pr_comment_add_list(doc, "Changed from A to B", &lines);
    for (uint32_t i = 0; i < b->objectives.count; i++) {
        const struct objective_answer *answer = &b->objectives.items[i];
        pr_comment_add_objective(answer, find_matching_objective(&a->objectives, answer), &lines);
    }
    pr_comment_add_list(doc, "Objectives under B", &lines);
    text_close(&lines);
}

/* Adds a row unless its title is already in `titles`, because several metrics may report the same
 * rate. */
static void add_row_once(struct result_summary summary, struct text *titles, struct doc *doc)
{
    char line[sizeof summary.title + 2];
    snprintf(line, sizeof line, "\n%s\n", summary.title);
    if (strstr(text_of(titles), line))
        return;
    text_add(titles, "%s", line);
    doc_row(doc, summary.title);
    doc_cell(doc, summary.texts[0].text);
    doc_cell(doc, summary.texts[1].text);
    doc_cell(doc, summary.result);
}

/* Adds a table of both scenarios' values. It lists the result that the opening verdict names, all
 * harms that occurred, and the metrics that changed. */
static void add_summary_table(const struct compare_report *report, struct doc *doc)
{
    static const struct doc_column columns[] = {
        {.title = "result"}, {.title = "A"}, {.title = "B"}, {.title = "change"}, {0}};
    const struct change_verdict *change = &report->variants[1].change;
    struct result_summary lead = summarise_main_result(report);
    struct text titles = {0};
    doc_table(doc, columns);
    if (lead.kind != SUMMARY_OF_OBJECTIVE)
        add_row_once(lead, &titles, doc);
    if (change->harms.acks.rating != RATING_SAME)
        add_row_once(summarise_riskier_ack_runs(&change->harms), &titles, doc);
    for (uint32_t place = 0; place < HARM_ROWS; place++) {
        uint32_t row = harms_row_by_seriousness(&change->harms, place);
        if (change->harms.rows[row].runs[0] || change->harms.rows[row].runs[1])
            add_row_once(summarise_harm(&change->harms, row), &titles, doc);
    }
    add_row_once(summarise_metric_change(change->deciding), &titles, doc);
    for (uint32_t i = 0; i < report->metric_count; i++)
        if (report_comparison(report, 1, i)->verdict != RATING_SAME)
            add_row_once(summarise_metric_change(report_comparison(report, 1, i)), &titles, doc);
    text_close(&titles);
}

/* Adds the warnings that must stay visible outside the collapsed "Details" section: settings that
 * were not tested or not used. */
static void add_warnings(const struct compare_report *report, struct doc *doc)
{
    const struct variant *b = &report->variants[1];
    struct compare_findings findings = findings_in_order(report);
    for (uint32_t i = 1; i < findings.count; i++)
        if (findings.items[i].kind == FOUND_UNEXERCISED)
            describe_comparison_finding(report, &findings.items[i], doc_paragraph(doc, "", 0));
    if (b->scenario.deployed)
        text_add(doc_paragraph(doc, "", 0), "B uses settings from %s.", b->scenario.deployed);
    text_add(doc_paragraph(doc, "", 0), "%s", compare_warnings(report));
    free(findings.items);
}

void print_comparison_markdown(const struct compare_report *report, FILE *out)
{
    const struct runs *runs = report->runs;
    struct doc doc = {.format = DOC_MARKDOWN};
    doc_print(&doc, "## raftsim: ");
    markdown_escape_inline(doc_text(&doc), report->variants[0].scenario.name);
    doc_print(&doc, "\n\n");
    compare_print_judgement(report, &doc);
    compare_notes(report, &doc);
    add_changes_and_objectives(report, &doc);
    add_summary_table(report, &doc);
    add_warnings(report, &doc);
    pr_comment_begin_collapsed(&doc, "Details");
    compare_print_results(report, &doc);
    doc_print(&doc, "\n");
    for (uint32_t side = 0; side < runs->side_count; side++)
        add_scenario_bullet(report, side, doc_text(&doc));
    doc_print(&doc, "\nBoth sides ran %s of %s, with the same random draws.\n",
              short_count(runs->done).text,
              short_counted(runs->last - runs->first + 1, "seed").text);
    add_findings(report, &doc);
    text_add(doc_paragraph(&doc, "", 0), "%s", compare_caveat(report));
    compare_limits(report, &doc);
    pr_comment_end_collapsed(&doc);
    doc_write(&doc, out);
}
