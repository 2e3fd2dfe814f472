/* Reads each run's seed and longest outage, for the scatter plot and for the page's script. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/observe/pool/objectives.h"
#include "sim/study/report/chart.h"

/* Above DOTS_MAX runs, only one dot is kept per grid cell, which bounds the size of the page. */
enum { DOTS_MAX = 10000, COLUMNS = 160, ROWS = 70 };

/* A dot shows the larger of these metrics. Without any, it shows the time to the first leader. */
struct measure {
    const char *label, *metrics[2];
};

/* Returns the measure by which the sweep ranks its worst runs. */
static struct measure choose_measure(const struct sweep *sweep, bool by_wait)
{
    const char *const outage = "partition.longest_outage_ms";
    if (by_wait)
        return (struct measure){"longest client wait", {RESULTS_WAIT}};
    if (!sweep->worst_count)
        return (struct measure){.label = "time to the first leader"};
    if (sweep->worst[0].with_consumers)
        return (struct measure){"longest outage or client wait", {outage, RESULTS_WAIT}};
    if (sweep->worst[0].of_partition)
        return (struct measure){"longest outage or producer wait", {outage, "produce.stall_ms"}};
    return (struct measure){"longest outage", {"outage.longest_ms"}};
}

struct loading {
    struct study *study;
    uint32_t columns[2], start_column;
    struct objective_tally tally;
};

static double height_of(const struct loading *loading, const struct result *run)
{
    if (loading->columns[0] == NO_COLUMN) {
        double ms = run->episode_count ? run->outages->values[loading->start_column] : (double)NAN;
        return isfinite(ms) ? ms : value_ms(run->simulated_ns).number;
    }
    double ms = fmax(0, run->values[loading->columns[0]]);
    return loading->columns[1] == NO_COLUMN ? ms : fmax(ms, run->values[loading->columns[1]]);
}

/* The dots that passed are the runs that sweep_describe_passed_runs counts. */
static void add_dot(void *context, const struct result *run)
{
    struct loading *loading = context;
    const struct sweep *sweep = loading->study->sweep;
    struct scatter *scatter = &loading->study->scatter;
    if (run->verdict == VERDICT_DIED)
        return;
    /* Runs that are stored as passed can all be undecided: see resolve_untested_runs. */
    bool failed = run->verdict != VERDICT_PASS || !sweep->verdicts[VERDICT_PASS];
    if (!failed) {
        objectives_add_result(&loading->tally, sweep->pool->columns, run);
        failed =
            sweep_run_missed_objective(sweep, objectives_violated_by_latest_run(&loading->tally));
    }
    scatter->dots =
        make_room(scatter->dots, &scatter->room, scatter->count + 1, sizeof(struct dot));
    scatter->dots[scatter->count++] = (struct dot){run->seed, height_of(loading, run), failed};
}

static size_t grid_cell_of(const struct axis *axis, double value, size_t cells)
{
    double share = axis_relative_position(axis, value);
    return share > 0 ? (size_t)fmin(share * (double)cells, (double)cells - 1) : 0;
}

void scatter_thin(struct study *study)
{
    struct scatter *scatter = &study->scatter;
    if (scatter->count <= DOTS_MAX)
        return;
    bool *taken = allocate((size_t)2 * COLUMNS * ROWS, sizeof *taken);
    size_t count = 0;
    for (size_t i = 0; i < scatter->count; i++) {
        struct dot dot = scatter->dots[i];
        size_t cell = grid_cell_of(&scatter->x, (double)dot.seed, COLUMNS) * ROWS +
                      grid_cell_of(&scatter->y, dot.ms, ROWS);
        bool *place = &taken[2 * cell + dot.failed];
        if (!*place || study_keeps(study, dot.seed))
            scatter->dots[count++] = dot;
        *place = true;
    }
    scatter->hidden = scatter->count - count;
    scatter->count = count;
    free(taken);
}

/* Fits the axes to the dots. Sets the sentence if the dots differ in neither their rounded time
 * nor their colour. Returns the seed of the highest dot. */
static uint64_t fit_axes(struct scatter *scatter, const char *label)
{
    const struct dot *least = scatter->dots, *most = scatter->dots;
    double sum = 0;
    bool one_colour = true;
    for (const struct dot *dot = scatter->dots; dot < scatter->dots + scatter->count; dot++) {
        least = dot->ms < least->ms ? dot : least;
        most = dot->ms > most->ms ? dot : most;
        sum += dot->ms;
        one_colour &= dot->failed == scatter->dots->failed;
    }
    if (one_colour && strcmp(str_span_ms(least->ms), str_span_ms(most->ms)) == 0)
        scatter->sentence = str("In every run, the %s was %s.", label, str_span_ms(most->ms));
    scatter->y = time_axis(label, least->ms, sum / (double)scatter->count, most->ms);
    double first = (double)scatter->dots[0].seed;
    double last = (double)scatter->dots[scatter->count - 1].seed;
    /* The term `last * 1e-9` keeps the two ends of the axis apart when the seeds are too large
     * for a double to distinguish. */
    double margin = fmax((last - first) / 50, 0.5) + last * 1e-9;
    scatter->x = (struct axis){
        .label = "run (seed)", .whole = true, .from = first - margin, .to = last + margin};
    return most->seed;
}

uint64_t scatter_load(struct study *study, bool by_wait)
{
    const struct source *own = study->own;
    const struct measure measure = choose_measure(study->sweep, by_wait);
    struct loading loading = {study,
                              .start_column = column_named(&own->columns, "startup.total_ms"),
                              .tally.scenario = &own->scenario};
    for (size_t i = 0; i < countof(measure.metrics); i++)
        loading.columns[i] =
            measure.metrics[i] ? column_named(&own->columns, measure.metrics[i]) : NO_COLUMN;
    store_each_run(own->store, range_where(&own->range), add_dot, &loading);
    objectives_close(&loading.tally);
    return study->scatter.count ? fit_axes(&study->scatter, measure.label) : own->range.first;
}
