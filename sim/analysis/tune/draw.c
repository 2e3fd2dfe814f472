/* The curve as pictures. */
#include <math.h>

#include "sim/analysis/tune/report.h"
#include "sim/show/gnuplot/diagram.h"

static double timeout_ms(const struct candidate *candidate)
{
    return (double)least_timeout_ns(&candidate->timers) / (double)NS_PER_MS;
}

/* What more than its share of the crashes never reached has no place. */
static void add_point(struct series *series, const struct candidate *one,
                      const struct estimate *estimate)
{
    double at = estimate->at.number, low = estimate->bounded ? estimate->low : at;
    double high = estimate->bounded && isfinite(estimate->high) ? estimate->high : at;
    series_row(series, (double[]){timeout_ms(one), at, low, high}, 4);
}

static void add_p50(struct diagram *diagram, const struct tune *tune)
{
    struct series *series = NULL;
    for (uint32_t i = 0; i < tune->count; i++) {
        const struct candidate *one = &tune->candidates[i];
        if (one->present || !one->p50.at.known)
            continue;
        series = series ? series : diagram_add(diagram, SERIES_POINTS, BLUE, "p50");
        add_point(series, one, &one->p50);
    }
}

static void add_p99(struct diagram *diagram, const struct tune *tune)
{
    struct series *series = NULL;
    for (uint32_t i = 0; i < tune->count; i++) {
        const struct candidate *one = &tune->candidates[i];
        if (one->present || !one->p99.at.known)
            continue;
        series = series ? series : diagram_add(diagram, SERIES_POINTS, VERMILION, "p99");
        add_point(series, one, &one->p99);
    }
}

/* One setting, marked in the p99 curve. */
static void add_mark(struct diagram *diagram, const struct candidate *one, enum colour colour,
                     const char *name)
{
    if (one->p99.at.known)
        add_point(diagram_add(diagram, SERIES_POINTS, colour, name), one, &one->p99);
}

/* All timeouts, and 1, 2 and 5 times each power of ten among them. */
static void open_axis(struct axis *axis, const struct tune *tune)
{
    static const double steps[] = {1, 2, 5};
    *axis = (struct axis){.label = "least election timeout, ms",
                          .from = timeout_ms(&tune->candidates[0]) / 1.1,
                          .to = timeout_ms(&tune->candidates[tune->count - 1]) * 1.1,
                          .log = true};
    for (double unit = 0.01; unit < axis->to; unit *= 10)
        for (size_t i = 0; i < countof(steps); i++)
            if (unit * steps[i] >= axis->from && unit * steps[i] <= axis->to)
                text_add(&axis->ticks, "%s%.7g", axis->ticks.count ? ", " : "", unit * steps[i]);
}

static void open_diagram(struct diagram *diagram, const struct tune *tune, const char *title,
                         const char *y)
{
    *diagram = (struct diagram){.y = {.label = y, .log = true}};
    open_axis(&diagram->x, tune);
    text_add(&diagram->title, "%s: %s", tune->scenario->name, title);
}

static enum drawn draw_failover(const struct tune *tune, const char *folder, const char *name,
                                struct error *error)
{
    struct diagram diagram;
    open_diagram(&diagram, tune, "failover after a crash of the leader", "failover, ms");
    text_add(&diagram.note, "%s crashes under each setting; bars: 95 %% intervals",
             short_count(tune->last - tune->first + 1).text);
    add_p50(&diagram, tune);
    add_p99(&diagram, tune);
    for (uint32_t i = 0; i < tune->count; i++)
        if (tune->candidates[i].present && i != tune->chosen)
            add_mark(&diagram, &tune->candidates[i], BLACK, "p99 of the present setting");
    add_mark(&diagram, &tune->candidates[tune->chosen], GREEN, "p99 of the setting recommended");
    enum drawn drawn = DRAWN_FAILED;
    if (diagram.count)
        drawn = diagram_draw(&diagram, folder, name, error);
    else
        refuse(error, "no failover came to an end, so there is no curve to draw");
    diagram_close(&diagram);
    return drawn;
}

static void add_seen(struct diagram *diagram, const struct tune *tune)
{
    struct series *series = NULL;
    for (uint32_t i = 0; i < tune->count; i++) {
        const struct candidate *one = &tune->candidates[i];
        struct confidence bounds = count_interval(one->unplanned);
        double days = one->days;
        if (one->unplanned == 0)
            continue;
        if (!series)
            series = diagram_add(diagram, SERIES_POINTS, VERMILION, "seen");
        series_row(series,
                   (double[]){timeout_ms(one), (double)one->unplanned / days, bounds.low / days,
                              bounds.high / days},
                   4);
    }
}

/* Bounds are no curve: each depends on how long was looked. So each is a series. */
static void add_bounds(struct diagram *diagram, const struct tune *tune)
{
    const char *name = "none seen: fewer than this";
    for (uint32_t i = 0; i < tune->count; i++) {
        const struct candidate *one = &tune->candidates[i];
        double below = count_below(0) / one->days;
        if (one->unplanned)
            continue;
        series_row(diagram_add(diagram, SERIES_POINTS, SKY, name),
                   (double[]){timeout_ms(one), below, below, below}, 4);
        name = NULL;
    }
}

static enum drawn draw_unplanned(const struct tune *tune, const char *folder, const char *name,
                                 struct error *error)
{
    struct diagram diagram;
    open_diagram(&diagram, tune, "working leaders replaced", "unplanned elections a day");
    text_add(&diagram.note, "no crashes; bars: 95 %% intervals");
    add_seen(&diagram, tune);
    add_bounds(&diagram, tune);
    enum drawn drawn = diagram_draw(&diagram, folder, name, error);
    diagram_close(&diagram);
    return drawn;
}

enum drawn tune_draw(const void *of, const char *folder, const char *prefix, struct error *error)
{
    const struct tune_report *report = of;
    struct text name = {0};
    text_add(&name, "%s-failover", prefix);
    enum drawn drawn = draw_failover(report->tune, folder, text_of(&name), error);
    text_clear(&name);
    text_add(&name, "%s-unplanned", prefix);
    if (drawn != DRAWN_FAILED)
        drawn = draw_unplanned(report->tune, folder, text_of(&name), error);
    text_close(&name);
    return drawn;
}
