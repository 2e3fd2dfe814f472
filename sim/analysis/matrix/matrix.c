#include "sim/analysis/matrix/matrix.h"

#include <stdlib.h>
#include <string.h>

#include "sim/analysis/batch/shorter.h"
#include "sim/base/paths.h"

/* ---- how the runs ended ---- */

static void count_and_keep_first_seed(struct side_failure *runs, uint64_t seed)
{
    if (runs->runs++ == 0)
        runs->seed = seed;
}

/* Returns the worst verdict, failed checks and harms of the runs of one scenario variant,
 * `side`. */
static struct row_outcome summarise_run_outcomes(const struct runs *runs, uint32_t side)
{
    struct row_outcome outcome = {.verdict = VERDICT_PASS};
    for (uint64_t seed = runs->first; seed <= runs->last; seed++) {
        const struct run_facts *facts = &runs->sides[side].facts[seed - runs->first];
        if (!runs_has(runs, seed))
            continue;
        if (facts->verdict < outcome.verdict) {
            outcome.verdict = (enum verdict)facts->verdict;
            outcome.failure.runs = 0;
            uint64_t worse = facts->account.missed & ~facts->account.gone;
            outcome.missed = worse ? worse : facts->account.missed;
        }
        if (facts->verdict == outcome.verdict)
            count_and_keep_first_seed(&outcome.failure, seed);
        outcome.has_real_check_failure |=
            facts->verdict == VERDICT_EXPECTATION &&
            (!facts->account.missed || facts->account.missed & ~facts->account.gone);
        if (facts->broken)
            count_and_keep_first_seed(&outcome.broken, seed);
        uint32_t harms = facts->account.harms & ~harms_implied(facts->account.harms);
        outcome.harms |= harms;
        outcome.outweighed |= facts->account.outweighed;
        outcome.excused += facts->account.excused != 0;
        outcome.harmed += harms != 0;
        for (harms = facts->account.harms; harms; harms &= harms - 1)
            count_and_keep_first_seed(&outcome.with_harm[harms_first_in_table(harms)], seed);
    }
    return outcome;
}

const char *matrix_first_failed_check(const struct row_outcome *outcome,
                                      const struct scenario *scenario)
{
    return outcome->missed ? scenario->expect.items[__builtin_ctzll(outcome->missed)].text
                           : "strict";
}

/* Fills in a table row's colour, verdict, details and replay command from how its runs ended. */
static void fill_row_from_outcome(struct table_row *row, const struct row_outcome *outcome,
                                  const struct compare_report *report, uint32_t side)
{
    static const char *const words[VERDICT_COUNT] = {
        [VERDICT_NONDETERMINISTIC] = "failed", [VERDICT_SAFETY] = "unsafe",
        [VERDICT_LIVENESS] = "no leader",      [VERDICT_EXPECTATION] = "check failed",
        [VERDICT_UNDECIDED] = "undecided",     [VERDICT_PASS] = "ok"};
    bool passed = outcome->verdict == VERDICT_PASS;
    row->light = light_of(passed && row->runs, outcome->harms || outcome->excused);
    text_add(&row->verdict, "%s",
             !row->runs                  ? "not run"
             : outcome->broken.runs      ? words[VERDICT_SAFETY]
             : row->light == LIGHT_AMBER ? "harm"
                                         : words[outcome->verdict]);
    if (!passed)
        text_add(&row->details, "%s in %s", words[outcome->verdict],
                 short_counted(outcome->failure.runs, "run").text);
    if (outcome->verdict == VERDICT_EXPECTATION)
        text_add(&row->details, " (%s)",
                 matrix_first_failed_check(outcome, &report->variants[side].scenario));
    for (uint32_t left = outcome->harms; left;) {
        enum harm_id id = harms_pop_most_serious(&left, outcome->outweighed);
        text_add(table_begin_detail(row), "%s in %s", harm_at(id)->title,
                 short_counted(outcome->with_harm[id].runs, "run").text);
    }
    if (!passed || outcome->harms)
        text_add(
            &row->command, "%s",
            compare_seed_command(
                report, side,
                passed ? outcome->with_harm[harms_most_serious(outcome->harms, outcome->outweighed)]
                             .seed
                       : outcome->failure.seed));
}

/* Updates a table row's details, colour, verdict and replay command if an objective or a check in
 * sweep.expect is not met. A failed check does not change the exit status, so it makes the row
 * amber (a warning) rather than red. */
static void mark_row_if_requirement_unmet(struct table_row *row, const struct row_outcome *outcome,
                                          const struct compare_report *report, uint32_t side)
{
    const struct variant *variant = &report->variants[side];
    const struct objective_answer *missed = objectives_find(&variant->objectives, OBJECTIVE_MISSED);
    bool fails = objectives_verdict(&variant->objectives, VERDICT_PASS) < outcome->verdict;
    if (outcome->misses)
        text_add(table_begin_detail(row), "misses %s (%s)", variant->missed.name,
                 variant->missed.value);
    if (missed && missed->has_seed && !row->command.count)
        text_add(&row->command, "%s", compare_seed_command(report, side, missed->seed));
    bool warns = outcome->misses || objectives_amber_reason(&variant->objectives);
    if (!row->runs || !(fails || (warns && row->light == LIGHT_GREEN)))
        return;
    row->light = fails ? LIGHT_RED : LIGHT_AMBER;
    if (outcome->broken.runs)
        return;
    text_clear(&row->verdict);
    text_add(&row->verdict, missed                      ? "missed"
                            : fails || !outcome->misses ? "undecided"
                                                        : "check failed");
}

