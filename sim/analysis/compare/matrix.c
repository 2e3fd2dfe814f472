#include <string.h>

#include "sim/analysis/compare/report.h"

enum { NUMBER_WIDTH = 5, FIGURES_WIDTH = 26, WORTH_WIDTH = 7 };

#define UNCHANGED "unchanged"

/* The table of one metric. */
struct grid {
    int slow;   /* the row of changes beside the median */
    int bounds; /* columns that the widest interval takes */
    /* Settings have columns. Else they stand on a line before the figures, or in the first cell. */
    bool settled;
};

/* "pre_vote" of "cluster.raft.pre_vote" */
static const char *last_key(const char *path)
{
    const char *point = strrchr(path, '.');
    return point ? point + 1 : path;
}

static size_t axis_width(const struct compare_report *report, uint32_t axis)
{
    size_t width = text_width(last_key(report->axes[axis]));
    width = axis == 0 && width < strlen(UNCHANGED) ? strlen(UNCHANGED) : width;
    for (uint32_t side = 1; side < report->runs->side_count; side++) {
        size_t here = text_width(report->variants[side].values[axis]);
        width = here > width ? here : width;
    }
    return width + 2;
}

/* The slowest quantile that all sides have enough seeds for, else the mean. */
static int slow_row(const struct compare_report *report, uint32_t metric)
{
    for (int row = CHANGE_P99; row > CHANGE_P50; row--) {
        bool all = true;
        for (uint32_t side = 1; side < report->runs->side_count; side++)
            all = all && report_comparison(report, side, metric)->changes[row].bounded;
        if (all)
            return row;
    }
    return CHANGE_MEAN;
}

static struct short_text bounds_of(const struct comparison *c, int row)
{
    const struct change *change = &c->changes[row];
    if (!change->bounded)
        return (struct short_text){""};
    return metric_bounds(c->runs->metrics[c->metric].ref.metric, change->paired);
}

static struct grid table_of(const struct compare_report *report, uint32_t metric, size_t columns)
{
    struct grid table = {.slow = slow_row(report, metric), .bounds = (int)strlen("95 %")};
    size_t width = NUMBER_WIDTH + FIGURES_WIDTH + 2 + 1 + WORTH_WIDTH;
    for (uint32_t side = 1; side < report->runs->side_count; side++) {
        const struct comparison *c = report_comparison(report, side, metric);
        int here = (int)strlen(bounds_of(c, table.slow).text);
        table.bounds = here > table.bounds ? here : table.bounds;
    }
    for (uint32_t axis = 0; axis < report->axis_count; axis++)
        width += axis_width(report, axis);
    table.settled = width + (size_t)table.bounds <= columns;
    return table;
}

static void add_values(const struct compare_report *report, const struct variant *variant,
                       struct text *text)
{
    for (uint32_t axis = 0; axis < report->axis_count; axis++)
        text_add(text, "%s=%s ", last_key(report->axes[axis]), variant->values[axis]);
}

static void print_side(const struct compare_report *report, const struct comparison *c,
                       const struct grid *table, struct doc *doc)
{
    const struct variant *variant = &report->variants[c->sides[1]];
    struct short_text name = side_name(report, c->sides[1]);
    if (table->settled) {
        doc_row(doc, name.text);
        for (uint32_t axis = 0; axis < report->axis_count; axis++)
            doc_cell(doc, variant->values[axis]);
    } else if (doc->format == DOC_HTML) {
        struct text *words = doc_row(doc, name.text);
        text_add(words, ": ");
        add_values(report, variant, words);
    } else {
        doc_print(doc, "%3s", name.text);
        add_values(report, variant, doc_paragraph(doc, "", NUMBER_WIDTH));
        doc_row(doc, "");
    }
    doc_cell(doc, compare_number(c, c->changes[CHANGE_P50].b).text);
    doc_cell(doc, compare_number(c, c->changes[table->slow].b).text);
    doc_cell(doc, compare_number(c, c->changes[table->slow].gap).text);
    if (c->changes[table->slow].bounded)
        metric_interval(c->runs->metrics[c->metric].ref.metric, c->changes[table->slow].paired,
                        doc);
    else if (doc->format != DOC_HTML)
        doc_cell(doc, "");
    enum worth worth = variant->change.worth;
    if (c->rates[RATE_BROKEN].sides[1].hits)
        worth = WORTH_UNSAFE;
    bool seems_fine = worth != WORTH_UNSAFE && change_gate(&variant->change) == VERDICT_PASS;
    doc_cell(doc, variant->change.veto.count && seems_fine ? "vetoed" : worth_name(worth));
}

static void print_head(const struct compare_report *report, uint32_t metric,
                       const struct grid *table, struct doc *doc)
{
    const struct comparison *first = report_comparison(report, 1, metric);
    const struct change *slow = &first->changes[table->slow];
    uint32_t axes = table->settled ? report->axis_count : 0;
    struct doc_column columns[DOC_COLUMNS_MAX] = {{"", .at = 3, .right = true}},
                      *next = columns + 1;
    int at = NUMBER_WIDTH;
    char gap[32];
    snprintf(gap, sizeof gap, "%s - A", slow->name);
    for (uint32_t axis = 0; axis < axes; at += (int)axis_width(report, axis++))
        *next++ = (struct doc_column){last_key(report->axes[axis]), .at = at};
    *next++ = (struct doc_column){"p50", .at = at + 8, .right = true};
    *next++ = (struct doc_column){slow->name, .at = at + 16, .right = true};
    *next++ = (struct doc_column){gap, .at = at + FIGURES_WIDTH, .right = true};
    if (doc->format != DOC_HTML)
        *next++ = (struct doc_column){"95 %", .at = at + FIGURES_WIDTH + 2};
    *next = (struct doc_column){"verdict", .at = at + FIGURES_WIDTH + 3 + table->bounds};
    text_add(doc_table(doc, columns), "%s", first->runs->metrics[first->metric].name);
    doc_row(doc, "A");
    for (uint32_t axis = 0; axis < axes; axis++)
        doc_cell(doc, axis ? "" : UNCHANGED);
    doc_cell(doc, compare_number(first, first->changes[CHANGE_P50].a).text);
    doc_cell(doc, compare_number(first, slow->a).text);
}

static void print_rates_of(const struct compare_report *report, struct doc *doc)
{
    for (uint32_t side = 1; side < report->runs->side_count; side++) {
        const struct comparison *c = report_comparison(report, side, 0);
        for (int i = RATE_RISING; i < RATES; i++) {
            const struct rate *rate = &c->rates[i];
            if (rate->sides[1].hits > 0)
                text_add(doc_paragraph(doc, "", 2), "%s: %s in %s of %s (A: %s)",
                         side_name(report, side).text, rate_title(rate->name),
                         short_count(rate->sides[1].hits).text,
                         short_counted(rate->sides[1].count, "run").text,
                         short_count(rate->sides[0].hits).text);
        }
    }
}

void compare_matrix(const struct compare_report *report, struct doc *doc)
{
    for (uint32_t metric = 0; metric < report->metric_count; metric++) {
        struct grid table = table_of(report, metric, doc->columns);
        print_head(report, metric, &table, doc);
        for (uint32_t side = 1; side < report->runs->side_count; side++)
            print_side(report, report_comparison(report, side, metric), &table, doc);
    }
    print_rates_of(report, doc);
}
