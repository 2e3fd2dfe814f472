#include "sim/analysis/change/ranking.h"

#define MIXED_SIZE_RATIO .25

static bool has_changed(const struct criterion_change *move)
{
    return move->rating == RATING_BETTER || move->rating == RATING_WORSE ||
           move->rating == RATING_MIXED;
}

/* Returns the index of the metric that decides the verdict, or NO_MOVE. The first rule that
 * matches picks the metric:
 * 1. The first metric that shows broken safety, or that the user named and that got worse.
 * 2. The first metric that changed. Improved metrics that the user named are considered last,
 *    because the size of their change cannot be compared with that of other metrics.
 * 3. The metric with the worst rating. */
static int find_deciding_criterion(const struct criterion_change *moves, int count)
{
    int found = NO_MOVE;
    for (int i = 0; i < count; i++)
        if (moves[i].rating == RATING_UNSAFE || (moves[i].named && moves[i].rating == RATING_WORSE))
            return i;
    for (int i = 0; i < count; i++)
        if (has_changed(&moves[i]) && !(moves[i].named && moves[i].rating == RATING_BETTER))
            return i;
    for (int i = 0; i < count; i++) {
        if (has_changed(&moves[i]))
            return i;
        enum rating worst = found == NO_MOVE ? RATING_SAME : moves[found].rating;
        if (rating_rank(moves[i].rating) < rating_rank(worst))
            found = i;
    }
    return found;
}

static double change_size_ms(const struct criterion_change *move, enum rating direction)
{
    return direction == RATING_BETTER ? move->gain_ms : move->loss_ms;
}

static int find_largest_change(const struct criterion_change *moves, int count,
                               enum rating direction)
{
    int found = NO_MOVE;
    for (int i = 0; i < count; i++)
        if ((moves[i].rating == direction || moves[i].rating == RATING_MIXED) &&
            !(moves[i].named && direction == RATING_BETTER) &&
            (found == NO_MOVE ||
             change_size_ms(&moves[i], direction) > change_size_ms(&moves[found], direction)))
            found = i;
    return found;
}

/* Combines the verdicts of several metrics, ordered by importance, into one verdict. */
struct ranked ranking_decide(const struct criterion_change *moves, int count)
{
    int at = find_deciding_criterion(moves, count);
    if (at == NO_MOVE)
        return (struct ranked){RATING_SAME, NO_MOVE, NO_MOVE};
    const struct criterion_change *deciding = &moves[at];
    struct ranked ranked = {deciding->rating, at, NO_MOVE};
    bool better = deciding->rating == RATING_BETTER;
    if (!better && (deciding->rating != RATING_WORSE || deciding->named))
        return ranked;

    enum rating opposite = better ? RATING_WORSE : RATING_BETTER;
    double size = deciding->named ? 0 : change_size_ms(deciding, deciding->rating);
    ranked.against = find_largest_change(moves, count, opposite);
    if (ranked.against != NO_MOVE &&
        (moves[ranked.against].named ||
         change_size_ms(&moves[ranked.against], opposite) >= MIXED_SIZE_RATIO * size))
        ranked.rating = RATING_MIXED;
    for (int i = 0; ranked.rating != RATING_MIXED && i < count; i++)
        if (moves[i].rating == RATING_UNSURE &&
            (moves[i].named ? better : change_size_ms(&moves[i], opposite) > size))
            return (struct ranked){RATING_UNSURE, i, NO_MOVE};
    return ranked;
}
