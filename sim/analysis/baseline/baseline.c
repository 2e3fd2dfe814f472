#include "sim/analysis/baseline/baseline.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

char *baseline_path(const char *scenario)
{
    struct text path = {0};
    size_t size = strlen(scenario);
    if (size > 5 && strcmp(scenario + size - 5, ".json") == 0)
        size -= 5;
    text_bytes(&path, scenario, size);
    text_add(&path, ".baseline");
    return path.data;
}

_Static_assert(3 + 1 + PHASE_COUNT <= GATED_MAX, "the default gates fit");

void baseline_gates(const struct scenario *plan, uint64_t seed, struct baseline *baseline)
{
    struct typical_failover_metrics usual = typical_failover_metrics_find(plan, seed);
    const char *total = text_of(&usual.raft);
    if (usual.partitions.count)
        baseline->gated[baseline->gated_count++] = copy_text(text_of(&usual.partitions));
    if (plan->layout.partition_count) {
        baseline->gated[baseline->gated_count++] = copy_text("partition.unavailable_ms");
        baseline->gated[baseline->gated_count++] = copy_text("produce.stall_ms");
    }
    baseline->gated[baseline->gated_count++] = copy_text(total);
    for (uint32_t i = 0; i < PHASE_COUNT; i++) {
        struct text phase = {0};
        text_bytes(&phase, total, (size_t)(strrchr(total, '.') - total) + 1);
        text_add(&phase, "%s_ms", phase_name(i));
        baseline->gated[baseline->gated_count++] = phase.data;
    }
    typical_failover_metrics_close(&usual);
}

/* `gated` is what baseline_gates made, which ends with a total and its phases, and then the extra
 * metric. */
const char *baseline_extra_metric(const struct baseline *baseline)
{
    uint32_t end = 0;
    for (uint32_t i = 0; i < baseline->gated_count && !end; i++) {
        struct metric_ref ref;
        if (metric_resolve(baseline->gated[i], &ref, NULL) && ref.metric->kind == METRIC_EPISODE)
            end = i + 1 + PHASE_COUNT;
    }
    return end < baseline->gated_count ? baseline->gated[baseline->gated_count - 1] : NULL;
}

/* The totals are used as they were saved, so that no run is needed to find them. */
void baseline_criteria(const struct baseline *baseline, struct runs *runs,
                       struct criteria *criteria)
{
    struct typical_failover_metrics usual = {0};
    for (uint32_t i = 0; i < baseline->gated_count && !usual.raft.count; i++) {
        const char *name = baseline->gated[i];
        enum metric_kind kind = runs->metrics[runs_ask(runs, name)].ref.metric->kind;
        if (kind == METRIC_PARTITION && i == 0)
            text_add(&usual.partitions, "%s", name);
        if (kind == METRIC_EPISODE)
            text_add(&usual.raft, "%s", name);
    }
    const char *extra = baseline_extra_metric(baseline);
    if (extra)
        criteria_add_named(criteria, runs, extra);
    if (usual.raft.count)
        criteria_add_defaults_for_cause(criteria, runs, &usual);
    typical_failover_metrics_close(&usual);
}

void baseline_close(struct baseline *baseline)
{
    for (uint32_t i = 0; i < baseline->gated_count; i++)
        free(baseline->gated[i]);
    for (uint32_t i = 0; i < baseline->kept_count; i++)
        free(baseline->kept[i]);
    free(baseline->program);
    free(baseline->text);
    *baseline = (struct baseline){0};
}

void baseline_ask(const struct baseline *baseline, struct runs *runs, uint32_t *metrics)
{
    for (uint32_t i = 0; i < baseline->kept_count; i++)
        runs_ask(runs, baseline->kept[i]);
    for (uint32_t i = 0; i < baseline->gated_count; i++)
        metrics[i] = compare_ask(runs, baseline->gated[i]);
}

void baseline_round(struct runs *runs, uint32_t side)
{
    for (uint32_t i = 0; i < runs->metric_count; i++) {
        const struct asked_metric *metric = &runs->metrics[i];
        const struct side_rows *rows = &runs->sides[side].rows[metric->table];
        uint32_t width = runs->tables[metric->table].width;
        for (size_t row = 0; row < rows->count; row++) {
            double *item = &rows->items[row * width + metric->column];
            if (isfinite(*item))
                *item = floor(*item * baseline_steps(metric->ref.metric) + 0.5) /
                        baseline_steps(metric->ref.metric);
        }
    }
}

double baseline_steps(const struct metric *metric)
{
    switch (metric->unit) {
    case UNIT_MS:
        return 1000;
    case UNIT_COUNT:
        return 1;
    case UNIT_FRACTION:
    case UNIT_PER_MINUTE:
    case UNIT_PER_SECOND:
        break;
    }
    return 1000000;
}