/* Returns the table's word for how a combination compares with the reference scenario A. */
static const char *comparison_label_of(const struct change_verdict *change)
{
    if (change->veto.count && change->rating != RATING_UNSAFE &&
        change_gate(change) == VERDICT_PASS)
        return "vetoed";
    return change->rating == RATING_UNSURE && change->unexercised.count
               ? "not judged"
               : rating_name(change->rating);
}

/* ---- rows ---- */

/* Each row shows its own slowest cause. The first row that has one names the columns. */
static void name_columns(struct matrix *matrix, const struct runs *runs)
{
    matrix->of_cold_starts = true;
    for (uint32_t side = 0; side < runs->side_count && matrix->of_cold_starts; side++) {
        const struct results *results = &runs->sides[side].results;
        matrix->of_cold_starts = !results_main_failover(results);
        matrix->of_partitions = results_main_failover(results) == results->partitions.failover;
    }
}

/* Adds the table row of the parameter combination `side`, and stores its outcome and percentile
 * curve in `matrix`. Also marks it as vetoed if its timeouts are too short. */
static void add_combination_to_table(struct matrix *matrix, uint32_t side,
                                     const struct scenario *base)
{
    const struct compare_report *report = matrix->report;
    const struct variant *variant = &report->variants[side];
    const struct side *runs = &report->runs->sides[side];
    const struct result_cause *cause = results_main_failover(&runs->results);
    size_t at = matrix->table.count;
    struct row_outcome *outcome = &matrix->outcomes[at];
    struct table_row *row = table_add(&matrix->table, &runs->results, cause);
    for (uint32_t i = 0; i < report->axis_count; i++)
        text_add(&row->keys[i], "%s", variant->values[i]);
    *outcome = summarise_run_outcomes(report->runs, side);
    matrix->harmed |= outcome->harms ? row_bit(side - report->first_row) : 0;
    outcome->misses = *variant->missed.name != 0;
    fill_row_from_outcome(row, outcome, report, side);
    mark_row_if_requirement_unmet(row, outcome, report, side);
    outcome->timeout_too_short = base ? shorter_timeout_is_ruled_out(base, &variant->scenario,
                                                                     matrix->timeout_warning.count
                                                                         ? NULL
                                                                         : &matrix->timeout_warning)
                                      : variant->change.veto.count > 0;
    if (!base && side > 0)
        text_add(&row->change, "%s", comparison_label_of(&variant->change));
    else if (outcome->timeout_too_short)
        text_add(&row->change, "vetoed");
    if (!base && outcome->timeout_too_short && !matrix->timeout_warning.count)
        text_add(&matrix->timeout_warning, "%s", text_of(&variant->change.veto));
    if (!matrix->of_cold_starts && !report->axes[0].of_files && runs->results.only_cold_starts &&
        !runs->results.topics)
        memset(row->figures[QUANTITY_CONVERGENCE], 0, sizeof row->figures[QUANTITY_CONVERGENCE]);
    if (cause)
        matrix->curves[at] =
            runs->curves->failover[cause == runs->results.partitions.failover][cause->id];
    else if (matrix->of_cold_starts && runs->results.cold_starts.count)
        matrix->curves[at] = runs->curves->cold_start;
}

/* ---- scales ---- */

/* Returns the positions and ranks of a parameter's values on a chart's axis. */
static struct scale parameter_scale(const struct parameter *axis)
{
    struct scale scale = {.numeric = !axis->of_files,
                          .is_time = axis->in_ms,
                          .is_percent = ends_with(axis->path, "loss")};
    struct amount amounts[SIDES_MAX];
    for (uint32_t i = 0; i < axis->count; i++) {
        amounts[i] = amount_read(parameter_value(axis, i), strlen(parameter_value(axis, i)));
        scale.numeric &= amounts[i].unit != AMOUNT_NONE;
        scale.is_time |= amounts[i].unit == AMOUNT_TIME;
        scale.is_percent |= amounts[i].unit == AMOUNT_PERCENT;
    }
    for (uint32_t i = 0; i < axis->count; i++) {
        bool is_share = scale.is_percent && amounts[i].unit == AMOUNT_PLAIN;
        scale.at[i] = !scale.numeric ? i : amounts[i].number * (is_share ? 100 : 1);
    }
    for (uint32_t i = 0; i < axis->count; i++)
        for (uint32_t earlier = 0; earlier < i; earlier++)
            scale.ranks[scale.at[earlier] > scale.at[i] ? earlier : i]++;
    return scale;
}

/* ---- all combinations ---- */

