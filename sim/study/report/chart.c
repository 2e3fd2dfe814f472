#include "sim/study/report/chart.h"

#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/statistics.h"

enum { NAME_COLUMNS = 36 };

void chart_note(const struct study *study, struct diagram *diagram)
{
    const struct scenario *scenario = &study->own->scenario;
    bool names_preset = study->source_count == 1 && scenario->preset &&
                        strcmp(scenario->preset, scenario->name) != 0;
    text_add(&diagram->note, "%s",
             JOIN("; ", names_preset ? scenario->preset : "",
                  str_shortened(scenario->name, NAME_COLUMNS)));
    text_add(&diagram->note, ", seeds %" PRIu64 "..%" PRIu64, study->own->range.first,
             study->own->range.last);
}

const char *chart_raft_leader_name(const struct study *study)
{
    return study->sweep->results.controller ? "controller" : "Raft leader";
}

const char *chart_raft_suffix(const struct study *study)
{
    return IF(study->sweep->results.topics, ": %s", chart_raft_leader_name(study));
}

struct drawn_samples objective_points(const struct study *study,
                                      const struct objective_answer *answer)
{
    enum { POINTS = 10000 };
    const struct samples samples =
        objectives_samples(&study->sweep->pool->objectives, answer->objective);
    struct drawn_samples drawn = {.all = (size_t)min_u64(answer->samples, POINTS)};
    for (size_t room = 0; drawn.count < drawn.all; drawn.count++) {
        struct value value =
            sample_at_rank(&samples, quantile_rank(answer->samples, drawn.count + 1, drawn.all));
        if (!value.known)
            break;
        drawn.items = make_room(drawn.items, &room, drawn.count + 1, sizeof *drawn.items);
        drawn.items[drawn.count] = value.number;
    }
    return drawn;
}

bool chart_mark_percentile(struct diagram *diagram, const char *statistic, struct value value,
                           const char *value_text, enum colour colour)
{
    uint64_t share, of;
    if (!statistic || !percentile_parse(statistic, &share, &of) || !value.known)
        return false;
    diagram_mark(diagram, (double[]){value.number, 100 * (double)share / (double)of}, colour,
                 str("%s %s", statistic, value_text));
    return true;
}

bool is_vertical_line(const struct drawn_samples *samples, const struct axis *x)
{
    enum { PARTS_OF_AXIS = 40 };
    double from = axis_relative_position(x, samples->items[0]);
    double to = axis_relative_position(x, samples->items[samples->count - 1]);
    return samples->count == samples->all && (to - from) * PARTS_OF_AXIS < 1;
}

const char *sample_range_text(const struct drawn_samples *samples, const struct axis *x)
{
    const char *ends[2];
    for (size_t i = 0; i < 2; i++)
        ends[i] = axis_value_text(x, samples->items[i * (samples->count - 1)]);
    return strcmp(ends[0], ends[1]) == 0 ? ends[0] : str("between %s and %s", ends[0], ends[1]);
}

struct axis time_axis(const char *label, double least, double usual, double most)
{
    enum { SQUEEZED = 12 };
    struct axis axis = {.label = label, .time = true};
    if (least > 0 && most > usual * SQUEEZED) {
        axis.log = true;
        axis.from = least / 1.3;
        axis.to = most * 1.3;
        return axis;
    }
    double margin = most > 0 ? fmax(most - least, most / 10) / 25 : 1;
    axis.from = least < most / 5 ? 0 : least - margin;
    axis.to = most + margin;
    return axis;
}

