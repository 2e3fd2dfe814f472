/* Collects the results that a study can report, ordered by their importance for a verdict. */
#include <stdlib.h>
#include <string.h>

#include "sim/analysis/matrix/matrix.h"

/* Initialises the next slot in matrix->results. The slot is kept only if the caller then
 * increments result_count. */
static struct result_series *begin_series(struct matrix *matrix, const char *title,
                                          enum judged_by source, uint32_t index)
{
    must(matrix->result_count < RESULT_SERIES_MAX);
    struct result_series *result = &matrix->results[matrix->result_count];
    *result = (struct result_series){.source = source, .index = index, .worse = WORSE_HIGHER};
    snprintf(result->title, sizeof result->title, "%s", title);
    return result;
}

static void keep_series_if_any_value(struct matrix *matrix)
{
    for (size_t row = 0; row < matrix->table.count; row++)
        if (matrix->results[matrix->result_count].figures[row][FIGURE_TYPICAL].known) {
            matrix->result_count++;
            return;
        }
}

/* Adds the series for a column of the table, unless it exists already. */
static void add_column_series(struct matrix *matrix, enum quantity quantity, enum judged_by source,
                              uint32_t index)
{
    for (uint32_t i = 0; i < matrix->result_count; i++)
        if (matrix->results[i].key == quantity_key(quantity))
            return;
    bool of_producers = quantity == QUANTITY_WAIT && matrix->table.rows[0].of_producers;
    struct result_series *result = begin_series(
        matrix, of_producers ? "producer wait" : quantity_title(quantity), source, index);
    result->key = quantity_key(quantity);
    result->is_time = quantity != QUANTITY_CHURN;
    result->in_table = true;
    for (int figure = 0; figure < TABLE_FIGURES; figure++) {
        result->names[figure] = figure_name(quantity, figure);
        for (size_t row = 0; row < matrix->table.count; row++)
            result->figures[row][figure] = matrix->table.rows[row].figures[quantity][figure];
    }
    keep_series_if_any_value(matrix);
}

static struct table_figure percentile_with_interval(const struct drawn_samples *samples,
                                                    uint64_t percent)
{
    uint64_t rank = quantile_rank(samples->all, percent, 100);
    if (!rank || rank > samples->count || (percent > 50 && samples->all < RESULT_P99_SAMPLES))
        return (struct table_figure){.known = false};
    const struct sorted_values sorted = {samples->items, samples->count, samples->all};
    return (struct table_figure){.known = true,
                                 .value = samples->items[rank - 1],
                                 .bounds =
                                     result_quantile_bounds(sorted, samples->independent, percent)};
}

static void fill_series_from_metric(struct matrix *matrix, struct result_series *result,
                                    uint32_t position)
{
    const struct compare_report *report = matrix->report;
    const struct asked_metric *metric = &report->runs->metrics[position];
    bool by_mean = result->source == JUDGED_BY_OUTAGES;
    result->key = metric->name;
    result->names[FIGURE_TYPICAL] = by_mean ? "mean" : "p50";
    result->names[FIGURE_TAIL] = by_mean ? NULL : "p99";
    result->is_time = metric->ref.metric->unit == UNIT_MS;
    result->worse = metric->ref.metric->worse;
    for (uint32_t side = report->first_row; side < report->side_count; side++) {
        struct table_figure *figures = result->figures[side - report->first_row];
        struct comparison own;
        compare_pairs(&own, report->runs, position, side, side);
        struct drawn_samples samples = samples_to_draw(own.samples);
        if (!by_mean) {
            figures[FIGURE_TYPICAL] = percentile_with_interval(&samples, 50);
            figures[FIGURE_TAIL] = percentile_with_interval(&samples, 99);
        } else if (samples.count) {
            figures[FIGURE_TYPICAL] =
                (struct table_figure){true, .value = sample_mean(own.samples)};
        }
        free(samples.items);
        compare_close(&own);
    }
    keep_series_if_any_value(matrix);
}

/* Returns the column of the table that a criterion judges, or QUANTITIES. */
static enum quantity table_column_of_criterion(const struct matrix *matrix,
                                               const struct criterion *row)
{
    const char *result = row && row->results[0] ? row->results[0] : "";
    const char *names[QUANTITIES] = {
        [QUANTITY_WAIT] = "failover.client_wait",
        [QUANTITY_FAILOVER] = matrix->of_partitions ? "partitions.failover" : "failover",
        [QUANTITY_CONVERGENCE] = matrix->of_partitions    ? "partitions.convergence"
                                 : matrix->of_cold_starts ? "convergence.cold_start"
                                                          : "convergence"};
    enum quantity quantity = 0;
    while (quantity < QUANTITIES && !(names[quantity] && strcmp(names[quantity], result) == 0))
        quantity++;
    return quantity;
}

