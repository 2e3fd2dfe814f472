/* Generates a tooltip for each point of a diagram's curves. reports/pages/report/page.js shows the
 * one nearest the pointer. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/html.h"
#include "sim/show/gnuplot/diagram.h"

/* The minimum distance between tooltip points of a dense curve, as a share of the plot area. */
#define LEAST_DISTANCE .012

/* Appends the value as a time, a percentage or a plain number, or "unknown" if it is infinite. On
 * an axis of tail percentiles, the value counts nines, so 2 is shown as 99. */
static void format_axis_value(const struct axis *axis, double value, struct text *text)
{
    if (isinf(value))
        text_add(text, "unknown");
    else if (axis->time)
        text_add(text, "%s", short_span_ms(value).text);
    else
        text_add(
            text, "%s%s",
            short_number(axis->tail ? 100 - 100 * pow(10, -value) : value, value < 1 ? 4 : 2).text,
            strstr(axis->label, "(%") ? " %" : "");
}

/* Adds one tooltip, such as "p50: 1.23 s (1.2 s to 1.25 s) at 5 %". `row` is x, y, low, high. */
static void add_point_tooltip(const struct diagram *diagram, const struct series *series,
                              const double *row, struct text *text)
{
    bool across = diagram->y.lanes;
    const struct axis *axis = across ? &diagram->x : &diagram->y;
    if (series->name)
        text_add(text, "%s: ", series->name);
    text_add(text, "%s", series->kind == SERIES_FLOORS ? "at least " : "");
    format_axis_value(axis, row[!across], text);
    if (row[2] < row[3]) {
        text_add(text, " (");
        format_axis_value(axis, row[2], text);
        text_add(text, " to ");
        format_axis_value(axis, row[3], text);
        text_add(text, ")");
    }
    if (!across) {
        text_add(text, " at ");
        format_axis_value(&diagram->x, row[0], text);
    }
}

static bool is_inside_plot_area(double share)
{
    return share > -1e-6 && share < 1 + 1e-6;
}

/* Appends a line with the position and tooltip of each point inside the plot area. On a line or
 * step curve, skips points that are very close to the previous one. */
static void add_series_tooltips(const struct diagram *diagram, const struct series *series,
                                struct text *xml)
{
    bool is_dense = series->kind == SERIES_LINE || series->kind == SERIES_STEPS;
    double last[2] = {-1, -1};
    struct text words = {0};
    for (const char *line = text_of(&series->data); *line; line = strchr(line, '\n') + 1) {
        double row[4] = {NAN, NAN, NAN, NAN};
        char *end = NULL;
        for (size_t i = 0; i < countof(row) && *line != '\n'; i++, line = end)
            row[i] = strtod(line, &end);
        double x = axis_relative_position(&diagram->x, row[0]);
        double y = axis_relative_position(&diagram->y, row[1]);
        if (!is_inside_plot_area(x) || !is_inside_plot_area(y) ||
            (is_dense && fabs(x - last[0]) + fabs(y - last[1]) < LEAST_DISTANCE))
            continue;
        last[0] = x;
        last[1] = y;
        text_clear(&words);
        add_point_tooltip(diagram, series, row, &words);
        text_add(xml, "\n%.3f %.3f ", x, y);
        html_add_escaped(xml, text_of(&words));
    }
    text_close(&words);
}

void diagram_add_tooltips(const struct diagram *diagram, struct text *xml)
{
    for (const struct series *one = diagram->series; one < diagram->series + diagram->count; one++)
        if (one->kind == SERIES_LINE || one->kind == SERIES_STEPS || one->kind == SERIES_POINTS ||
            one->kind == SERIES_CURVE || one->kind == SERIES_SPANS || one->kind == SERIES_FLOORS)
            add_series_tooltips(diagram, one, xml);
}
