/* Charts the latency curve: the percentage of failovers that had ended by each time. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/show/objectives.h"
#include "sim/show/tally.h"
#include "sim/study/compare/limit_charts.h"
#include "sim/study/report/chart.h"

struct curve {
    const char *name;
    struct drawn_samples samples;
    const char *metric; /* NULL if its objectives are not marked */
};
enum { OTHERS = 2 };

/* Finds the curves to draw next to the main one: the client wait, and either the other kind of
 * leader's failover or the second failover cause. Returns their number. */
static uint32_t find_extra_curves(const struct study *study, struct curve *others)
{
    const struct results *results = &study->sweep->results;
    const struct leader_results *raft = &results->raft;
    uint32_t count = 0;
    if (!results_main_failover(results))
        return 0;
    if (results->waits.count && !results->waits.unended)
        others[count++] = (struct curve){results->producers ? "producer wait" : "client wait",
                                         chart_samples(study->sweep, RESULTS_WAIT), RESULTS_WAIT};
    if (results->partitions.cause_count && results_main_failover(results) == raft->failover)
        others[count++] = (struct curve){
            "partitions", failover_samples(study, results->partitions.failover[0].name, true),
            NULL};
    else if (results->partitions.cause_count && raft->cause_count)
        others[count++] =
            (struct curve){results->controller ? "controller" : "Raft leader",
                           failover_samples(study, raft->failover[0].name, false), NULL};
    else if (raft->cause_count > 1 && !raft->failover[1].planned)
        others[count++] = (struct curve){
            raft->failover[1].name, failover_samples(study, raft->failover[1].name, false), NULL};
    return count;
}

/* Marks the point (`ms`, `percent`) with `name` and the duration. Does nothing if `ms` is NaN. */
static void add_time_mark(struct diagram *diagram, const char *name, double ms, double percent)
{
    if (!isnan(ms))
        diagram_mark(diagram, (double[]){ms, percent}, BLUE, str("%s %s", name, str_span_ms(ms)));
}

/* Marks the percentile of the objective that decided the verdict, if that is about `metric`.
 * Returns its name, or "". */
static const char *mark_deciding_percentile(const struct study *study, const char *metric,
                                            struct diagram *diagram)
{
    const struct objective_answer *answer = sweep_grounds(study->sweep).objective;
    if (!answer || answer->objective->window || strcmp(answer->objective->metric, metric) != 0)
        return "";
    const char *statistic = answer->objective->statistic;
    return chart_mark_percentile(diagram, statistic, answer->value, answer->value_text, BLUE)
               ? statistic
               : "";
}

static void add_percentile_marks(const struct study *study, const struct latency *latency,
                                 struct diagram *diagram)
{
    const struct drawn_samples *samples = &latency->samples;
    const char *marked = mark_deciding_percentile(study, latency->metric, diagram);
    if (samples->all > 1 && strcmp(marked, "p50") != 0)
        add_time_mark(diagram, "p50", sample_at(samples, 50), 50);
    if (samples->all >= RESULT_P99_SAMPLES && strcmp(marked, "p99") != 0)
        add_time_mark(diagram, "p99", sample_at(samples, 99), 99);
    add_time_mark(diagram, "longest", sample_at(samples, 100), 100);
}

/* Marks the objectives on a curve's metric, and widens `range` to hold their limits. */
static void add_limits(const struct study *study, const char *metric, enum colour colour,
                       double range[2], struct diagram *diagram)
{
    const struct objective_answers *answers = &study->sweep->objectives;
    for (uint32_t i = 0; metric && i < answers->count; i++) {
        const struct objective_answer *answer = &answers->items[i];
        const struct expectation *objective = answer->objective;
        if (objective->window || strcmp(objective->metric, metric) != 0 ||
            !is_on_scale_of_samples(objective->statistic))
            continue;
        chart_limit(diagram, objective->statistic, answer->limit,
                    objective_state_name(answer->state), colour);
        range[0] = fmin(range[0], answer->limit->number);
        range[1] = fmax(range[1], answer->limit->number);
    }
}