/* Faults that overlap, or are closer than one can see, are one band. They are in order. */
void chart_faults(const struct study *study, struct diagram *diagram)
{
    enum { GRAINS = 250 };
    const struct run *run = study->worst;
    const struct deed *faults = run->cluster->deeds;
    size_t count = run->cluster->deed_count;
    double grain = diagram->x.to / GRAINS, top = diagram->y.to;
    struct series *bands = count ? diagram_add(diagram, SERIES_AREA, ORANGE, "fault") : NULL;
    for (size_t i = 0; i < count;) {
        double from = value_ms(faults[i].began_ns).number, to = from + grain;
        for (; i < count && value_ms(faults[i].began_ns).number <= to; i++)
            if (faults[i].action->ends_by)
                to = fmax(to,
                          value_ms(min_u64(deed_bar_end_ns(&faults[i]), run->simulated_ns)).number);
        const double corners[][2] = {{from, 0}, {from, top}, {to, top}, {to, 0}};
        for (size_t k = 0; k < countof(corners); k++)
            series_add_row(bands, corners[k], 2);
    }
}

/* ---- latency ---- */

struct drawn_samples chart_samples(const struct sweep *sweep, const char *metric)
{
    const struct metric_ref ref = metric_named(metric);
    struct pooled samples = pool_samples(sweep->pool, &ref);
    if (samples.ended)
        return (struct drawn_samples){samples.items, samples.ended, samples.all,
                                      (size_t)pool_independent(sweep->pool, &ref, samples)};
    free(samples.items);
    return (struct drawn_samples){.all = samples.all};
}

struct drawn_samples failover_samples(const struct study *study, const char *cause, bool partitions)
{
    return chart_samples(
        study->sweep,
        str(partitions ? "partition[%s].failover_ms" : "failover[%s].outage_ms", cause));
}

double sample_at(const struct drawn_samples *samples, uint64_t percent)
{
    uint64_t rank = quantile_rank(samples->all, percent, 100);
    return rank <= samples->count ? samples->items[rank - 1] : (double)NAN;
}

/* For runs that have no failover_ms: they lost no leader, never got one back, or come from the
 * oldest stores. The title must differ from that of failover_ms, which may be far longer. */
static struct latency latency_of_main_cause(const struct study *study)
{
    const struct results *results = &study->sweep->results;
    const struct result_cause *cause = results_main_failover(results);
    bool partitions = cause == results->partitions.failover;
    struct latency latency = {.title = str("First election%s", IF(results->topics, " of the %s",
                                                                  chart_raft_leader_name(study))),
                              .metric = cause ? "" : "startup.total_ms",
                              .name = "cold start"};
    if (cause) {
        latency.title = partitions            ? "Partition failover"
                        : results->controller ? "Controller failover"
                                              : "Failovers of one cause";
        latency.name = str("%s: %s", partitions ? "partitions" : "cause", cause->name);
    }
    latency.samples = cause ? failover_samples(study, cause->name, partitions)
                            : chart_samples(study->sweep, "startup.total_ms");
    return latency;
}

struct latency chart_latency(const struct study *study)
{
    struct latency latency = {
        .title = "Failover time", .metric = "failover_ms", .name = "longest failover per run"};
    size_t runs = (size_t)study->sweep->results.run_failover.count;
    if (study->sweep->results.topics)
        latency.title = str("Failover time of partitions or the %s", chart_raft_leader_name(study));
    if (runs)
        latency.samples = chart_samples(study->sweep, "failover_ms");
    latency.samples.all = (size_t)max_u64(runs, latency.samples.count);
    if (!latency.samples.count)
        latency = latency_of_main_cause(study);
    const double *items = latency.samples.items;
    size_t count = latency.samples.count;
    if (count)
        latency.axis = time_axis("time without a working leader", items[0], items[count / 2],
                                 items[count - 1]);
    return latency;
}

/* ---- sources that are compared ---- */

const char *compared_curve_name(const struct study *study, const struct source *source)
{
    const char *difference = plan_difference(&study->own->scenario, &source->scenario);
    bool has_room =
        source != study->own && study->source_count == 2 && strlen(difference) <= NAME_COLUMNS;
    return str("%s%s", str_shortened(source->name, NAME_COLUMNS),
               IF(has_room, " (%s)", difference));
}

const char *compared_axis_label(const struct study *study)
{
    bool is_by_wait = study->compared && strcmp(study->compared, RESULTS_WAIT) == 0;
    return is_by_wait ? "client wait" : "time without a working leader";
}
