/* Where the time went, from the quickest cases to the slowest. */
#include <math.h>
#include <stdlib.h>

#include "sim/base/statistics.h"
#include "sim/study/report/chart.h"

enum { BARS_MAX = 7, FEWEST = 10, WHOLE = 1000 };

static const struct {
    const char *name;
    enum colour colour;
} phases[PHASE_COUNT] = {
    {"no quorum", PURPLE}, {"detect", SKY},   {"pre-vote", ORANGE},
    {"vote", VERMILION},   {"commit", GREEN},
};

/* Those whose total is above `from` and at most `to`: these stand for parts of 1,000. */
struct bar {
    uint32_t from, to;
    double longest;
    uint64_t count;
    double sums_ns[PHASE_COUNT];
};

/* Of less than FEWEST cases none has a bar of its own, and equal ones share theirs. */
static uint32_t find_bars(const struct drawn_samples *totals, struct bar *bars)
{
    static const uint32_t ends[BARS_MAX] = {250, 500, 750, 900, 990, 999, WHOLE};
    uint32_t count = 0, from = 0;
    uint64_t below = 0;
    for (size_t i = 0; i < BARS_MAX; i++) {
        uint64_t rank = quantile_rank(totals->count, ends[i], WHOLE);
        while (rank < totals->count && totals->items[rank] <= totals->items[rank - 1])
            rank++;
        bool few = rank - below < FEWEST;
        if (few && (count == 0 || (rank > below && ends[i] < WHOLE)))
            continue;
        struct bar *bar = few ? &bars[count - 1] : &bars[count++];
        *bar = (struct bar){few ? bar->from : from, ends[i], totals->items[rank - 1], 0, {0}};
        from = ends[i];
        below = rank;
    }
    return count;
}

/* Sums whole nanoseconds, so that the order of the runs cannot matter. */
static void add_up(const struct pool *pool, const struct metric_ref *total, struct bar *bars)
{
    double *totals = pool_values(pool, total);
    for (enum phase phase = 0; phase < PHASE_COUNT; phase++) {
        const struct metric_ref ref = metric_of_phase(total, phase);
        double *values = pool_values(pool, &ref);
        for (size_t i = 0, rows = pool_rows(pool, total); i < rows; i++) {
            struct bar *bar = bars;
            if (!isfinite(totals[i]))
                continue;
            while (totals[i] > bar->longest)
                bar++;
            bar->count += phase == 0;
            bar->sums_ns[phase] += round(NS_PER_MS * fmax(values[i], 0));
        }
        free(values);
    }
    free(totals);
}

/* A little more than the highest bar. */
#define ABOVE 1.04

/* The first phase is at the bottom. */
static void draw_bars(struct diagram *diagram, const struct bar *bars, uint32_t count)
{
    enum { NARROW = 20 };
    for (int phase = 0; phase < PHASE_COUNT; phase++) {
        double sum = 0;
        for (uint32_t i = 0; i < count; i++)
            sum += bars[i].sums_ns[phase];
        if (sum <= 0)
            continue;
        struct series *series =
            diagram_add(diagram, SERIES_BOXES, phases[phase].colour, phases[phase].name);
        for (uint32_t i = 0; i < count; i++) {
            double below = 0, number = NS_PER_MS * (double)bars[i].count;
            for (int other = 0; other < phase; other++)
                below += bars[i].sums_ns[other] / number;
            double top = below + bars[i].sums_ns[phase] / number;
            if (diagram->y.to < top * ABOVE)
                diagram->y.to = top * ABOVE;
            series_add_row(series, (double[]){i + 1.0 / NARROW, i + 1 - 1.0 / NARROW, below, top},
                           4);
        }
    }
    axis_add_named_tick(&diagram->x, 0, "0");
    for (uint32_t i = 0; i < count; i++)
        axis_add_named_tick(&diagram->x, i + 1, str_number(bars[i].to / 10.0, 1));
    diagram->x.to = count;
}

static struct chart_words fill(const struct study *study, struct diagram *diagram)
{
    const struct group *group = study->groups, *end = group + study->group_count;
    struct bar bars[BARS_MAX];
    while (group < end && (group->partitions || group->total->count < (uint64_t)2 * FEWEST))
        group++;
    if (group == end)
        return (struct chart_words){0};
    struct drawn_samples totals = chart_samples(study->sweep, group->total->name);
    uint32_t count = find_bars(&totals, bars);
    add_up(study->sweep->pool, &group->total->ref, bars);
    text_add(&diagram->title, "Where the time went%s", chart_raft_suffix(study));
    chart_note(study, diagram);
    text_add(&diagram->note, ", %s", group->words);
    diagram->x.label = "percentile of the total time (%)";
    diagram->x.percent = true;
    diagram->y = (struct axis){.label = "mean time", .time = true};
    draw_bars(diagram, bars, count);
    free(totals.items);
    return (struct chart_words){
        "The detect phase lasts until the first campaign, and the vote phase includes failed "
        "terms. The phase that grows towards the right explains the slow cases.",
        study->omits_cold_start || count <= 2 ? "" : NULL}; /* two bars show no trend */
}

const struct chart chart_phases = {
    .name = "phases",
    .place = PLACE_TIMES,
    .fill = fill,
};
