/* Builds one series for each metric that a parameter study reports. A series holds the metric's
 * value for every parameter combination. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/study/matrix/matrix.h"

/* Initialises the next slot in matrix->metrics. The slot is kept only if the caller then increments
 * metric_count. */
static struct metric_series *begin_series(struct matrix *matrix, const char *title,
                                          enum judged_by source, uint32_t index)
{
    must(matrix->metric_count < METRIC_SERIES_MAX);
    struct metric_series *metric = &matrix->metrics[matrix->metric_count];
    *metric = (struct metric_series){
        .title = title, .source = source, .index = index, .worse = WORSE_HIGHER};
    return metric;
}

/* Keeps the series that begin_series prepared, by counting it, if any row has a value. */
static void keep_series_if_any_value(struct matrix *matrix)
{
    for (size_t row = 0; row < matrix->table.count; row++)
        if (matrix->metrics[matrix->metric_count].values[row][STATISTIC_TYPICAL].known) {
            matrix->metric_count++;
            return;
        }
}

/* Returns true if the column shows each run's failover_ms or convergence_ms. */
static bool is_longest_of_run(const struct matrix *matrix, enum quantity quantity)
{
    return !matrix->of_cold_starts &&
           (quantity == QUANTITY_FAILOVER || quantity == QUANTITY_CONVERGENCE);
}

/* Adds the series for a column of the results table, such as failover, unless it exists already. */
static void add_column_series(struct matrix *matrix, enum quantity quantity, enum judged_by source,
                              uint32_t index)
{
    for (uint32_t i = 0; i < matrix->metric_count; i++)
        if (matrix->metrics[i].key == quantity_key(quantity))
            return;
    bool of_producers = quantity == QUANTITY_WAIT && matrix->table.rows[0].of_producers;
    struct metric_series *metric = begin_series(
        matrix, of_producers ? "producer wait" : quantity_title(quantity), source, index);
    metric->key = quantity_key(quantity);
    metric->is_time = quantity != QUANTITY_CHURN;
    metric->in_table = true;
    if (is_longest_of_run(matrix, quantity)) {
        struct runs *runs = matrix->report->runs;
        metric->per_run = &runs->metrics[compare_ask(runs, str("%s_ms", metric->key))];
    }
    for (int statistic = 0; statistic < TABLE_STATISTICS; statistic++) {
        metric->names[statistic] = table_statistic_name(quantity, statistic);
        for (size_t row = 0; row < matrix->table.count; row++)
            metric->values[row][statistic] =
                table_shown_figures(&matrix->table.rows[row], quantity)[statistic];
    }
    keep_series_if_any_value(matrix);
}

/* Returns a percentile with its confidence interval. It is unknown if it falls on an unfinished
 * sample, or if it is above p50 and there are fewer than RESULT_P99_SAMPLES samples. */
static struct table_statistic percentile_with_interval(const struct drawn_samples *samples,
                                                       uint64_t percent)
{
    uint64_t rank = quantile_rank(samples->all, percent, 100);
    if (!rank || rank > samples->count || (percent > 50 && samples->all < RESULT_P99_SAMPLES))
        return (struct table_statistic){.known = false};
    const struct sorted_values sorted = {samples->items, samples->count, samples->all};
    return (struct table_statistic){
        .known = true,
        .value = samples->items[rank - 1],
        .bounds = result_quantile_bounds(sorted, samples->independent, percent)};
}

/* Fills the new series `metric` with each row's p50 and p99 (or mean) of the recorded metric at
 * `position` in runs->metrics. Keeps the series if any row has a value. */
static void fill_and_keep_series(struct matrix *matrix, struct metric_series *metric,
                                 uint32_t position)
{
    const struct compare_report *report = matrix->report;
    const struct asked_metric *recorded = &report->runs->metrics[position];
    bool by_mean = metric->source == JUDGED_BY_OUTAGES || metric->source == JUDGED_BY_FAILURES;
    metric->key = recorded->name;
    metric->names[STATISTIC_TYPICAL] = by_mean ? "mean" : "p50";
    metric->names[STATISTIC_TAIL] = by_mean ? NULL : "p99";
    metric->is_time = recorded->ref.metric->unit == UNIT_MS;
    metric->worse = recorded->ref.metric->worse;
    for (uint32_t side = report->first_row; side < report->side_count; side++) {
        struct table_statistic *values = metric->values[side - report->first_row];
        struct comparison own;
        compare_pairs(&own, report->runs, position, side, side);
        struct drawn_samples samples = samples_to_draw(own.samples);
        if (!by_mean) {
            values[STATISTIC_TYPICAL] = percentile_with_interval(&samples, 50);
            values[STATISTIC_TAIL] = percentile_with_interval(&samples, 99);
        } else if (samples.count) {
            values[STATISTIC_TYPICAL] =
                (struct table_statistic){true, .value = sample_mean(own.samples)};
        }
        free(samples.items);
        compare_close(&own);
    }
    keep_series_if_any_value(matrix);
}

