/* Failover time and needless elections over the election timeout, as two charts. */
#include <math.h>

#include "sim/analysis/tune/report.h"
#include "sim/show/gnuplot/diagram.h"

/* As in the table and the JSON. */
static double timeout_ms(const struct candidate *candidate)
{
    const struct raft_options *timers = &candidate->timers;
    return (double)(timers->election_min * timer_unit_ns(timers)) / (double)NS_PER_MS;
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
    *axis = (struct axis){.label = "minimum election timeout (ms)", .from = INFINITY, .log = true};
    for (uint32_t i = 0; i < tune->count; i++) {
        axis->from = fmin(axis->from, timeout_ms(&tune->candidates[i]) / 1.1);
        axis->to = fmax(axis->to, timeout_ms(&tune->candidates[i]) * 1.1);
    }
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
    open_diagram(&diagram, tune, "failover after a leader crash", "failover (ms)");
    text_add(&diagram.note, "up to %s crashes under each setting; bars: 95 %% intervals",
             short_count(tune->last - tune->first + 1).text);
    add_p50(&diagram, tune);
    add_p99(&diagram, tune);
    for (uint32_t i = 0; i < tune->count; i++)
        if (tune->candidates[i].present && i != tune->chosen)
            add_mark(&diagram, &tune->candidates[i], BLACK, "p99 now");
    char label[64];
    snprintf(label, sizeof label, "p99 %s", chosen_label(tune));
    add_mark(&diagram, &tune->candidates[tune->chosen], GREEN, label);
    enum drawn drawn = DRAWN_FAILED;
    if (diagram.count) {
        drawn = diagram_draw(&diagram, folder, name, error);
    } else {
        draw_forget(folder, name);
        refuse(error, "no failover ended, so there is no curve to draw");
    }
    diagram_close(&diagram);
    return drawn;
}

static void add_seen(struct diagram *diagram, const struct tune *tune)
{
    struct series *series = NULL;
    const char *name = "measured";
    for (uint32_t i = 0; i < tune->count; i++) {
        const struct candidate *one = &tune->candidates[i];
        struct confidence bounds = hits_by_run(&one->unplanned);
        double days = one->days;
        if (one->unplanned.hits == 0) {
            series = NULL; /* no line passes over a setting that had none */
            continue;
        }
        if (!series)
            series = diagram_add(diagram, SERIES_POINTS, VERMILION, name);
        name = NULL;
        series_row(series,
                   (double[]){timeout_ms(one), (double)one->unplanned.hits / days,
                              bounds.low / days, bounds.high / days},
                   4);
    }
}

/* Runs without a needless election give only an upper bound of the rate. */
static void add_unseen(struct diagram *diagram, const struct tune *tune)
{
    struct series *series = NULL;
    for (uint32_t i = 0; i < tune->count; i++) {
        const struct candidate *one = &tune->candidates[i];
        if (one->unplanned.hits || is_calculated(one, &tune->demands))
            continue;
        if (!series)
            series = diagram_add(diagram, SERIES_RINGS, BLUE, "none seen: upper bound");
        series_row(series, (double[]){timeout_ms(one), unplanned_bound(one)}, 2);
    }
}

/* Only where the calculation rules a setting out. */
static void add_calculated(struct diagram *diagram, const struct tune *tune)
{
    const char *name = "calculated, with a safety margin";
    for (uint32_t i = 0; i < tune->count; i++) {
        const struct candidate *one = &tune->candidates[i];
        double rate = one->calculated;
        if (!is_calculated(one, &tune->demands))
            continue;
        series_row(diagram_add(diagram, SERIES_POINTS, PURPLE, name),
                   (double[]){timeout_ms(one), rate, rate, rate}, 4);
        name = NULL;
    }
}

/* Whole powers of ten around the limit and all points. */
static void open_rates(struct axis *axis, const struct tune *tune)
{
    enum { TICKS_MAX = 7 };
    double least = tune->demands.a_day, most = least;
    for (uint32_t i = 0; i < tune->count; i++) {
        const struct candidate *one = &tune->candidates[i];
        struct confidence bounds = hits_by_run(&one->unplanned);
        if (one->unplanned.hits) {
            least = fmin(least, bounds.low / one->days);
            most = fmax(most, bounds.high / one->days);
        } else {
            least = fmin(least, unplanned_bound(one));
            most = fmax(most, unplanned_bound(one));
        }
        most = fmax(most, one->calculated);
    }
    int low = (int)floor(log10(least)), high = (int)ceil(log10(most));
    int step = 1 + (high - low) / TICKS_MAX;
    axis->from = pow(10, low) / 2;
    axis->to = pow(10, high) * 2;
    for (int power = low; power <= high; power += step)
        text_add(&axis->ticks, "%s'%g' %g", power > low ? ", " : "", pow(10, power),
                 pow(10, power));
}

static enum drawn draw_unplanned(const struct tune *tune, const char *folder, const char *name,
                                 struct error *error)
{
    struct diagram diagram;
    open_diagram(&diagram, tune, "healthy leaders replaced", "needless elections per day");
    text_add(&diagram.note, "runs without a crash; whiskers: 95 %% confidence");
    open_rates(&diagram.y, tune);
    struct series *limit = diagram_add(&diagram, SERIES_LINE, GREEN, "limit (--spurious)");
    series_row(limit, (double[]){diagram.x.from, tune->demands.a_day}, 2);
    series_row(limit, (double[]){diagram.x.to, tune->demands.a_day}, 2);
    add_seen(&diagram, tune);
    add_unseen(&diagram, tune);
    add_calculated(&diagram, tune);
    enum drawn drawn = diagram_draw(&diagram, folder, name, error);
    diagram_close(&diagram);
    return drawn;
}

enum drawn tune_draw(const struct tune_report *report, const char *folder, const char *prefix,
                     struct error *error)
{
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
