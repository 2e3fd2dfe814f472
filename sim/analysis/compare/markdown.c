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

static void add_value(const struct metric *metric, struct value value, struct text *text)
{
    text_add(text, " | %s", value.known ? metric_number(metric, value.number).text : "-");
}

static void add_change(const struct comparison *c, const struct change *change, struct text *text)
{
    const struct metric *metric = c->runs->metrics[c->metric].ref.metric;
    if (!change->a.known && !change->b.known)
        return;
    text_add(text, "| %s", change->name);
    add_value(metric, change->a, text);
    add_value(metric, change->b, text);
    text_add(text, " | %s | %s |\n",
             change->bounded ? metric_bounds(metric, change->paired).text : "too few",
             change->sure == WORTH_SAME ? "" : worth_name(change->sure));
}

static void add_comparison(const struct compare_report *report, const struct comparison *c,
                           struct text *text)
{
    const struct extreme *most = c->verdict == WORTH_BETTER ? &c->fell : &c->rose;
    struct text words = {0};
    compare_sentence(c, &words);
    text_add(text, "\n**");
    markdown_cell(text, text_of(&words));
    text_add(text, "**\n\n| %s%s | A | B | change, 95 %% | at 99 %% |\n|---|---|---|---|---|\n",
             plain_name(c), plain_name(c) == c->runs->metrics[c->metric].name ? "" : ", ms");
    for (int row = 0; row < CHANGE_SEED; row++)
        if (row != CHANGE_P999 || c->changes[row].bounded)
            add_change(c, &c->changes[row], text);
    if (most->seed != UINT64_MAX) {
        text_clear(&words);
        add_seed_command(report, c->sides[1], most->seed, &words);
        text_add(text, "\nThe run that changed most: <code>");
        markdown_cell(text, text_of(&words));
        text_add(text, "</code>\n");
    }
    text_close(&words);
}

void compare_markdown(const struct compare_report *report, FILE *out)
{
    const struct runs *runs = report->runs;
    struct text text = {0};
    text_add(&text, "## raftsim: ");
    markdown_cell(&text, report->variants[0].scenario.name);
    text_add(&text, "\n\n");
    for (uint32_t side = 0; side < runs->side_count; side++)
        add_side(report, side, &text);
    text_add(&text, "\n%s of %s seeds, each with the same faults, timeouts and delays.\n",
             short_count(runs->done).text, short_count(runs->last - runs->first + 1).text);
    for (uint32_t i = 0; i < (runs->side_count - 1) * report->metric_count; i++)
        add_comparison(report, &report->comparisons[i], &text);
    text_add(&text, "\n");
    untested_text(&report->variants[0].scenario, &text);
    text_add(&text, "\n");
    fputs(text_of(&text), out);
    text_close(&text);
}
