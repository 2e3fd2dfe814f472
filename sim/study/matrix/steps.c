/* Compares pairs of parameter combinations (rows), to find which metrics change with each
 * parameter. */
#include <math.h>
#include <string.h>

#include "sim/study/matrix/matrix.h"

/* ---- two rows ---- */

/* Copies `delta`, a change between two parameter combinations, to `slot` only if the output would
 * show it: the two rounded values must differ, and in the direction of its rating. */
static void store_change_if_visible(struct metric_delta *slot, struct metric_delta delta)
{
    const struct metric_series *metric = delta.metric;
    const struct table_statistic *ends = delta.values;
    bool rises = is_increase(&delta);
    enum rating seen = metric->worse == WORSE_NEITHER             ? RATING_DIFFERS
                       : rises == (metric->worse == WORSE_HIGHER) ? RATING_WORSE
                                                                  : RATING_BETTER;
    if (ends[0].known && ends[1].known && delta.rating == seen &&
        strcmp(table_format_statistic(ends[0], metric->is_time),
               table_format_statistic(ends[1], metric->is_time)) != 0)
        *slot = delta;
}

/* Stores the change in a metric's typical value (p50, mean or count) or its p99 in
 * deltas[statistic], unless rounding hides the change. The two values come from the metric's
 * series. */
static void store_typical_or_p99_change(struct metric_delta *deltas, struct metric_delta delta,
                                        int statistic, enum rating rating)
{
    delta.rating = rating;
    delta.statistic = delta.metric->names[statistic];
    for (int end = 0; end < 2; end++)
        delta.values[end] = delta.metric->values[delta.rows[end]][statistic];
    store_change_if_visible(&deltas[statistic], delta);
}

/* Stores the change in p90 or the mean in `slot`, unless rounding hides the change. A metric's
 * series lacks these statistics, so the two values come from `change`. */
static void store_p90_or_mean_change(struct metric_delta *slot, struct metric_delta delta,
                                     const struct change *change)
{
    delta.rating = change->judged;
    delta.statistic = change->name;
    delta.values[0] = (struct table_statistic){change->a.known, .value = change->a.number};
    delta.values[1] = (struct table_statistic){change->b.known, .value = change->b.number};
    store_change_if_visible(slot, delta);
}

/* Stores the changes in one metric's p50, p99, p90 and mean in `deltas`. Stores nothing if safety
 * was broken. Also stores nothing if the total outage time decided the comparison, unless exactly
 * one of the two medians is a lower bound. */
static void store_percentile_and_mean_changes(struct metric_delta *deltas,
                                              struct metric_delta delta, const struct comparison *c)
{
    const struct change *changes = c->changes;
    enum rating typical = changes[changes[CHANGE_P50].bounded ? CHANGE_P50 : CHANGE_SEED].judged;
    bool is_open = delta.metric->values[delta.rows[0]][STATISTIC_TYPICAL].at_least !=
                   delta.metric->values[delta.rows[1]][STATISTIC_TYPICAL].at_least;
    if (c->verdict == RATING_UNSAFE || (c->by_outages && !is_open))
        return;
    store_typical_or_p99_change(deltas, delta, STATISTIC_TYPICAL, is_open ? c->verdict : typical);
    store_typical_or_p99_change(deltas, delta, STATISTIC_TAIL, changes[CHANGE_P99].judged);
    store_p90_or_mean_change(&deltas[STATISTIC_P90], delta, &changes[CHANGE_P90]);
    store_p90_or_mean_change(&deltas[STATISTIC_MEAN], delta, &changes[CHANGE_MEAN]);
}

/* Stores in `deltas` how each statistic of one metric changes between two parameter combinations.
 * `delta` names the metric and the combinations; `verdict` is their comparison. */
static void store_changes_of_metric(struct metric_delta *deltas, struct metric_delta delta,
                                    const struct change_verdict *verdict)
{
    const struct metric_series *metric = delta.metric;
    if (metric->source == JUDGED_BY_HARM) {
        store_typical_or_p99_change(deltas, delta, STATISTIC_TYPICAL,
                                    verdict->harms.rows[metric->index].rating);
        return;
    }
    const struct comparison *c = &verdict->comparisons[metric->index];
    if (metric->source == JUDGED_BY_CRITERION && metric->per_run) {
        /* Compare the values that the table shows. They are null if an outage never ended, so the
         * criterion still decides for such runs. */
        struct comparison own;
        compare_sides(&own, c->runs, (uint32_t)(metric->per_run - c->runs->metrics), c->sides,
                      c->tolerance);
        own.verdict = c->verdict;
        own.by_outages = c->by_outages;
        store_percentile_and_mean_changes(deltas, delta, &own);
        compare_close(&own);
    } else if (metric->source == JUDGED_BY_CRITERION) {
        store_percentile_and_mean_changes(deltas, delta, c);
    } else if (metric->source == JUDGED_BY_CHURN) {
        for (int rate = RATE_TERMS; rate <= RATE_DISRUPTED; rate++)
            store_typical_or_p99_change(deltas, delta, STATISTIC_TYPICAL, c->rates[rate].judged);
    } else if (metric->source != JUDGED_BY_NOTHING) {
        store_typical_or_p99_change(deltas, delta, STATISTIC_TYPICAL,
                                    metric->source == JUDGED_BY_OUTAGES ? c->outage.judged
                                                                        : c->verdict);
    }
}

