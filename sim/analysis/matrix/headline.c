/* Writes the summary paragraph below a parameter study's verdict: harms, failed checks and the
 * effect of each parameter (findings.c). */
#include "sim/analysis/matrix/matrix.h"
#include "sim/show/light.h"

/* Returns true if row `first` has lower parameter values than `second`, whatever order the user
 * gave the values in. */
static bool has_lower_values(const struct matrix *matrix, uint32_t first, uint32_t second)
{
    for (uint32_t axis = 0; axis < matrix->report->axis_count; axis++) {
        double one = matrix->scales[axis].at[parameter_value_index(matrix->report, first, axis)];
        double other = matrix->scales[axis].at[parameter_value_index(matrix->report, second, axis)];
        if (one != other)
            return one < other;
    }
    return first < second;
}

uint32_t matrix_first_harmed_row(const struct matrix *matrix, enum harm_id *harm)
{
    uint32_t common = HARMS_ALL;
    for (uint32_t row = 0; row < matrix->table.count; row++)
        common &= row_harms(matrix, row);
    uint32_t none = (uint32_t)matrix->table.count;
    uint32_t first = none;
    for (int with_common = 0; with_common < 2 && first == none; with_common++)
        for (uint32_t row = 0; row < none; row++) {
            uint32_t harms =
                with_common ? row_harms(matrix, row) : row_harms(matrix, row) & ~common;
            if (!harms || (first != none && has_lower_values(matrix, first, row)))
                continue;
            *harm = harms_most_serious(harms, row_sweep(matrix, row)->outweighed);
            first = row;
        }
    return first;
}

/* ---- in words ---- */

/* Also stores the index of the first such row in `first`, if there is one. */
static uint32_t count_rows_with_verdict(const struct matrix *matrix, enum verdict verdict,
                                        uint32_t *first)
{
    uint32_t count = 0;
    for (uint32_t row = 0; row < matrix->table.count; row++)
        if (sweep_worst_run(row_sweep(matrix, row)) == verdict && count++ == 0)
            *first = row;
    return count;
}

/* Appends a warning about parameter combinations with undecided runs. Their statistics may be
 * incomplete, because such runs can stop early. */
static void describe_undecided_rows(const struct matrix *matrix, struct text *text)
{
    uint32_t first = 0, rows = count_rows_with_verdict(matrix, VERDICT_UNDECIDED, &first);
    if (!rows)
        return;
    text_add(text, "At %s, %s ended undecided", matrix_row_name(matrix, first).text,
             format_runs_out_of_total(row_sweep(matrix, first)->verdicts[VERDICT_UNDECIDED],
                                      matrix->report->runs->done)
                 .text);
    if (rows > 1)
        text_add(text, ", as did some runs in %s", short_counted(rows - 1, "other row").text);
    text_add(text, ". ");
}

static void describe_failed_sweep_check(const struct matrix *matrix, struct text *text)
{
    for (uint32_t row = 0; row < matrix->table.count; row++) {
        const struct variant *variant = matrix_row_variant(matrix, row);
        if (row_misses_limit(matrix, row) &&
            !objectives_find(&variant->objectives, OBJECTIVE_MISSED)) {
            text_add(text, " At %s, %s fails (%s).", matrix_row_name(matrix, row).text,
                     variant->missed.name, variant->missed.value);
            return;
        }
    }
}

/* Returns the largest number of runs with this harm in any parameter combination. */
static uint64_t max_runs_with_harm(const struct matrix *matrix, enum harm_id harm)
{
    uint64_t most = 0;
    for (uint32_t row = 0; row < matrix->table.count; row++)
        most = max_u64(most, row_sweep(matrix, row)->harms[harm].runs);
    return most;
}

/* Appends how many runs had this harm. Also names its parameter combinations, unless they are the
 * same as those with any harm. */
static void describe_harm(const struct matrix *matrix, enum harm_id harm, struct text *text)
{
    const struct runs *runs = matrix->report->runs;
    uint64_t most = max_runs_with_harm(matrix, harm), rows = 0;
    bool varies = false;
    for (uint32_t row = 0; row < matrix->table.count; row++) {
        uint64_t own = row_sweep(matrix, row)->harms[harm].runs;
        rows |= own ? row_bit(row) : 0;
        varies |= own && own < most;
    }
    if (varies)
        text_add(text, "up to %s of %s", short_count(most).text,
                 short_counted(runs->done, "run").text);
    else
        text_add(text, "%s", format_runs_out_of_total(most, runs->done).text);
    text_add(text, " %s", harm_summary_phrase(harm, runs_failed_library(runs)));
    if (rows != matrix->harmed) {
        text_add(text, " (");
        matrix_describe_rows(matrix, rows, text);
        text_add(text, ")");
    }
}

/* Appends a sentence that names the parameter combinations with a harm, the most serious harm and
 * the most frequent one. */
static void describe_harms(const struct matrix *matrix, struct text *text)
{
    uint32_t harms = 0, outweighed = 0;
    for (uint32_t row = 0; row < matrix->table.count; row++) {
        harms |= row_harms(matrix, row);
        outweighed |= row_sweep(matrix, row)->outweighed;
    }
    if (!harms)
        return;
    enum harm_id serious = harms_pop_most_serious(&harms, outweighed), frequent = serious;
    while (harms) {
        enum harm_id next = harms_pop_most_serious(&harms, outweighed);
        frequent = max_runs_with_harm(matrix, next) > max_runs_with_harm(matrix, frequent)
                       ? next
                       : frequent;
    }
    text_add(text, "Harm ");
    matrix_describe_rows(matrix, matrix->harmed, text);
    text_add(text, ": ");
    describe_harm(matrix, serious, text);
    if (frequent != serious) {
        text_add(text, ", and ");
        describe_harm(matrix, frequent, text);
    }
    text_add(text, ". ");
}

/* Appends a sentence with one example of a failed check. If no listed check failed, says instead
 * that harm counts as a failed check. */
static void summarise_failed_checks(const struct matrix *matrix, struct text *text)
{
    uint32_t first = 0;
    if (!count_rows_with_verdict(matrix, VERDICT_EXPECTATION, &first))
        return;
    struct failed_check failed = matrix_failed_check(matrix, first);
    for (uint32_t row = first; row < matrix->table.count && !(failed.is_real && failed.check);
         row++)
        if (sweep_worst_run(row_sweep(matrix, row)) == VERDICT_EXPECTATION &&
            matrix_failed_check(matrix, row).is_real) {
            first = row;
            failed = matrix_failed_check(matrix, row);
        }
    if (!failed.check)
        text_add(text, " Harm counts as a failed check here.");
    else
        text_add(text, " At %s, the check %s fails%s.", matrix_row_name(matrix, first).text,
                 str_escaped(failed.check->text),
                 IF(!failed.is_real, ", but only in runs where the symptom is gone"));
}

void matrix_summary(const struct matrix *matrix, struct text *text)
{
    if (!matrix->metric_count)
        return;
    describe_undecided_rows(matrix, text);
    if (matrix->has_named && !matrix->metrics[0].named)
        text_add(text, "These runs have no value for --metric, so nothing was judged. ");
    describe_harms(matrix, text);
    matrix_findings_text(matrix, text);
    if (!matrix->harmed && matrix_verdict(matrix) == VERDICT_PASS)
        text_add(text, " No harm was found.");
    summarise_failed_checks(matrix, text);
    describe_failed_sweep_check(matrix, text);
}