/* `others` are the curves beside the main one. */
static struct chart_words describe_curves(const struct latency *latency, const struct curve *others,
                                          uint32_t count, const struct axis *x)
{
    struct strs captions = STRS("The steeper the curve, the more predictable the time.");
    struct strs ranges = STRS(
        str("%s (%s): %s", latency->title, latency->name, sample_range_text(&latency->samples, x)));
    bool all_vertical = is_vertical_line(&latency->samples, x);
    for (const struct curve *other = others; other < others + count; other++) {
        if (!other->samples.count)
            continue;
        all_vertical &= is_vertical_line(&other->samples, x);
        strs_add(&ranges, str("%s: %s", other->name, sample_range_text(&other->samples, x)));
        strs_add(&captions, str("The curve \"%s\" shows %s.", other->name,
                                other->metric ? "the longest wait in each run"
                                              : "only the failovers of that kind"));
    }
    strs_add(&captions, IF(ranges.count > 1, "A mark has the colour of its curve."));
    return (struct chart_words){strs_join(captions, " "),
                                all_vertical ? str("%s.", strs_join(ranges, "; ")) : NULL};
}

/* Adds the percentile curve of `latency`, and related curves such as the client wait. */
static struct chart_words add_curves_and_fit_x_axis(const struct study *study,
                                                    const struct latency *latency,
                                                    struct diagram *diagram)
{
    static const enum colour colours[OTHERS] = {VERMILION, GREEN};
    const struct drawn_samples *samples = &latency->samples;
    struct curve others[OTHERS] = {{0}};
    uint32_t count = find_extra_curves(study, others);
    double range[] = {samples->items[0], samples->items[samples->count - 1]};
    series_percentiles(diagram_add(diagram, SERIES_LINE, BLUE, latency->name), samples);
    add_limits(study, latency->metric, BLUE, range, diagram);
    must(count <= OTHERS);
    for (uint32_t i = 0; i < count; i++) {
        const struct drawn_samples *other = &others[i].samples;
        if (other->count) {
            range[0] = fmin(range[0], other->items[0]);
            range[1] = fmax(range[1], other->items[other->count - 1]);
            series_percentiles(diagram_add(diagram, SERIES_LINE, colours[i], others[i].name),
                               other);
            add_limits(study, others[i].metric, colours[i], range, diagram);
        }
    }
    diagram->x = time_axis(count ? "duration" : latency->axis.label, range[0],
                           samples->items[samples->count / 2], range[1]);
    const struct chart_words words = describe_curves(latency, others, count, &diagram->x);
    for (uint32_t i = 0; i < count; i++)
        free(others[i].samples.items);
    return words;
}

static struct chart_words fill_latency_percentile_chart(const struct study *study,
                                                        struct diagram *diagram)
{
    struct latency latency = chart_latency(study);
    const struct drawn_samples *samples = &latency.samples;
    if (!samples->count)
        return (struct chart_words){0};
    text_add(&diagram->title, "%s: percentiles", latency.title);
    chart_note(study, diagram);
    text_add(&diagram->note, ", n = %s", str_count(samples->all));
    if (samples->count < samples->all)
        text_add(&diagram->note, ", %s unfinished", str_count(samples->all - samples->count));
    diagram->y = (struct axis){.label = "percentile (%)", .percent = true, .to = 103};
    const struct chart_words words = add_curves_and_fit_x_axis(study, &latency, diagram);
    add_percentile_marks(study, &latency, diagram);
    free(samples->items);
    bool is_omitted = study->omits_cold_start && !results_main_failover(&study->sweep->results);
    return is_omitted ? (struct chart_words){.sentence = ""} : words;
}

const struct chart chart_distribution = {
    .name = "distribution",
    .place = PLACE_TIMES,
    .answers = ANSWERS_WHAT,
    .fill = fill_latency_percentile_chart,
};