/* Returns the column of the results table that shows the metric of this criterion (a default metric
 * from criteria.def). Returns QUANTITIES if no column shows it, or if `criterion` is NULL. */
static enum quantity table_column_of_criterion(const struct matrix *matrix,
                                               const struct criterion *criterion)
{
    const char *json_path = criterion && criterion->results[0] ? criterion->results[0] : "";
    const char *names[QUANTITIES] = {
        [QUANTITY_WAIT] = "failover.client_wait",
        [QUANTITY_FAILOVER] = matrix->of_partitions ? "partitions.failover" : "failover",
        [QUANTITY_CONVERGENCE] = matrix->of_partitions    ? "partitions.convergence"
                                 : matrix->of_cold_starts ? "convergence.cold_start"
                                                          : "convergence"};
    enum quantity quantity = 0;
    while (quantity < QUANTITIES && !(names[quantity] && strcmp(names[quantity], json_path) == 0))
        quantity++;
    return quantity;
}

/* The table's failover includes outages that ended without an election. If there are any, returns
 * the criterion that covers them too. Otherwise returns `index`. */
static uint32_t criterion_of_all_outages(const struct compare_report *report, uint32_t index)
{
    const struct chosen_criterion *items = report->criteria.items;
    const struct asked_metric *metrics = report->runs->metrics;
    for (uint32_t i = index; items[index].row->with_churn && i < report->criteria.count; i++)
        if (items[i].secondary &&
            metrics[items[i].metric].group == metrics[items[index].metric].group)
            return i;
    return index;
}

/* Adds the series for the compared metric at `index` in report->criteria. */
static void add_criterion_series(struct matrix *matrix, uint32_t index)
{
    const struct compare_report *report = matrix->report;
    const struct chosen_criterion *chosen = &report->criteria.items[index];
    const char *title = criteria_tolerance(&report->criteria, chosen, report->runs, 0).title;
    if (table_column_of_criterion(matrix, chosen->row) < QUANTITIES) {
        add_column_series(matrix, table_column_of_criterion(matrix, chosen->row),
                          JUDGED_BY_CRITERION, criterion_of_all_outages(report, index));
        return;
    }
    struct metric_series *metric =
        begin_series(matrix, title ? title : report->runs->metrics[chosen->metric].name,
                     JUDGED_BY_CRITERION, index);
    metric->named = !chosen->row;
    fill_and_keep_series(matrix, metric, chosen->metric);
}

/* Adds the series for time without a leader and for term churn. Neither is compared on its own:
 * their ratings come from the comparison of Raft election times, which is at `index` in
 * report->criteria. */
static void add_outages_and_churn(struct matrix *matrix, uint32_t index)
{
    const struct runs *runs = matrix->report->runs;
    for (uint32_t i = 0; i < runs->metric_count; i++)
        if (strcmp(runs->metrics[i].name, "outage.total_ms") == 0)
            fill_and_keep_series(
                matrix, begin_series(matrix, "time without a leader", JUDGED_BY_OUTAGES, index), i);
    if (!matrix->table.rows[0].of_partitions)
        add_column_series(matrix, QUANTITY_CHURN, JUDGED_BY_CHURN, index);
}

/* Adds a series for each compared metric. The order sets the priority: the summary reports the
 * first metric that changes. Startup times are added last. So are failover times if some parameter
 * combinations have no failover, because only the total time without a leader can then be compared
 * across all of them. */
static void add_all_criterion_series(struct matrix *matrix)
{
    const struct criteria *criteria = &matrix->report->criteria;
    bool all_fail_over = true;
    for (size_t row = 0; row < matrix->table.count; row++)
        all_fail_over &= matrix->table.rows[row].cause != NULL;
    for (int late = 0; late < 2; late++)
        for (uint32_t i = 0; i < criteria->count && !criteria->items[i].secondary; i++) {
            const struct criterion *criterion = criteria->items[i].row;
            enum outage_set outages = criterion ? criterion->episodes : OUTAGES_NONE;
            if (late ==
                (outages == OUTAGES_OF_START || (outages != OUTAGES_NONE && !all_fail_over)))
                add_criterion_series(matrix, i);
            if (!late && criterion && criterion->with_churn)
                add_outages_and_churn(matrix, i);
        }
}

