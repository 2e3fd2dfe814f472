#include "sim/stored/baseline/contents.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/statistics.h"

void baseline_close(struct baseline *baseline)
{
    for (uint32_t i = 0; i < baseline->gated_count; i++)
        free(baseline->gated[i]);
    for (uint32_t i = 0; i < baseline->kept_count; i++) {
        free(baseline->kept[i]);
        free(baseline->values[i].items);
        free(baseline->values[i].starts);
    }
    free(baseline->program);
    free(baseline->text);
    free(baseline->runs);
    cJSON_Delete(baseline->defaults);
    cJSON_Delete(baseline->guards);
    cJSON_Delete(baseline->stability);
    *baseline = (struct baseline){0};
}

const char *outcome_name(uint32_t outcome)
{
    return outcome == OUTCOME_MISSED ? "expectations" : harm_at(outcome)->name;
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

double baseline_rounded(double value, const struct metric *metric)
{
    return floor(value * baseline_steps(metric) + 0.5) / baseline_steps(metric);
}

const char *figure_name(enum figure_id figure)
{
    static const char *const names[FIGURES] = {"p50", "p90", "p99", "p99.9", "mean"};
    return names[figure];
}

double baseline_figure(const struct baseline *baseline, const char *metric, enum figure_id figure)
{
    static const uint64_t per_thousand[FIGURE_MEAN] = {500, 900, 990, 999};
    uint32_t kept = 0;
    while (kept < baseline->kept_count && strcmp(baseline->kept[kept], metric) != 0)
        kept++;
    if (kept == baseline->kept_count)
        return NAN;
    const struct values_by_seed *values = &baseline->values[kept];
    size_t rows = values->starts[baseline_seeds(baseline)], count = 0;
    double *known = allocate(rows + 1, sizeof *known), sum = 0, value = NAN;
    for (size_t row = 0; row < rows; row++)
        if (!isnan(values->items[row]))
            sum += known[count++] = values->items[row];
    if (count && figure == FIGURE_MEAN)
        value = baseline_rounded(sum / (double)count, metric_named(metric).metric);
    else if (count >= (figure == FIGURE_P999 ? 1000 : 1))
        value = statistics_select(known, count,
                                  (size_t)quantile_rank(count, per_thousand[figure], 1000));
    free(known);
    return value;
}

uint64_t baseline_runs_with(const struct baseline *baseline, uint32_t outcome)
{
    uint64_t count = 0;
    for (uint64_t i = 0; i < baseline_seeds(baseline); i++)
        count += baseline->runs[i].outcomes >> outcome & 1;
    return count;
}