/* Compares two parameter combinations. The result is cached in `matrix`. */
const struct row_change *matrix_compare_rows(const struct matrix *matrix, uint32_t from,
                                             uint32_t to)
{
    const struct compare_report *report = matrix->report;
    struct row_change **kept = &matrix->changes[from * matrix->table.count + to];
    if (*kept)
        return *kept;
    struct row_change *change = *kept =
        allocate(1, sizeof *change + matrix->metric_count * sizeof *change->deltas);
    if (from == to)
        return change;
    double tolerance = report->judged ? report->variants[1].change.deciding->tolerance.share : 0;
    struct change_verdict verdict = judge_change(&(struct change_request){
        report->runs,
        &report->criteria,
        report->first_row + from,
        report->first_row + to,
        tolerance,
        JUDGE_RUNS,
        {&matrix_row_variant(matrix, from)->objectives,
         &matrix_row_variant(matrix, to)->objectives},
        .with_paired_median = judges_paired_median(report->is_gate, tolerance)});
    change->rating = change_trades_data(&verdict) ? RATING_MIXED : verdict.rating;
    change->weaker_acks = verdict.harms.acks.rating == RATING_WORSE;
    change->fails_checks = verdict.harms.rows[ROW_MISSED].rating == RATING_WORSE;
    for (uint32_t i = 0; i < matrix->metric_count; i++)
        store_changes_of_metric(change->deltas[i],
                                (struct metric_delta){&matrix->metrics[i], .rows = {from, to}},
                                &verdict);
    change_close(&verdict);
    return change;
}

const struct metric_delta *matrix_main_change(const struct matrix *matrix, uint32_t from,
                                              uint32_t to, enum rating rating)
{
    const struct row_change *change = matrix_compare_rows(matrix, from, to);
    for (uint32_t i = 0; i < matrix->metric_count; i++)
        for (const struct metric_delta *delta = change->deltas[i];
             delta < change->deltas[i] + STATISTIC_COUNT; delta++)
            if (delta->rating == rating)
                return delta;
    return NULL;
}

/* ---- one parameter ---- */

bool rows_differ_only_in_parameter(const struct matrix *matrix, uint32_t first, uint32_t second,
                                   uint32_t axis)
{
    const struct compare_report *report = matrix->report;
    for (uint32_t other = 0; other < report->axis_count; other++)
        if (other != axis && parameter_value_index(report, first, other) !=
                                 parameter_value_index(report, second, other))
            return false;
    return true;
}

/* Returns true if these two rows are compared to find a parameter's effect. A numeric value is
 * compared only with its neighbours and with both ends of the range. Comparing all pairs would be
 * slow, and would find more changes by chance. */
static bool should_compare_rows(const struct matrix *matrix, uint32_t from, uint32_t to,
                                uint32_t axis)
{
    uint32_t low = matrix_value_rank(matrix, from, axis),
             high = matrix_value_rank(matrix, to, axis);
    return low < high && rows_differ_only_in_parameter(matrix, from, to, axis) &&
           (low == 0 || high == low + 1 || high + 1 == matrix->report->axes[axis].count ||
            !matrix->scales[axis].numeric);
}

/* Returns the size of the change, or -1 if `delta` is NULL, so that any change is larger. */
static double absolute_change(const struct metric_delta *delta)
{
    return delta ? fabs(delta->values[1].value - delta->values[0].value) : -1;
}

const struct metric_delta *matrix_much_larger_change(const struct matrix *matrix,
                                                     const struct metric_delta *delta)
{
    enum { FAR_LARGER = 3 };
    const struct row_change *change = matrix_compare_rows(matrix, delta->rows[0], delta->rows[1]);
    for (uint32_t i = 0; delta->metric->is_time && i < matrix->metric_count; i++) {
        const struct metric_delta *median = change->deltas[i];
        if (median->metric && median->metric->is_time && median->rating == delta->rating &&
            absolute_change(median) > FAR_LARGER * absolute_change(delta))
            return median;
    }
    return NULL;
}

/* Finds the largest rise and the largest fall in one statistic of one metric, such as the p50 of
 * the failover time, as parameter `axis` varies. */
static struct trend trend_of_statistic(const struct matrix *matrix, uint32_t axis, uint32_t metric,
                                       int statistic)
{
    /* [0] is the largest fall, [1] the largest rise. */
    const struct metric_delta *largest[2] = {NULL, NULL};
    struct trend trend = {.rating = RATING_SAME};
    for (uint32_t from = 0; from < matrix->table.count; from++)
        for (uint32_t to = 0; to < matrix->table.count; to++) {
            if (!should_compare_rows(matrix, from, to, axis))
                continue;
            const struct row_change *change = matrix_compare_rows(matrix, from, to);
            const struct metric_delta *delta = &change->deltas[metric][statistic];
            trend.rating = rating_worst(trend.rating, change->rating);
            if (delta->metric &&
                absolute_change(delta) > absolute_change(largest[is_increase(delta)]))
                largest[is_increase(delta)] = delta;
        }
    bool rises = absolute_change(largest[1]) >= absolute_change(largest[0]);
    trend.delta = largest[rises];
    trend.reverse = largest[!rises];
    return trend;
}

/* Finds the first metric in matrix->metrics (the most important one) that changes significantly as
 * parameter `axis` varies. Returns that metric's largest rise and largest fall. If the user gave
 * --metric, only those metrics are searched. */
struct trend matrix_trend(const struct matrix *matrix, uint32_t axis)
{
    struct trend trend = {.rating = RATING_SAME};
    for (uint32_t i = 0; i < matrix->metric_count && matrix->metrics[i].named == matrix->has_named;
         i++)
        for (int statistic = 0; !trend.delta && statistic < STATISTIC_COUNT; statistic++)
            trend = trend_of_statistic(matrix, axis, i, statistic);
    return trend;
}