static void add_criterion_series(struct matrix *matrix, uint32_t index)
{
    const struct compare_report *report = matrix->report;
    const struct chosen_criterion *chosen = &report->criteria.items[index];
    const char *title = criteria_tolerance(&report->criteria, chosen, report->runs, 0).title;
    if (table_column_of_criterion(matrix, chosen->row) < QUANTITIES) {
        add_column_series(matrix, table_column_of_criterion(matrix, chosen->row),
                          JUDGED_BY_CRITERION, index);
        return;
    }
    struct result_series *result =
        begin_series(matrix, title ? title : report->runs->metrics[chosen->metric].name,
                     JUDGED_BY_CRITERION, index);
    result->named = !chosen->row;
    fill_series_from_metric(matrix, result, chosen->metric);
}

/* Adds the series for time without a leader and for term churn. Both are judged as part of
 * criterion `index`, which compares Raft elections. */
static void add_outages_and_churn(struct matrix *matrix, uint32_t index)
{
    const struct runs *runs = matrix->report->runs;
    for (uint32_t i = 0; i < runs->metric_count; i++)
        if (strcmp(runs->metrics[i].name, "outage.total_ms") == 0)
            fill_series_from_metric(
                matrix, begin_series(matrix, "time without a leader", JUDGED_BY_OUTAGES, index), i);
    if (!matrix->table.rows[0].of_partitions)
        add_column_series(matrix, QUANTITY_CHURN, JUDGED_BY_CHURN, index);
}

/* Adds a series for each compared metric. If some parameter combinations have no failover, failover
 * times are hard to compare, so they are added after the time without a leader. */
static void add_all_criterion_series(struct matrix *matrix)
{
    const struct criteria *criteria = &matrix->report->criteria;
    bool all_fail_over = true;
    for (size_t row = 0; row < matrix->table.count; row++)
        all_fail_over &= matrix->table.rows[row].cause != NULL;
    for (int late = 0; late < 2; late++)
        for (uint32_t i = 0; i < criteria->count; i++) {
            const struct criterion *row = criteria->items[i].row;
            enum episode_set episodes = row ? row->episodes : EPISODES_NONE;
            if (late ==
                (episodes == EPISODES_OF_START || (episodes != EPISODES_NONE && !all_fail_over)))
                add_criterion_series(matrix, i);
            if (!late && row && row->with_churn)
                add_outages_and_churn(matrix, i);
        }
}

/* Adds a series that counts the affected runs for each harm that occurs. `events` selects harms
 * such as lost data (true) or all other harms (false). */
static void add_harm_series(struct matrix *matrix, bool events)
{
    for (enum harm_id id = 0; id < HARM_COUNT; id++) {
        if (events != (harm_at(id)->kind == HARM_EVENT && !harms_have(HARMS_OF_SCENARIO, id)))
            continue;
        struct result_series *result = begin_series(matrix, "", JUDGED_BY_HARM, id);
        bool occurs = false;
        snprintf(result->title, sizeof result->title, "number of runs that %s",
                 harm_summary_phrase(id, runs_failed_library(matrix->report->runs)));
        result->key = harm_at(id)->name;
        result->names[FIGURE_TYPICAL] = "count";
        for (size_t row = 0; row < matrix->table.count; row++) {
            uint64_t runs = matrix->outcomes[row].with_harm[id].runs;
            result->figures[row][FIGURE_TYPICAL] =
                (struct table_figure){true, .value = (double)runs};
            occurs |= runs > 0;
        }
        matrix->result_count += occurs;
    }
}

/* Collects all results that the study can report, most important first. Harms such as lost data or
 * broken safety come before the times, because times do not reveal them. Other harms come last,
 * because the times describe them better than a count of runs does. */
void matrix_add_series(struct matrix *matrix)
{
    static const enum quantity columns[] = {QUANTITY_WAIT, QUANTITY_FAILOVER, QUANTITY_CONVERGENCE,
                                            QUANTITY_CHURN};
    if (!matrix->has_named)
        add_harm_series(matrix, true);
    add_all_criterion_series(matrix);
    if (matrix->has_named)
        add_harm_series(matrix, true);
    add_harm_series(matrix, false);
    for (size_t i = 0; i < countof(columns); i++)
        add_column_series(matrix, columns[i], JUDGED_BY_NOTHING, 0);
}
