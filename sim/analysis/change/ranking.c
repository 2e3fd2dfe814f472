#include "sim/analysis/change/ranking.h"

#define MIXED_SIZE_RATIO .25

static bool has_changed(const struct criterion_change *move)
{
    return move->worth == WORTH_BETTER || move->worth == WORTH_WORSE || move->worth == WORTH_MIXED;
}

/* Returns the index of the deciding criterion. One that cannot be outweighed comes first, and then
 * the first that changed. A gain in a named metric has no comparable size, so it comes last. If
 * nothing changed, the worst verdict decides. */
static int find_deciding_criterion(const struct criterion_change *moves, int count)
{
    int found = NO_MOVE;
    for (int i = 0; i < count; i++)
        if (moves[i].worth == WORTH_UNSAFE || (moves[i].named && moves[i].worth == WORTH_WORSE))
            return i;
    for (int i = 0; i < count; i++)
        if (has_changed(&moves[i]) && !(moves[i].named && moves[i].worth == WORTH_BETTER))
            return i;
    for (int i = 0; i < count; i++) {
        if (has_changed(&moves[i]))
            return i;
        enum worth worst = found == NO_MOVE ? WORTH_SAME : moves[found].worth;
        if (worth_rank(moves[i].worth) < worth_rank(worst))
            found = i;
    }
    return found;
}

static double change_size_ms(const struct criterion_change *move, enum worth direction)
{
    return direction == WORTH_BETTER ? move->gain_ms : move->loss_ms;
}

static int find_largest_change(const struct criterion_change *moves, int count,
                               enum worth direction)
{
    int found = NO_MOVE;
    for (int i = 0; i < count; i++)
        if ((moves[i].worth == direction || moves[i].worth == WORTH_MIXED) &&
            !(moves[i].named && direction == WORTH_BETTER) &&
            (found == NO_MOVE ||
             change_size_ms(&moves[i], direction) > change_size_ms(&moves[found], direction)))
            found = i;
    return found;
}

struct ranked ranking_decide(const struct criterion_change *moves, int count)
{
    int at = find_deciding_criterion(moves, count);
    if (at == NO_MOVE)
        return (struct ranked){WORTH_SAME, NO_MOVE, NO_MOVE};
    const struct criterion_change *deciding = &moves[at];
    struct ranked ranked = {deciding->worth, at, NO_MOVE};
    bool better = deciding->worth == WORTH_BETTER;
    if (!better && (deciding->worth != WORTH_WORSE || deciding->named))
        return ranked;

    enum worth opposite = better ? WORTH_WORSE : WORTH_BETTER;
    double size = deciding->named ? 0 : change_size_ms(deciding, deciding->worth);
    ranked.against = find_largest_change(moves, count, opposite);
    if (ranked.against != NO_MOVE &&
        (moves[ranked.against].named ||
         change_size_ms(&moves[ranked.against], opposite) >= MIXED_SIZE_RATIO * size))
        ranked.worth = WORTH_MIXED;
    for (int i = 0; ranked.worth != WORTH_MIXED && i < count; i++)
        if (moves[i].worth == WORTH_UNSURE &&
            (moves[i].named ? better : change_size_ms(&moves[i], opposite) > size))
            return (struct ranked){WORTH_UNSURE, i, NO_MOVE};
    return ranked;
}
