/* Writes the summary paragraph below a parameter study's verdict: harms, failed checks and the
 * effect of each parameter (findings.c). */
#include "sim/show/light.h"
#include "sim/study/matrix/matrix.h"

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

uint32_t matrix_first_harmed_row(const struct matrix *matrix)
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
            if (harms && (first == none || !has_lower_values(matrix, first, row)))
                first = row;
        }
    return first;
}

/* ---- in words ---- */

static uint64_t rows_with_verdict(const struct matrix *matrix, enum verdict verdict)
{
    uint64_t rows = 0;
    for (uint32_t row = 0; row < matrix->table.count; row++)
        rows |= sweep_worst_run(row_sweep(matrix, row)) == verdict ? row_bit(row) : 0;
    return rows;
}

/* Returns a warning about parameter combinations with undecided runs. Their statistics may be
 * incomplete, because such runs can stop early. */
static const char *describe_undecided_rows(const struct matrix *matrix)
{
    uint64_t undecided = rows_with_verdict(matrix, VERDICT_UNDECIDED);
    uint32_t rows = rows_count(undecided), first = rows ? first_row_in_set(undecided) : 0;
    const struct sweep *sweep = row_sweep(matrix, first);
    return IF(rows, "At %s, %s ended undecided%s.", matrix_row_name(matrix, first),
              format_runs_out_of_total(sweep->verdicts[VERDICT_UNDECIDED], sweep->runs),
              IF(rows > 1, ", as did some runs in %s", str_counted(rows - 1, "other row")));
}

static const char *describe_failed_sweep_check(const struct matrix *matrix)
{
    for (uint32_t row = 0; row < matrix->table.count; row++) {
        const struct variant *variant = matrix_row_variant(matrix, row);
        if (row_misses_limit(matrix, row) &&
            !objectives_find(&variant->objectives, OBJECTIVE_MISSED))
            return str("At %s, %s fails (%s).", matrix_row_name(matrix, row), variant->missed.name,
                       variant->missed.value);
    }
    return "";
}

/* Returns the largest number of runs with this harm in any parameter combination. */
static uint64_t max_runs_with_harm(const struct matrix *matrix, enum harm_id harm)
{
    uint64_t most = 0;
    for (uint32_t row = 0; row < matrix->table.count; row++)
        most = max_u64(most, row_sweep(matrix, row)->harms[harm].runs);
    return most;
}

static uint64_t rows_with_harm(const struct matrix *matrix, enum harm_id harm)
{
    uint64_t rows = 0;
    for (uint32_t row = 0; row < matrix->table.count; row++)
        rows |= row_sweep(matrix, row)->harms[harm].runs ? row_bit(row) : 0;
    return rows;
}

/* Returns how many runs had this harm. Also names its parameter combinations, unless they are the
 * same as those with any harm. */
static const char *describe_harm(const struct matrix *matrix, enum harm_id harm, bool is_named)
{
    const struct runs *runs = matrix->report->runs;
    uint64_t most = max_runs_with_harm(matrix, harm), rows = rows_with_harm(matrix, harm);
    struct lost_writes lost = {0};
    bool varies = false;
    for (uint32_t row = 0; row < matrix->table.count; row++) {
        uint64_t own = row_sweep(matrix, row)->harms[harm].runs;
        lost_writes_add(&lost, row_sweep(matrix, row)->lost);
        varies |= own && own < most;
    }
    const char *subject =
        varies ? str("up to %s of %s", str_count(most), str_counted(runs->done, "run"))
               : format_runs_out_of_total(most, runs->done);
    return str("%s %s%s", subject, harm_phrase_with_split(harm, runs_failed_library(runs), lost),
               IF(rows != matrix->harmed, " (%s)", matrix_describe_rows(matrix, rows, is_named)));
}

/* Returns a sentence that names the parameter combinations with a harm, the most serious harm and
 * the most frequent one. */
static const char *describe_harms(const struct matrix *matrix)
{
    uint32_t harms = 0, outweighed = 0;
    for (uint32_t row = 0; row < matrix->table.count; row++) {
        harms |= row_harms(matrix, row);
        outweighed |= row_sweep(matrix, row)->outweighed;
    }
    if (!harms)
        return "";
    enum harm_id serious = harms_pop_most_serious(&harms, outweighed), frequent = serious;
    while (harms) {
        enum harm_id next = harms_pop_most_serious(&harms, outweighed);
        frequent = max_runs_with_harm(matrix, next) > max_runs_with_harm(matrix, frequent)
                       ? next
                       : frequent;
    }
    uint64_t all = matrix_all_rows_mask(matrix);
    return str("Harm %s: %s%s.", matrix_describe_rows(matrix, matrix->harmed, false),
               describe_harm(matrix, serious, matrix->harmed != all),
               IF(frequent != serious, ", and %s",
                  describe_harm(matrix, frequent, rows_with_harm(matrix, serious) != all)));
}

/* Returns a sentence with one example of a failed check. If no listed check failed, says instead
 * that harm counts as a failed check. */
static const char *summarise_failed_checks(const struct matrix *matrix)
{
    uint64_t rows = rows_with_verdict(matrix, VERDICT_EXPECTATION);
    if (!rows)
        return "";
    uint32_t first = first_row_in_set(rows);
    struct failed_check failed = matrix_failed_check(matrix, first);
    for (; rows && !(failed.is_real && failed.check); rows &= rows - 1)
        if (matrix_failed_check(matrix, first_row_in_set(rows)).is_real) {
            first = first_row_in_set(rows);
            failed = matrix_failed_check(matrix, first);
        }
    if (!failed.check)
        return "Harm counts as a failed check here.";
    return str("At %s, the check %s fails%s.", matrix_row_name(matrix, first),
               str_escaped(failed.check->text),
               IF(!failed.is_real, ", but only in runs where the symptom is gone"));
}

const char *matrix_summary(const struct matrix *matrix)
{
    if (!matrix->metric_count)
        return "";
    return SENTENCES(
        describe_undecided_rows(matrix),
        IF(matrix->has_named && !matrix->metrics[0].named,
           "These runs have no value for --metric, so nothing was judged."),
        describe_harms(matrix), describe_failed_sweep_check(matrix), matrix_findings_text(matrix),
        IF(!matrix->harmed && matrix_verdict(matrix) == VERDICT_PASS, "No harm was found."),
        summarise_failed_checks(matrix));
}