/* Tests the best parameter combinations for timeouts so short that healthy leaders may be replaced,
 * even if the user's scenario already had those timeouts. Marks each combination that fails the
 * test, and returns true if any did. `checked` holds the combinations to skip because an earlier
 * call tested them. */
static bool reject_best_with_short_timeouts(struct matrix *matrix, uint64_t *checked)
{
    bool any_rejected = false;
    for (uint64_t left = matrix->extremes.best & ~*checked; left; left &= left - 1) {
        uint32_t row = first_row_in_set(left);
        const struct scenario *own = &matrix_row_variant(matrix, row)->scenario;
        struct text why = {0};
        /* The test needs extra runs, so it is done only if some other combination has a longer
         * timeout or was already rejected. */
        bool varies = false;
        for (uint32_t other = 0; other < matrix->table.count; other++)
            varies |= matrix->outcomes[other].timeout_too_short ||
                      shortens_timeouts(&matrix_row_variant(matrix, other)->scenario, own);
        if (varies && timeouts_are_too_short(
                          own, matrix->timeout_warning.count ? &why : &matrix->timeout_warning)) {
            any_rejected = matrix->outcomes[row].timeout_too_short = true;
            if (!matrix->report->judged)
                text_add(&matrix->table.rows[row].change, "vetoed");
        }
        text_close(&why);
    }
    *checked |= matrix->extremes.best;
    return any_rejected;
}

/* Compares the parameter combinations. Finds the effect of each parameter, the metric to show first
 * (main_metric), and the best and worst combinations. */
static void compare_all_combinations(struct matrix *matrix)
{
    uint64_t checked = 0;
    matrix->changes =
        allocate(matrix->table.count * matrix->table.count, sizeof(struct row_change *));
    matrix->has_named = !matrix->report->criteria.items[0].row;
    matrix_add_series(matrix);
    for (uint32_t axis = 0; axis < matrix->report->axis_count; axis++) {
        matrix->trends[axis] = matrix_trend(matrix, axis);
        const struct metric_delta *delta = matrix->trends[axis].delta;
        if (delta && (!matrix->main_metric || delta->metric < matrix->main_metric))
            matrix->main_metric = delta->metric;
    }
    for (uint32_t i = 0; !matrix->main_metric && i < matrix->metric_count; i++)
        if (matrix->metrics[i].named || (matrix->metrics[i].in_table && matrix->metrics[i].is_time))
            matrix->main_metric = &matrix->metrics[i];
    if (!matrix->main_metric && matrix->metric_count)
        matrix->main_metric = matrix->metrics;
    do
        matrix->extremes = matrix_find_best_and_worst(matrix);
    while (reject_best_with_short_timeouts(matrix, &checked));
}

struct matrix *matrix_new(const struct compare_report *report, const struct scenario *base)
{
    struct matrix *matrix = allocate(1, sizeof *matrix);
    must(report->axis_count > 0 && report->judged == !base);
    matrix->report = report;
    matrix->has_placeholders = delays_are_placeholders(base ? base : &report->variants[0].scenario);
    name_columns(matrix, report->runs);
    matrix->table.key_count = report->axis_count;
    matrix->table.change_title = base ? "advice" : "against A";
    for (uint32_t i = 0; i < report->axis_count; i++) {
        matrix->table.keys[i] = report->axes[i].path;
        text_add(&matrix->table.titles[i], "%s%s", text_of(&report->axes[i].title),
                 report->axes[i].in_ms && !ends_with(report->axes[i].path, ".ms") ? " (ms)" : "");
        matrix->scales[i] = parameter_scale(&report->axes[i]);
    }
    for (uint32_t side = report->first_row; side < report->side_count; side++)
        add_combination_to_table(matrix, side, base);
    if (report->runs->done)
        compare_all_combinations(matrix);
    return matrix;
}

void matrix_free(struct matrix *matrix)
{
    if (!matrix)
        return;
    for (size_t i = 0; matrix->changes && i < matrix->table.count * matrix->table.count; i++)
        free(matrix->changes[i]);
    free(matrix->changes);
    table_close(&matrix->table);
    text_close(&matrix->timeout_warning);
    free(matrix);
}

bool matrix_is_complete(const struct matrix *matrix)
{
    const struct runs *runs = matrix->report->runs;
    return runs->done > runs->last - runs->first;
}

/* Returns the overall traffic-light colour. If a parameter combination is worse than the reference
 * scenario A, the colour is red in a CI gate. Outside a gate it is only amber (a warning), because
 * the user is looking for such combinations. */
enum light matrix_light(const struct matrix *matrix)
{
    const struct compare_report *report = matrix->report;
    enum light light = report->judged ? comparison_traffic_light(report) : LIGHT_GREEN;
    if (light == LIGHT_RED && !report->is_gate)
        light = LIGHT_AMBER;
    for (size_t row = 0; row < matrix->table.count; row++)
        if (matrix->table.rows[row].light > light)
            light = matrix->table.rows[row].light;
    return matrix_is_complete(matrix) && runs_verdict(report->runs, 0) == VERDICT_PASS ? light
                                                                                       : LIGHT_RED;
}