/* Rows are also ranked by outages that are not their run's longest, which the table does not show.
 * Adds those under their own names, such as "failover[crash].total_ms". */
static void add_series_of_causes(struct matrix *matrix)
{
    const struct criteria *criteria = &matrix->report->criteria;
    for (uint32_t i = 0; i < criteria->count && !criteria->items[i].secondary; i++) {
        uint32_t position = criteria->items[i].metric;
        const char *name = matrix->report->runs->metrics[position].name;
        if (is_longest_of_run(matrix, table_column_of_criterion(matrix, criteria->items[i].row)))
            fill_and_keep_series(matrix, begin_series(matrix, name, JUDGED_BY_CRITERION, i),
                                 position);
    }
}

/* Adds the share of failed requests, if it is compared and any request failed. */
static void add_failure_series(struct matrix *matrix)
{
    const struct criteria *criteria = &matrix->report->criteria;
    for (uint32_t i = 0; i < criteria->count; i++) {
        const struct criterion *row = criteria->items[i].row;
        if (row && row->of_failures && runs_largest(matrix->report->runs, row->metric) > 0)
            fill_and_keep_series(
                matrix, begin_series(matrix, "share of failed requests", JUDGED_BY_FAILURES, i),
                criteria->items[i].metric);
    }
}

/* Adds a series for each harm that occurs, with the number of affected runs. If `irreversible` is
 * true, adds only the damage that time cannot undo: lost data and broken safety rules. Otherwise
 * adds only the other harms. */
static void add_harm_series(struct matrix *matrix, bool irreversible)
{
    for (enum harm_id id = 0; id < HARM_COUNT; id++) {
        if (irreversible != (harm_at(id)->kind == HARM_EVENT && !harms_have(HARMS_OF_SCENARIO, id)))
            continue;
        struct metric_series *metric = begin_series(matrix, "", JUDGED_BY_HARM, id);
        bool occurs = false;
        metric->title = str("number of runs that %s",
                            harm_summary_phrase(id, runs_failed_library(matrix->report->runs)));
        metric->key = harm_at(id)->name;
        metric->names[STATISTIC_TYPICAL] = "count";
        for (uint32_t row = 0; row < matrix->table.count; row++) {
            uint64_t runs = row_sweep(matrix, row)->harms[id].runs;
            metric->values[row][STATISTIC_TYPICAL] =
                (struct table_statistic){true, .value = (double)runs};
            occurs |= runs > 0;
        }
        matrix->metric_count += occurs;
    }
}

const double *matrix_failover_curve(const struct matrix *matrix, uint32_t row,
                                    double curve[CURVE_POINTS])
{
    const struct side *side = &matrix->report->runs->sides[matrix->report->first_row + row];
    const struct metric_ref ref = metric_named("failover_ms");
    const struct pooled samples = pool_samples(side->pool, &ref);
    for (size_t percent = 0; percent < CURVE_POINTS; percent++) {
        uint64_t rank =
            max_u64(quantile_rank(side->sweep.results.run_failover.count, percent, 100), 1);
        curve[percent] = rank <= samples.ended ? samples.items[rank - 1] : (double)INFINITY;
    }
    free(samples.items);
    return curve;
}

/* Fills matrix->metrics, most important first. Lost data and broken safety rules come before
 * durations such as failover time, which do not reveal them; only metrics chosen with --metric rank
 * higher. Other harms, such as a long outage, come after the durations, which describe them better
 * than a count of runs does. The remaining table columns come last. */
void matrix_add_series(struct matrix *matrix)
{
    static const enum quantity columns[] = {QUANTITY_WAIT, QUANTITY_FAILOVER, QUANTITY_CONVERGENCE,
                                            QUANTITY_CHURN};
    if (!matrix->has_named)
        add_harm_series(matrix, true);
    add_all_criterion_series(matrix);
    add_series_of_causes(matrix);
    add_failure_series(matrix);
    if (matrix->has_named)
        add_harm_series(matrix, true);
    add_harm_series(matrix, false);
    for (size_t i = 0; i < countof(columns); i++)
        add_column_series(matrix, columns[i], JUDGED_BY_NOTHING, 0);
}
