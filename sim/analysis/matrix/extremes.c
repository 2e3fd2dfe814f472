/* Finds the best and the worst rows of a study, from the verdicts of sim/analysis/change. */
#include "sim/analysis/matrix/matrix.h"

/* If each row is worse than the other in some way, neither wins. */
static bool beats(const struct matrix *matrix, uint32_t row, uint32_t other)
{
    enum rating there = matrix_change(matrix, other, row)->rating;
    if (there == RATING_SAME || there == RATING_UNSURE || there == RATING_UNSAFE)
        return matrix_change(matrix, row, other)->rating == RATING_WORSE;
    return there == RATING_BETTER;
}

/* A failed check may only describe a symptom, so it is no obstacle by itself; the comparison of the
 * rows judges it. */
enum row_obstacle matrix_obstacle(const struct matrix *matrix, uint32_t row)
{
    const struct row_outcome *outcome = &matrix->outcomes[row];
    if (outcome->broken.runs || outcome->verdict <= VERDICT_SAFETY)
        return OBSTACLE_UNSAFE;
    if (outcome->verdict != VERDICT_PASS && outcome->verdict != VERDICT_EXPECTATION)
        return OBSTACLE_UNFINISHED;
    return outcome->misses ? OBSTACLE_LIMIT : outcome->vetoed ? OBSTACLE_VETO : OBSTACLE_NONE;
}

static bool outdoes(const struct matrix *matrix, uint32_t row, uint32_t other, bool as_worst)
{
    return as_worst ? beats(matrix, other, row) : beats(matrix, row, other);
}

/* Returns the rows that no other row in `rows` outdoes. Most lose to the winner of a first pass,
 * which saves comparing all pairs. */
static uint64_t unbeaten_rows(const struct matrix *matrix, uint64_t rows, bool as_worst)
{
    enum { ALL_PAIRS_MAX = 8 };
    uint32_t winner = rows ? rows_first(rows) : 0;
    for (uint64_t left = rows; left; left &= left - 1)
        if (outdoes(matrix, rows_first(left), winner, as_worst))
            winner = rows_first(left);
    for (uint64_t left = rows; left; left &= left - 1)
        if (outdoes(matrix, winner, rows_first(left), as_worst))
            rows &= ~row_bit(rows_first(left));
    for (uint64_t left = rows_count(rows) <= ALL_PAIRS_MAX ? rows : 0; left; left &= left - 1)
        for (uint64_t others = rows; others; others &= others - 1)
            if (outdoes(matrix, rows_first(others), rows_first(left), as_worst))
                rows &= ~row_bit(rows_first(left));
    return rows;
}

bool matrix_is_trade_off(const struct matrix *matrix, uint32_t row, uint32_t other)
{
    enum rating rating = matrix_change(matrix, row, other)->rating;
    return rating == RATING_MIXED || rating == RATING_WORSE;
}

/* Among rows that the runs cannot tell apart, those without any harm or failure are preferred. */
static uint64_t prefer_harmless_rows(const struct matrix *matrix, uint64_t rows)
{
    uint64_t clean = 0;
    for (uint64_t left = rows; left; left &= left - 1)
        if (matrix->table.rows[rows_first(left)].light == LIGHT_GREEN)
            clean |= row_bit(rows_first(left));
    return clean ? clean : rows;
}

/* Removes the rows with this verdict against A: the best row must not be worse than A, and the
 * worst must not be better. */
static uint64_t without_verdict(const struct matrix *matrix, uint64_t rows, enum rating rating)
{
    for (uint32_t row = 0; row < matrix->table.count; row++)
        if (matrix_variant(matrix, row)->change.rating == rating)
            rows &= ~row_bit(row);
    return rows;
}

/* A row whose fault never fired, such as a loss of 0 %, is neither the best nor the worst. */
static uint64_t tested_rows(const struct matrix *matrix)
{
    uint64_t rows = 0;
    for (uint32_t row = 0; row < matrix->table.count; row++)
        if (matrix->outcomes[row].harms & ~HARMS_OF_SCENARIO ||
            matrix->outcomes[row].harmed < matrix->report->runs->done)
            rows |= row_bit(row);
    return rows;
}

struct extremes matrix_extremes(const struct matrix *matrix)
{
    uint64_t with[OBSTACLES] = {0}, all = tested_rows(matrix);
    struct extremes extremes = {0};
    for (uint32_t row = 0; row < matrix->table.count; row++)
        with[matrix_obstacle(matrix, row)] |= row_bit(row) & all;
    uint64_t best = unbeaten_rows(matrix, with[OBSTACLE_NONE], false);
    uint64_t worst =
        with[OBSTACLE_UNSAFE] ? with[OBSTACLE_UNSAFE] : unbeaten_rows(matrix, all, true);
    for (uint64_t left = best; left; left &= left - 1)
        if (matrix_is_trade_off(matrix, rows_first(best), rows_first(left)))
            extremes.traded = best;
    uint64_t measured = unbeaten_rows(matrix, with[OBSTACLE_NONE] | with[OBSTACLE_VETO], false);
    if (!(measured & best) && measured != all)
        extremes.measured = measured;
    if (!extremes.traded && measured != all)
        extremes.best = without_verdict(matrix, prefer_harmless_rows(matrix, best), RATING_WORSE);
    if (best && !(worst & best))
        extremes.worst = without_verdict(matrix, worst, RATING_BETTER);
    return extremes;
}
