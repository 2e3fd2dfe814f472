#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "raft/chance.h"
#include "sim/base/statistics.h"
#include "sim/show/gnuplot/diagram.h"
#include "tests/unit/unit.h"

enum { MILLION = 1000000 };

/* Most lie within one unit, some far away. */
static double *make_samples(size_t count)
{
    double *items = allocate(count, sizeof *items);
    for (size_t i = 0; i < count; i++) {
        double share = (double)(chance_mix(i) >> 11) / 9007199254740992.0;
        items[i] = share / (1.0001 - share);
    }
    statistics_sort(items, count);
    return items;
}

/* Reads the row of x and y at `at`; returns where the next begins, or NULL. */
static const char *read_point(const char *at, double *x, double *y)
{
    char *end;
    if (!*at)
        return NULL;
    *x = strtod(at, &end);
    *y = strtod(end, &end);
    ck_assert(*end == '\n');
    return end + 1;
}

/* How far the steps are off where they are farthest, as a share of the axis or of the height. */
static double farthest(const struct series *series, const struct drawn_samples *samples, double to)
{
    double x, y, next_x, next_y, most = 0;
    const char *at = read_point(text_of(&series->data), &x, &y);
    size_t below = 0;
    for (; (at = read_point(at, &next_x, &next_y)) && next_x <= to; x = next_x, y = next_y) {
        while (below < samples->count && samples->items[below] < next_x * (1 - 1e-6))
            below++;
        double off_y = fabs((double)below / (double)samples->all - y), off_x = (next_x - x) / to;
        double off = off_x < off_y ? off_x : off_y;
        most = off > most ? off : most;
    }
    return most;
}

TEST(a_curve_keeps_its_shape_and_has_few_points)
{
    static const size_t counts[] = {1, 2, 7, 1000, MILLION};
    for (size_t i = 0; i < countof(counts); i++) {
        double *items = make_samples(counts[i]);
        struct drawn_samples samples = {items, counts[i], .all = counts[i]};
        struct axis x = {.to = 20};
        struct series series = {.kind = SERIES_STEPS};
        size_t points = 0;
        series_distribution(&series, &samples, &x);
        for (const char *at = text_of(&series.data); *at; at++)
            points += *at == '\n';
        ck_assert_msg(points <= 1202, "%zu points", points);
        double off = farthest(&series, &samples, x.to);
        ck_assert_msg(off <= 1.01 / 400, "%zu samples: off by %g", counts[i], off);
        text_close(&series.data);
        free(items);
    }
}

TEST(each_unit_of_a_tail_axis_has_nine_tenths_of_what_is_left)
{
    static const double shares[] = {0, .9, .99, .999, .9999};
    for (size_t i = 0; i < countof(shares); i++)
        ck_assert(fabs(tail_axis_position(shares[i]) - (double)i) < 1e-9);
}

/* The last point of the line, the second of the two series. */
static double highest(const struct diagram *diagram)
{
    double x, y = 0;
    ck_assert_uint_eq(diagram->count, 2);
    for (const char *at = text_of(&diagram->series[1].data); at; at = read_point(at, &x, &y))
        continue;
    return 1 - pow(10, -y);
}

TEST(a_tail_ends_where_the_samples_no_longer_bound_it)
{
    static const struct {
        size_t all, unended;
        double least, most; /* where the last quantile is */
    } cases[] = {{6, 0, .49, .55},         {36, 0, .89, .9026},
                 {368, 0, .989, .9901},    {3688, 0, .998, .99901},
                 {36887, 0, .9998, .9999}, {MILLION, 0, .9998, .9999},
                 {1000, 100, .85, .9},     {5, 0, 0, 0}};
    for (size_t i = 0; i < countof(cases); i++) {
        size_t count = cases[i].all - cases[i].unended;
        double *items = make_samples(count);
        struct diagram diagram = {.count = 0};
        diagram_add_tail(
            &diagram, &(struct drawn_samples){items, count, cases[i].all, cases[i].all}, BLUE, "");
        double last = highest(&diagram);
        ck_assert_msg(last >= cases[i].least && last <= cases[i].most + 1e-6, "%zu: up to %g",
                      cases[i].all, last);
        diagram_close(&diagram);
        free(items);
    }
}
