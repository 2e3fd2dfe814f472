/* Draws the real and the simulated distribution of one metric in one chart. */
#include <math.h>

#include "sim/live/compare/page.h"
#include "sim/show/gnuplot/diagram.h"
#include "sim/show/terminal/page.h"

/* Returns a metric's priority for the chart; the highest is drawn. First comes the metric behind
 * the verdict, then the failover time with the most samples, then any other time. */
static size_t chart_priority(const struct live_study *study, size_t at)
{
    enum live_metric_kind kind = live_metric_at(at)->kind;
    if (at == study->culprit)
        return SIZE_MAX;
    return kind == LIVE_METRIC_FAILOVER ? 1 + study->real[at].count : kind == LIVE_METRIC_TIME;
}

size_t live_study_pick_chart_metric(const struct live_study *study)
{
    size_t best = LIVE_METRICS;
    for (size_t i = 0; i < LIVE_METRICS; i++)
        if (live_study_is_metric_judged(study, i) && isfinite(study->real[i].items[0]) &&
            isfinite(study->simulated[i].items[0]) &&
            (best == LIVE_METRICS || chart_priority(study, i) > chart_priority(study, best)))
            best = i;
    return best;
}

static struct drawn_samples finite_prefix_of_sorted(const struct metric_sample_list *samples)
{
    return (struct drawn_samples){
        .items = samples->items, .count = count_finite_samples(samples), .all = samples->count};
}

enum drawn live_study_draw(const void *of, const char *folder, const char *name,
                           struct error *error)
{
    const struct live_study *study = of;
    size_t at = live_study_pick_chart_metric(study);
    const struct live_metric *metric = live_metric_at(at);
    struct drawn_samples real = finite_prefix_of_sorted(&study->real[at]),
                         simulated = finite_prefix_of_sorted(&study->simulated[at]);
    struct diagram diagram = {
        .x = {.label = metric->words, .time = metric->kind != LIVE_METRIC_COUNTER},
        .y = {.label = "fraction at or below this value", .from = 0, .to = 1}};
    text_add(&diagram.title, "%s: real and simulated", study->scenario->name);
    text_add(&diagram.note, "%s real samples, %s simulated: %s", short_count(real.all).text,
             short_count(simulated.all).text, live_study_metric_verdict(study, at));
    axis_fit(&diagram.x, &real, 0.99);
    axis_fit(&diagram.x, &simulated, 0.99);
    const char *server = describe_server(study->plan.server);
    series_distribution(diagram_add(&diagram, SERIES_STEPS, BLUE, "simulated"), &simulated,
                        &diagram.x);
    series_distribution(diagram_add(&diagram, SERIES_STEPS, VERMILION, server), &real, &diagram.x);
    enum drawn drawn = diagram_draw(&diagram, folder, name, error);
    diagram_close(&diagram);
    return drawn;
}
