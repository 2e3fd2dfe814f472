/* Distributions as curves of some hundreds of points, however many samples they have. */
#include <math.h>

#include "sim/base/sampling.h"
#include "sim/show/gnuplot/diagram.h"

/* What one sees of a height or a width. */
enum { GRAINS = 400 };

void axis_fit(struct axis *axis, const struct drawn_samples *samples, double share)
{
    if (samples->count == 0)
        return;
    size_t last = (size_t)(share * (double)(samples->count - 1));
    double from = samples->items[0], to = samples->items[last];
    double step = tick_step(to > from ? to - from : to > 0 ? to : 1);
    from = floor(from / step - 0.5) * step;
    to = (floor(to / step + 0.5) + 1) * step;
    bool first = axis->from == axis->to;
    axis->from = first || from < axis->from ? from : axis->from;
    axis->to = first || to > axis->to ? to : axis->to;
    if (axis->from < 0)
        axis->from = 0;
}

void series_distribution(struct series *series, const struct drawn_samples *samples,
                         const struct axis *x)
{
    const double *items = samples->items;
    double grain = (x->to - x->from) / GRAINS, seen_x = x->from, seen_share = 0;
    if (samples->count > 0)
        series_add_row(series, (double[]){items[0], 0}, 2);
    for (size_t i = 0; i < samples->count; i++) {
        double share = (double)(i + 1) / (double)samples->all;
        bool last = i + 1 == samples->count || items[i] > x->to;
        if (!last && items[i + 1] - seen_x <= grain && share - seen_share < 1.0 / GRAINS)
            continue;
        series_add_row(series, (double[]){items[i], share}, 2);
        seen_x = items[i];
        seen_share = share;
        if (last)
            break;
    }
}

void series_percentiles(struct series *series, const struct drawn_samples *samples)
{
    enum { PARTS = 1000, PERCENT = 10 };
    size_t drawn = 0;
    if (samples->count > 0)
        series_add_row(series, (double[]){samples->items[0], 0}, 2);
    for (uint64_t share = PERCENT; drawn < samples->count;
         share += share < PARTS - PERCENT ? PERCENT : 1) {
        size_t rank = (size_t)quantile_rank(samples->all, share, PARTS);
        rank = rank < samples->count ? rank : samples->count;
        if (rank > drawn)
            series_add_row(
                series,
                (double[]){samples->items[rank - 1], 100 * (double)rank / (double)samples->all}, 2);
        drawn = rank;
    }
}

double tail_axis_position(double share)
{
    must(share < 1);
    return -log10(1 - share);
}

void tail_axis(struct axis *axis)
{
    axis->label = "percentile (%, log scale)";
    axis->tail = true;
    axis->from = 0;
    axis->to = 4;
    static const double percentiles[] = {0, 50, 90, 99, 99.9, 99.99};
    for (size_t i = 0; i < countof(percentiles); i++)
        axis_add_named_tick(axis, fmin(tail_axis_position(percentiles[i] / 100), axis->to),
                            str("%g", percentiles[i]));
}

/* Of which the quantiles are drawn: shares in parts of 10,000, evenly on the axis. */
enum { WHOLE = 10000, PLACES_MAX = 400 };

static uint64_t next_share(uint64_t share)
{
    uint64_t step = (WHOLE - share) / 50;
    return share + (step ? step : 1);
}

/* A quantile, where it stands on the axis, and what bounds it. */
struct tail_point {
    double at, quantile, low, high;
};

static size_t find_places(const struct drawn_samples *samples, struct tail_point *places)
{
    size_t count = 0;
    for (uint64_t share = 1; share < WHOLE; share = next_share(share)) {
        struct ranks ranks;
        if (!quantile_interval_ranks(samples->all, samples->independent, share, WHOLE, &ranks))
            continue;
        if (ranks.high > samples->count)
            break;
        must(count < PLACES_MAX);
        uint64_t rank = quantile_rank(samples->all, share, WHOLE);
        places[count++] =
            (struct tail_point){tail_axis_position((double)share / WHOLE), samples->items[rank - 1],
                                samples->items[ranks.low - 1], samples->items[ranks.high - 1]};
    }
    return count;
}

void diagram_add_tail(struct diagram *diagram, const struct drawn_samples *samples,
                      enum colour colour, const char *name)
{
    struct tail_point places[PLACES_MAX];
    size_t count = find_places(samples, places);
    struct series *band = diagram_add(diagram, SERIES_AREA, colour, NULL);
    for (size_t i = 0; i < count; i++)
        series_add_row(band, (double[]){places[i].low, places[i].at}, 2);
    for (size_t i = count; i-- > 0;)
        series_add_row(band, (double[]){places[i].high, places[i].at}, 2);
    const char *key = str("%s%s", name ? name : "", count ? "" : " (too few samples)");
    struct series *line = diagram_add(diagram, SERIES_LINE, colour, *key ? key : NULL);
    for (size_t i = 0; i < count; i++)
        series_add_row(line, (double[]){places[i].quantile, places[i].at}, 2);
}
