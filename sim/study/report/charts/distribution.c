/* Charts the latency curve: the percentage of failovers that had ended by each time. */
#include <math.h>
#include <stdlib.h>

#include "sim/show/tally.h"
#include "sim/study/report/chart.h"

struct curve {
    const char *name;
    struct drawn_samples samples;
};
enum { OTHERS = 2 };

/* Finds the curves to draw next to the main one: the client wait, and either the other kind of
 * leader's failover or the second failover cause. Returns their number. */
static uint32_t find_extra_curves(const struct study *study, struct curve *others)
{
    const struct results *results = &study->sweep.results;
    const struct leader_results *raft = &results->raft;
    uint32_t count = 0;
    if (!results_main_failover(results))
        return 0;
    if (results->waits.count && !results->waits.unended)
        others[count++] = (struct curve){results->producers ? "producer wait" : "client wait",
                                         chart_samples(&study->sweep, RESULTS_WAIT)};
    if (results->partitions.cause_count && results_main_failover(results) == raft->failover)
        others[count++] = (struct curve){
            "partitions", failover_samples(study, results->partitions.failover[0].name, true)};
    else if (results->partitions.cause_count && raft->cause_count)
        others[count++] = (struct curve){results->controller ? "controller" : "Raft leader",
                                         failover_samples(study, raft->failover[0].name, false)};
    else if (raft->cause_count > 1 && !raft->failover[1].planned)
        others[count++] = (struct curve){raft->failover[1].name,
                                         failover_samples(study, raft->failover[1].name, false)};
    return count;
}

/* Marks the point (`ms`, `percent`) with `name` and the duration. Does nothing if `ms` is NaN. */
static void add_time_mark(struct diagram *diagram, const char *name, double ms, double percent)
{
    if (!isnan(ms))
        diagram_mark(diagram, (double[]){ms, percent}, BLUE, str("%s %s", name, str_span_ms(ms)));
}

static void add_percentile_marks(struct diagram *diagram, const struct drawn_samples *samples)
{
    if (samples->all > 1)
        add_time_mark(diagram, "p50", sample_at(samples, 50), 50);
    if (samples->all >= RESULT_P99_SAMPLES)
        add_time_mark(diagram, "p99", sample_at(samples, 99), 99);
    add_time_mark(diagram, "longest", sample_at(samples, 100), 100);
}

/* Adds the percentile curve of `latency`, and related curves such as the client wait. */
static void add_curves_and_fit_x_axis(const struct study *study, const struct latency *latency,
                                      struct diagram *diagram)
{
    static const enum colour colours[OTHERS] = {VERMILION, GREEN};
    const struct drawn_samples *samples = &latency->samples;
    struct curve others[OTHERS] = {{0}};
    uint32_t count = find_extra_curves(study, others);
    double least = samples->items[0], most = samples->items[samples->count - 1];
    series_percentiles(diagram_add(diagram, SERIES_LINE, BLUE, latency->name.text), samples);
    must(count <= OTHERS);
    for (uint32_t i = 0; i < count; i++) {
        const struct drawn_samples *other = &others[i].samples;
        if (other->count) {
            least = fmin(least, other->items[0]);
            most = fmax(most, other->items[other->count - 1]);
            series_percentiles(diagram_add(diagram, SERIES_LINE, colours[i], others[i].name),
                               other);
        }
        free(other->items);
    }
    diagram->x = time_axis(count ? "duration" : latency->axis.label, least,
                           samples->items[samples->count / 2], most);
}

static void fill_latency_percentile_chart(const struct study *study, struct diagram *diagram)
{
    struct latency latency = chart_latency(study);
    const struct drawn_samples *samples = &latency.samples;
    if (!samples->count)
        return;
    text_add(&diagram->title, "%s: percentiles", latency.title);
    chart_note(study, diagram);
    text_add(&diagram->note, ", n = %s", str_count(samples->all));
    if (samples->count < samples->all)
        text_add(&diagram->note, ", %s unfinished", str_count(samples->all - samples->count));
    diagram->y = (struct axis){.label = "percentile (%)", .to = 103};
    add_curves_and_fit_x_axis(study, &latency, diagram);
    add_percentile_marks(diagram, samples);
    free(samples->items);
}

const struct chart chart_distribution = {
    .name = "distribution",
    .caption = "The steeper the curve, the more predictable the time. The marks refer to the blue "
               "curve. A wait curve shows the longest wait in each run, and any other curve all "
               "outages with one cause.",
    .place = PLACE_LEAD,
    .fill = fill_latency_percentile_chart,
};
