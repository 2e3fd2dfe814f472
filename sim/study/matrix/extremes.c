/* Finds the best and the worst parameter combinations (rows), by comparing them in pairs. */
#include "sim/study/matrix/matrix.h"

/* Returns true if `row` is better than `other`. If each is worse in some way, neither wins. */
static bool is_better_row(const struct matrix *matrix, uint32_t row, uint32_t other)
{
    enum rating there = matrix_compare_rows(matrix, other, row)->rating;
    if (there == RATING_SAME || there == RATING_UNSURE || there == RATING_UNSAFE)
        return matrix_compare_rows(matrix, row, other)->rating == RATING_WORSE;
    return there == RATING_BETTER;
}

/* Returns why a parameter combination cannot be recommended, or OBSTACLE_NONE. Missing an objective
 * or a check in sweep.expect rules a combination out. Failing a check on a single run does not: the
 * scenario may assert that a problem occurs, and this combination may have fixed it. */
enum row_obstacle matrix_why_not_recommended(const struct matrix *matrix, uint32_t row)
{
    enum verdict verdict = sweep_worst_run(row_sweep(matrix, row));
    if (row_sweep(matrix, row)->unsafe || verdict <= VERDICT_SAFETY)
        return OBSTACLE_UNSAFE;
    if (verdict != VERDICT_PASS && verdict != VERDICT_EXPECTATION)
        return OBSTACLE_UNFINISHED;
    return row_misses_limit(matrix, row)      ? OBSTACLE_LIMIT
           : matrix->too_short & row_bit(row) ? OBSTACLE_SHORT_TIMEOUT
                                              : OBSTACLE_NONE;
}

/* Returns true if `row` is better than `other` or, with `as_worst`, worse. */
static bool is_more_extreme_row(const struct matrix *matrix, uint32_t row, uint32_t other,
                                bool as_worst)
{
    return as_worst ? is_better_row(matrix, other, row) : is_better_row(matrix, row, other);
}

/* Returns the best parameter combinations in the bit set `rows`: those that no other combination
 * beats. With `as_worst`, returns the combinations that beat no other. To avoid comparing all
 * pairs, first finds a likely winner and drops every combination that loses to this winner. */
static uint64_t unbeaten_rows(const struct matrix *matrix, uint64_t rows, bool as_worst)
{
    enum { ALL_PAIRS_MAX = 8 };
    uint32_t winner = rows ? first_row_in_set(rows) : 0;
    for (uint64_t left = rows; left; left &= left - 1)
        if (is_more_extreme_row(matrix, first_row_in_set(left), winner, as_worst))
            winner = first_row_in_set(left);
    for (uint64_t left = rows; left; left &= left - 1)
        if (is_more_extreme_row(matrix, winner, first_row_in_set(left), as_worst))
            rows &= ~row_bit(first_row_in_set(left));
    for (uint64_t left = rows_count(rows) <= ALL_PAIRS_MAX ? rows : 0; left; left &= left - 1)
        for (uint64_t others = rows; others; others &= others - 1)
            if (is_more_extreme_row(matrix, first_row_in_set(others), first_row_in_set(left),
                                    as_worst))
                rows &= ~row_bit(first_row_in_set(left));
    return rows;
}

bool matrix_is_trade_off(const struct matrix *matrix, uint32_t row, uint32_t other)
{
    /* Neither row is better overall, so RATING_WORSE for `other` implies that `row` has a drawback
     * too. */
    enum rating rating = matrix_compare_rows(matrix, row, other)->rating;
    return rating == RATING_MIXED || rating == RATING_WORSE;
}

/* Returns the parameter combinations in `rows` that have no harm or failure. If there are none,
 * returns all of `rows`. */
