/* What a reviewer needs beside a change: the verdict, the figures, and the seed to look at. */
#include <inttypes.h>

#include "sim/analysis/compare/report.h"
#include "sim/base/markdown.h"

static void add_side(const struct compare_report *report, uint32_t side, struct text *text)
{
    const struct variant *variant = &report->variants[side];
    text_add(text, "- **%s**: ", side_name(report, side).text);
    markdown_cell(text, variant->file);
    for (uint32_t i = 0; i < variant->settings.count; i++)
        if (!names_deployed(variant->items[i])) {
            text_add(text, " ");
            markdown_cell(text, variant->items[i]);
        }
    if (variant->scenario.deployed) {
        text_add(text, " with ");
        markdown_cell(text, variant->scenario.deployed);
    }
    text_add(text, "\n");
}

static void add_comparison(const struct compare_report *report, const struct comparison *c,
                           struct doc *doc)
{
    const struct extreme *most = c->verdict == WORTH_BETTER ? &c->fell : &c->rose;
    struct text words = {0};
    if (report->axis_count && c->metric == report->comparisons[0].metric)
        doc_print(doc, "\n### B is setting %s\n", side_name(report, c->sides[1]).text);
    compare_sentence(c, &words);
    doc_print(doc, "\n**");
    markdown_cell(doc_text(doc), text_of(&words));
    doc_print(doc, "**\n");
    text_clear(&words);
    text_add(&words, "%s%s", plain_name(c),
             plain_name(c) == c->runs->metrics[c->metric].name ? "" : ", ms");
    compare_table(c, text_of(&words), doc);
    if (most->seed != UINT64_MAX) {
        doc_print(doc, "\nThe run that changed most: ");
        add_seed_command(report, c->sides[1], most->seed, doc_command(doc, "", 0));
    }
    text_close(&words);
}

void compare_markdown(const struct compare_report *report, FILE *out)
{
    const struct runs *runs = report->runs;
    struct doc doc = {.format = DOC_MARKDOWN};
    doc_print(&doc, "## raftsim: %s", compare_is_unsafe(runs) ? "SAFETY BROKEN in " : "");
    markdown_cell(doc_text(&doc), report->variants[0].scenario.name);
    doc_print(&doc, "\n");
    compare_failures(report, &doc);
    doc_print(&doc, "\n");
    for (uint32_t side = 0; side < runs->side_count; side++)
        add_side(report, side, doc_text(&doc));
    doc_print(&doc, "\n%s of %s seeds, each with the same faults, timeouts and delays.\n",
              short_count(runs->done).text, short_count(runs->last - runs->first + 1).text);
    for (uint32_t i = 0; i < (runs->side_count - 1) * report->metric_count; i++)
        add_comparison(report, &report->comparisons[i], &doc);
    compare_caveat(report, doc_paragraph(&doc, "", 0));
    untested_text(&report->variants[0].scenario, doc_paragraph(&doc, "", 0));
    doc_write(&doc, out);
}
