#include <string.h>

#include "sim/analysis/compare/report.h"
#include "sim/base/terminal.h"

enum { NUMBER_WIDTH = 5, FIGURES_WIDTH = 26, WORTH_WIDTH = 6 };

/* The table of one metric. */
struct grid {
    int slow;     /* the row of changes beside the median */
    int bounds;   /* columns that the widest interval takes */
    bool settled; /* settings stand beside the figures, else on a line of their own before them */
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
            all = all && report->comparisons[(side - 1) * report->metric_count + metric]
                             .changes[row]
                             .bounded;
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

static struct grid table_of(const struct compare_report *report, uint32_t metric)
{
    struct grid table = {.slow = slow_row(report, metric), .bounds = (int)strlen("95 %")};
    size_t width = NUMBER_WIDTH + FIGURES_WIDTH + 2 + 1 + WORTH_WIDTH;
    for (uint32_t side = 1; side < report->runs->side_count; side++) {
        const struct comparison *c =
            &report->comparisons[(side - 1) * report->metric_count + metric];
        int here = (int)strlen(bounds_of(c, table.slow).text);
        table.bounds = here > table.bounds ? here : table.bounds;
    }
    for (uint32_t axis = 0; axis < report->axis_count; axis++)
        width += axis_width(report, axis);
    table.settled = width + (size_t)table.bounds <= terminal_columns();
    return table;
}

static void add_axes(struct text *text, const struct compare_report *report,
                     const struct grid *table, uint32_t side)
{
    const struct variant *variant = &report->variants[side];
    struct text words = {0};
    size_t column = NUMBER_WIDTH;
    if (table->settled) {
        for (uint32_t axis = 0; axis < report->axis_count; axis++) {
            text_add(text, "%s", variant->values[axis]);
            text_column(text, column += axis_width(report, axis), 1);
        }
        return;
    }
    for (uint32_t axis = 0; axis < report->axis_count; axis++)
        text_add(&words, "%s=%s ", last_key(report->axes[axis]), variant->values[axis]);
    text_wrap(text, column, terminal_columns(), text_of(&words));
    text_column(text, column, 0);
    text_close(&words);
}

static void add_value(struct text *text, const struct metric *metric, struct value value, int width)
{
    text_add(text, "%*s", width, value.known ? metric_number(metric, value.number).text : "-");
}

static void add_figures(struct text *text, const struct comparison *c, const struct grid *table)
{
    const struct metric *metric = c->runs->metrics[c->metric].ref.metric;
    const struct change *change = &c->changes[table->slow];
    add_value(text, metric, c->changes[CHANGE_P50].b, 8);
    add_value(text, metric, change->b, 8);
    add_value(text, metric, change->gap, 10);
    text_add(text, "  %-*s %s", table->bounds, bounds_of(c, table->slow).text,
             worth_name(c->verdict));
}

static void print_head(const struct compare_report *report, uint32_t metric,
                       const struct grid *table, FILE *out)
{
    const struct comparison *first = &report->comparisons[metric];
    const struct metric *of = first->runs->metrics[first->metric].ref.metric;
    const struct change *slow = &first->changes[table->slow];
    struct text text = {0};
    size_t column = NUMBER_WIDTH;
    fprintf(out, "\n%s\n", first->runs->metrics[first->metric].name);
    for (uint32_t axis = 0; table->settled && axis < report->axis_count; axis++) {
        text_column(&text, column, 0);
        text_add(&text, "%s", last_key(report->axes[axis]));
        column += axis_width(report, axis);
    }
    text_column(&text, column, 0);
    text_add(&text, "%8s%8s%6s - A  %-*s %s\n", "p50", slow->name, slow->name, table->bounds,
             "95 %", "in all");
    text_add(&text, "  A  ");
    if (table->settled)
        text_add(&text, "%-*s", (int)(column - NUMBER_WIDTH), "as it is");
    add_value(&text, of, first->changes[CHANGE_P50].a, 8);
    add_value(&text, of, slow->a, 8);
    fprintf(out, "%s\n", text_of(&text));
    text_close(&text);
}

static void print_rates_of(const struct compare_report *report, FILE *out)
{
    for (uint32_t side = 1; side < report->runs->side_count; side++) {
        const struct comparison *c = &report->comparisons[(side - 1) * report->metric_count];
        for (int i = RATE_DISRUPTED; i < RATES; i++) {
            const struct rate *rate = &c->rates[i];
            if (rate->hits[1] > 0)
                fprintf(out, "  %s: %s in %s of %s runs (A: %s)\n", side_name(report, side).text,
                        rate->name, short_count(rate->hits[1]).text,
                        short_count(rate->count[1]).text, short_count(rate->hits[0]).text);
        }
    }
}

void compare_matrix(const struct compare_report *report, FILE *out)
{
    for (uint32_t metric = 0; metric < report->metric_count; metric++) {
        struct grid table = table_of(report, metric);
        print_head(report, metric, &table, out);
        for (uint32_t side = 1; side < report->runs->side_count; side++) {
            struct text text = {0};
            text_add(&text, "%3s  ", side_name(report, side).text);
            add_axes(&text, report, &table, side);
            add_figures(&text, &report->comparisons[(side - 1) * report->metric_count + metric],
                        &table);
            fprintf(out, "%s\n", text_of(&text));
            text_close(&text);
        }
    }
    print_rates_of(report, out);
}