static uint64_t prefer_harmless_rows(const struct matrix *matrix, uint64_t rows)
{
    uint64_t clean = 0;
    for (uint64_t left = rows; left; left &= left - 1)
        if (matrix->table.rows[first_row_in_set(left)].light == LIGHT_GREEN)
            clean |= row_bit(first_row_in_set(left));
    return clean ? clean : rows;
}

/* With few runs, a slow row may be unbeaten by chance. So a best row must not be behind one of the
 * `beaten` rows in the main metric, unless all best rows are. */
static uint64_t without_slower_rows(const struct matrix *matrix, uint64_t best, uint64_t beaten)
{
    const struct metric_series *metric = matrix->main_metric;
    uint64_t kept = best;
    for (uint32_t row = 0; metric && row < matrix->table.count; row++)
        for (uint64_t left = beaten; left; left &= left - 1) {
            const struct table_statistic *own = metric->values[row],
                                         *theirs = metric->values[first_row_in_set(left)];
            double gap = (own->value - theirs->value) * (metric->worse == WORSE_LOWER ? -1 : 1);
            if (own->known && theirs->known && gap > 0)
                kept &= ~row_bit(row);
        }
    return kept ? kept : best;
}

/* Returns `rows` without the parameter combinations that got `rating` when compared with the
 * reference scenario A. A combination named best must not be worse than A, and one named worst must
 * not be better. */
static uint64_t without_rows_rated(const struct matrix *matrix, uint64_t rows, enum rating rating)
{
    for (uint32_t row = 0; row < matrix->table.count; row++)
        if (matrix_row_variant(matrix, row)->change.rating == rating)
            rows &= ~row_bit(row);
    return rows;
}

/* Returns the bit set of the parameter combinations that may be ranked. A combination is left out
 * if every run failed to test what it should (HARMS_OF_SCENARIO) and no other harm occurred. An
 * example is a loss of 0 %, which never fires. */
static uint64_t rankable_rows(const struct matrix *matrix)
{
    uint64_t rows = 0;
    for (uint32_t row = 0; row < matrix->table.count; row++)
        if (row_harms(matrix, row) & ~HARMS_OF_SCENARIO ||
            row_sweep(matrix, row)->harmed < matrix->report->runs->done)
            rows |= row_bit(row);
    return rows;
}

/* Finds the best recommendable parameter combinations and the worst ones. Also finds the top ones
 * that form a trade-off, and those that are better but have risky, short timeouts. */
struct extremes matrix_find_best_and_worst(const struct matrix *matrix)
{
    uint64_t with[OBSTACLES] = {0}, all = rankable_rows(matrix);
    struct extremes extremes = {0};
    for (uint32_t row = 0; row < matrix->table.count; row++)
        with[matrix_why_not_recommended(matrix, row)] |= row_bit(row) & all;
    uint64_t best = unbeaten_rows(matrix, with[OBSTACLE_NONE], false);
    uint64_t worst =
        with[OBSTACLE_UNSAFE] ? with[OBSTACLE_UNSAFE] : unbeaten_rows(matrix, all, true);
    for (uint64_t left = best; left; left &= left - 1)
        if (matrix_is_trade_off(matrix, first_row_in_set(best), first_row_in_set(left)))
            extremes.traded = best;
    uint64_t best_ignoring_timeouts =
        unbeaten_rows(matrix, with[OBSTACLE_NONE] | with[OBSTACLE_SHORT_TIMEOUT], false);
    if (!(best_ignoring_timeouts & best) && best_ignoring_timeouts != all)
        extremes.better_but_risky = best_ignoring_timeouts;
    if (!extremes.traded && best_ignoring_timeouts != all)
        extremes.best = without_slower_rows(
            matrix, without_rows_rated(matrix, prefer_harmless_rows(matrix, best), RATING_WORSE),
            prefer_harmless_rows(matrix, with[OBSTACLE_NONE]) & ~best);
    if (best && !(worst & best))
        extremes.worst = without_rows_rated(matrix, worst, RATING_BETTER);
    return extremes;
}
