/* Reads each run's seed and longest outage, for the scatter plot and for the page's script. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/study/report/chart.h"
#include "sim/study/sweep/passed.h"

/* Above DOTS_MAX runs, only one dot is kept per grid cell, which bounds the size of the page. */
enum { DOTS_MAX = 10000, COLUMNS = 160, ROWS = 70 };

/* Returns the SQL expression for the y axis and sets its label. It is the measure by which the
 * sweep ranks its worst runs. */
static const char *choose_y_axis_sql(const struct study *study, const char **label)
{
    const struct sweep *sweep = &study->sweep;
    if (study_ranks_by_wait(study)) {
        *label = "longest client wait";
        return "coalesce(\"client.wait_ms\", 0)";
    }
    if (!sweep->worst_count) {
        *label = "time to the first leader";
        return "coalesce((SELECT total_ms FROM episode WHERE episode.seed = run.seed AND number = "
               "0), "
               "simulated_ms)";
    }
    if (sweep->worst[0].with_consumers) {
        *label = "longest outage or client wait";
        return "max(coalesce(\"partition.longest_outage_ms\", 0), coalesce(\"client.wait_ms\", 0))";
    }
    if (sweep->worst[0].of_partition) {
        *label = "longest outage or producer wait";
        return "max(coalesce(\"partition.longest_outage_ms\", 0), coalesce(\"produce.stall_ms\", "
               "0))";
    }
    *label = "longest outage";
    return "coalesce(\"outage.longest_ms\", 0)";
}

static size_t grid_cell_of(const struct axis *axis, double value, size_t cells)
{
    double share = axis_relative_position(axis, value);
    return share > 0 ? (size_t)fmin(share * (double)cells, (double)cells - 1) : 0;
}

/* Keeps the first passed and the first failed run in each grid cell, and every run that has a
 * timeline page. Counts the dropped dots in scatter->hidden. */
static void drop_overlapping_dots(struct scatter *scatter)
{
    bool *taken = allocate((size_t)2 * COLUMNS * ROWS, sizeof *taken);
    size_t count = 0;
    for (size_t i = 0; i < scatter->count; i++) {
        struct dot dot = scatter->dots[i];
        size_t cell = grid_cell_of(&scatter->x, (double)dot.seed, COLUMNS) * ROWS +
                      grid_cell_of(&scatter->y, dot.ms, ROWS);
        bool *place = &taken[2 * cell + dot.failed];
        if (dot.kept || !*place)
            scatter->dots[count++] = dot;
        *place = true;
    }
    scatter->hidden = scatter->count - count;
    scatter->count = count;
    free(taken);
}

/* Returns a sentence if the dots differ in neither their rounded time nor their colour. */
static const char *describe_equal_dots(const struct scatter *scatter, const char *label)
{
    const struct dot *least = scatter->dots, *most = scatter->dots;
    for (const struct dot *dot = scatter->dots; dot < scatter->dots + scatter->count; dot++) {
        if (dot->failed != scatter->dots->failed)
            return NULL;
        least = dot->ms < least->ms ? dot : least;
        most = dot->ms > most->ms ? dot : most;
    }
    const char *time = str_span_ms(least->ms);
    return strcmp(time, str_span_ms(most->ms)) == 0
               ? str("In every run, the %s was %s.", label, time)
               : NULL;
}

/* Fits the x axis to the dots' seeds and the y axis, named `label`, to their durations. */
static void fit_axes(struct scatter *scatter, const char *label)
{
    double least = INFINITY, most = 0, sum = 0;
    for (size_t i = 0; i < scatter->count; i++) {
        least = fmin(least, scatter->dots[i].ms);
        most = fmax(most, scatter->dots[i].ms);
        sum += scatter->dots[i].ms;
    }
    scatter->y = time_axis(label, least, sum / (double)scatter->count, most);
    double first = (double)scatter->dots[0].seed;
    double last = (double)scatter->dots[scatter->count - 1].seed;
    /* The term `last * 1e-9` keeps the two ends of the axis apart when the seeds are too large
     * for a double to distinguish. */
    double margin = fmax((last - first) / 50, 0.5) + last * 1e-9;
    scatter->x = (struct axis){
        .label = "run (seed)", .whole = true, .from = first - margin, .to = last + margin};
}

struct scatter load_scatter_plot_dots(const struct study *study)
{
    const struct source *own = &study->own;
    struct scatter scatter = {.count = 0};
    const char *label, *measure = choose_y_axis_sql(study, &label);
    struct passed_seeds passed = sweep_passed_seeds(&study->sweep, own->store);
    size_t next = 0;
    sqlite3_stmt *row =
        store_prepare(own->store, "SELECT seed, %s FROM run %s AND verdict <> 'died' ORDER BY seed",
                      measure, range_where(&own->range));
    while (store_step(own->store, row)) {
        uint64_t seed = (uint64_t)sqlite3_column_int64(row, 0);
        bool has_passed = next < passed.count && passed.items[next] == seed;
        next += has_passed;
        scatter.dots =
            make_room(scatter.dots, &scatter.room, scatter.count + 1, sizeof *scatter.dots);
        scatter.dots[scatter.count++] = (struct dot){seed, sqlite3_column_double(row, 1),
                                                     !has_passed, study_keeps(study, seed)};
    }
    sqlite3_finalize(row);
    free(passed.items);
    if (scatter.count) {
        fit_axes(&scatter, label);
        scatter.sentence = describe_equal_dots(&scatter, label);
    }
    if (scatter.count > DOTS_MAX)
        drop_overlapping_dots(&scatter);
    return scatter;
}
