/* Compares pairs of parameter combinations (rows), and finds the most important result that each
 * parameter changes. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/analysis/matrix/matrix.h"

/* ---- two rows ---- */

/* Stores `step`, a change between two parameter combinations, only if the output would show it: the
 * two rounded values must differ, and in the direction of its rating. */
static void store_change_if_visible(struct row_step *steps, struct row_step step)
{
    const struct result_series *result = step.result;
    const struct table_figure *ends = step.figures;
    bool rises = step_rises(&step);
    enum rating seen = result->worse == WORSE_NEITHER             ? RATING_DIFFERS
                       : rises == (result->worse == WORSE_HIGHER) ? RATING_WORSE
                                                                  : RATING_BETTER;
    if (ends[0].known && ends[1].known && step.rating == seen &&
        strcmp(figure_text(ends[0], result->is_time).text,
               figure_text(ends[1], result->is_time).text) != 0)
        *steps = step;
}

/* Stores the change in one statistic of the study's table, such as p50, between two parameter
 * combinations. */
static void store_table_value_change(struct row_step *steps, struct row_step step, int figure,
                                     enum rating rating)
{
    step.rating = rating;
    step.statistic = step.result->names[figure];
    for (int end = 0; end < 2; end++)
        step.figures[end] = step.result->figures[step.rows[end]][figure];
    store_change_if_visible(&steps[figure], step);
}

static void store_statistic_change(struct row_step *kept, struct row_step step,
                                   const struct change *change)
{
    step.rating = change->judged;
    step.statistic = change->name;
    step.figures[0] = (struct table_figure){change->a.known, .value = change->a.number};
    step.figures[1] = (struct table_figure){change->b.known, .value = change->b.number};
    store_change_if_visible(kept, step);
}

static void store_criterion_changes(struct row_step *steps, struct row_step step,
                                    const struct comparison *c)
{
    const struct change *changes = c->changes;
    enum rating typical = changes[changes[CHANGE_P50].bounded ? CHANGE_P50 : CHANGE_SEED].judged;
    bool is_open = step.result->figures[step.rows[0]][FIGURE_TYPICAL].at_least !=
                   step.result->figures[step.rows[1]][FIGURE_TYPICAL].at_least;
    if (c->verdict == RATING_UNSAFE || (c->by_outages && !is_open))
        return;
    store_table_value_change(steps, step, FIGURE_TYPICAL, is_open ? c->verdict : typical);
    store_table_value_change(steps, step, FIGURE_TAIL, changes[CHANGE_P99].judged);
    store_statistic_change(&steps[STEP_P90], step, &changes[CHANGE_P90]);
    store_statistic_change(&steps[STEP_MEAN], step, &changes[CHANGE_MEAN]);
}

static void store_result_changes(struct row_step *steps, struct row_step step,
                                 const struct change_verdict *verdict)
{
    uint32_t at = step.result->index;
    switch (step.result->source) {
    case JUDGED_BY_CRITERION:
        store_criterion_changes(steps, step, &verdict->comparisons[at]);
        break;
    case JUDGED_BY_OUTAGES:
        store_table_value_change(steps, step, FIGURE_TYPICAL,
                                 verdict->comparisons[at].outage.judged);
        break;
    case JUDGED_BY_CHURN:
        for (int rate = RATE_TERMS; rate <= RATE_DISRUPTED; rate++)
            store_table_value_change(steps, step, FIGURE_TYPICAL,
                                     verdict->comparisons[at].rates[rate].judged);
        break;
    case JUDGED_BY_HARM:
        store_table_value_change(steps, step, FIGURE_TYPICAL, verdict->harms.rows[at].rating);
        break;
    case JUDGED_BY_NOTHING:
        break;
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
        allocate(1, sizeof *change + matrix->result_count * sizeof *change->steps);
    if (from == to)
        return change;
    struct change_verdict verdict = change_judge_combinations(
        report->runs, &report->criteria, report->first_row + from, report->first_row + to,
        report->judged ? report->variants[1].change.deciding->tolerance.share : 0);
    change_weigh_objectives(&verdict, &matrix_row_scenario(matrix, from)->objectives,
                            &matrix_row_scenario(matrix, to)->objectives);
    change->rating = verdict.rating;
    change->weaker_acks = verdict.harms.acks.rating == RATING_WORSE;
    change->fails_checks = verdict.harms.rows[ROW_MISSED].rating == RATING_WORSE;
    for (uint32_t i = 0; i < matrix->result_count; i++)
        store_result_changes(change->steps[i],
                             (struct row_step){&matrix->results[i], .rows = {from, to}}, &verdict);
    change_close(&verdict);
    return change;
}

/* Returns the most important change with this rating between two parameter combinations, or
 * NULL. */
const struct row_step *matrix_main_change(const struct matrix *matrix, uint32_t from, uint32_t to,
                                          enum rating rating)
{
    const struct row_change *change = matrix_compare_rows(matrix, from, to);
    for (uint32_t i = 0; i < matrix->result_count; i++)
        for (const struct row_step *step = change->steps[i]; step < change->steps[i] + STEPS;
             step++)
            if (step->rating == rating)
                return step;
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

static double absolute_change(const struct row_step *step)
{
    return step ? fabs(step->figures[1].value - step->figures[0].value) : -1;
}

/* Returns another duration that changes the same way as `step`, but by far more; or NULL. */
const struct row_step *matrix_much_larger_change(const struct matrix *matrix,
                                                 const struct row_step *step)
{
    enum { FAR_LARGER = 3 };
    const struct row_change *change = matrix_compare_rows(matrix, step->rows[0], step->rows[1]);
    for (uint32_t i = 0; step->result->is_time && i < matrix->result_count; i++) {
        const struct row_step *median = change->steps[i];
        if (median->result && median->result->is_time && median->rating == step->rating &&
            absolute_change(median) > FAR_LARGER * absolute_change(step))
            return median;
    }
    return NULL;
}

static struct trend trend_of_statistic(const struct matrix *matrix, uint32_t axis, uint32_t result,
                                       int statistic)
{
    /* [0] is the largest fall, [1] the largest rise. */
    const struct row_step *largest[2] = {NULL, NULL};
    struct trend trend = {.rating = RATING_SAME};
    for (uint32_t from = 0; from < matrix->table.count; from++)
        for (uint32_t to = 0; to < matrix->table.count; to++) {
            if (!should_compare_rows(matrix, from, to, axis))
                continue;
            const struct row_change *change = matrix_compare_rows(matrix, from, to);
            const struct row_step *step = &change->steps[result][statistic];
            trend.rating = rating_worst(trend.rating, change->rating);
            if (step->result && absolute_change(step) > absolute_change(largest[step_rises(step)]))
                largest[step_rises(step)] = step;
        }
    bool rises = absolute_change(largest[1]) >= absolute_change(largest[0]);
    trend.step = largest[rises];
    trend.reverse = largest[!rises];
    return trend;
}

/* Returns the most important result that parameter `axis` changes, with its largest changes. */
struct trend matrix_trend(const struct matrix *matrix, uint32_t axis)
{
    struct trend trend = {.rating = RATING_SAME};
    for (uint32_t i = 0; i < matrix->result_count && matrix->results[i].named == matrix->has_named;
         i++)
        for (int statistic = 0; !trend.step && statistic < STEPS; statistic++)
            trend = trend_of_statistic(matrix, axis, i, statistic);
    return trend;
}
