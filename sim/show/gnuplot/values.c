/* Generates a tooltip for each point of a diagram's curves. sim/show/pages/report/page.js shows the
 * one nearest the pointer. */
#include <math.h>
#include <string.h>

#include "sim/base/html.h"
#include "sim/base/share.h"
#include "sim/show/gnuplot/diagram.h"

/* The minimum distance between tooltip points of a dense curve, as a share of the plot area. */
#define LEAST_DISTANCE .012

/* Returns the value as a time, a percentage or a plain number, or "unknown" if it is infinite. On
 * an axis of tail percentiles, the value counts nines, so 2 is shown as 99. */
static const char *axis_value(const struct axis *axis, double value)
{
    if (isinf(value))
        return "unknown";
    if (axis->time || axis->share)
        return axis_value_text(axis, value);
    if (axis->tail || axis->percent)
        return str_percent(axis->tail ? 1 - pow(10, -value) : value / 100);
    return str_number(value, value < 1 ? 4 : 2);
}

/* Returns a tooltip, such as "p50: 1.23 s (1.2 s to 1.25 s) at 5 %". `row` is x, y, low, high. */
static const char *point_tooltip(const struct diagram *diagram, const struct series *series,
                                 const double *row)
{
    bool across = diagram->y.lanes;
    const struct axis *axis = across ? &diagram->x : &diagram->y;
    return JOIN(
        " ", IF(series->name, "%s:", series->name), IF(series->kind == SERIES_FLOORS, "at least"),
        axis_value(axis, row[!across]),
        IF(row[2] < row[3], "(%s to %s)", axis_value(axis, row[2]), axis_value(axis, row[3])),
        IF(!across, "at %s", axis_value(&diagram->x, row[0])));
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
    for (const char *line = text_of(&series->data); *line;) {
        double row[4];
        line = series_read_row(line, row, NULL);
        double x = axis_relative_position(&diagram->x, row[0]);
        double y = axis_relative_position(&diagram->y, row[1]);
        if (!is_inside_plot_area(x) || !is_inside_plot_area(y) ||
            (is_dense && fabs(x - last[0]) + fabs(y - last[1]) < LEAST_DISTANCE))
            continue;
        last[0] = x;
        last[1] = y;
        struct str_scope scope = str_scope_begin();
        text_add(xml, "\n%.3f %.3f %s", x, y, str_html(point_tooltip(diagram, series, row)));
        str_scope_end(scope);
    }
}

void diagram_add_tooltips(const struct diagram *diagram, struct text *xml)
{
    for (const struct series *one = diagram->series; one < diagram->series + diagram->count; one++)
        if (one->kind == SERIES_LINE || one->kind == SERIES_STEPS || one->kind == SERIES_POINTS ||
            one->kind == SERIES_CURVE || one->kind == SERIES_SPANS || one->kind == SERIES_FLOORS ||
            one->kind == SERIES_DISCS)
            add_series_tooltips(diagram, one, xml);
}
