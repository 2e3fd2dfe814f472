#include "sim/analysis/change/ranking.h"

#define LIKE_SIZE .25

static bool has_moved(const struct criterion_change *move)
{
    return move->worth == WORTH_BETTER || move->worth == WORTH_WORSE || move->worth == WORTH_MIXED;
}

/* The first that changed, unless one cannot be outweighed. The gain of a named metric has no size,
 * so it comes last. Without a change, the worst. */
static int find_decider(const struct criterion_change *moves, int count)
{
    int found = NO_MOVE;
    for (int i = 0; i < count; i++)
        if (moves[i].worth == WORTH_UNSAFE || (moves[i].named && moves[i].worth == WORTH_WORSE))
            return i;
    for (int i = 0; i < count; i++)
        if (has_moved(&moves[i]) && !(moves[i].named && moves[i].worth == WORTH_BETTER))
            return i;
    for (int i = 0; i < count; i++) {
        if (has_moved(&moves[i]))
            return i;
        enum worth worst = found == NO_MOVE ? WORTH_SAME : moves[found].worth;
        if (worth_rank(moves[i].worth) < worth_rank(worst))
            found = i;
    }
    return found;
}

static double size_of(const struct criterion_change *move, enum worth direction)
{
    return direction == WORTH_BETTER ? move->gain_ms : move->loss_ms;
}

static int largest_with(const struct criterion_change *moves, int count, enum worth direction)
{
    int found = NO_MOVE;
    for (int i = 0; i < count; i++)
        if ((moves[i].worth == direction || moves[i].worth == WORTH_MIXED) &&
            !(moves[i].named && direction == WORTH_BETTER) &&
            (found == NO_MOVE || size_of(&moves[i], direction) > size_of(&moves[found], direction)))
            found = i;
    return found;
}

struct ranked ranking_decide(const struct criterion_change *moves, int count)
{
    int at = find_decider(moves, count);
    if (at == NO_MOVE)
        return (struct ranked){WORTH_SAME, NO_MOVE, NO_MOVE};
    const struct criterion_change *decider = &moves[at];
    struct ranked ranked = {decider->worth, at, NO_MOVE};
    bool better = decider->worth == WORTH_BETTER;
    if (!better && (decider->worth != WORTH_WORSE || decider->named))
        return ranked;

    enum worth opposite = better ? WORTH_WORSE : WORTH_BETTER;
    double size = decider->named ? 0 : size_of(decider, decider->worth);
    ranked.against = largest_with(moves, count, opposite);
    if (ranked.against != NO_MOVE &&
        (moves[ranked.against].named ||
         size_of(&moves[ranked.against], opposite) >= LIKE_SIZE * size))
        ranked.worth = WORTH_MIXED;
    for (int i = 0; ranked.worth != WORTH_MIXED && i < count; i++)
        if (moves[i].worth == WORTH_UNSURE &&
            (moves[i].named ? better : size_of(&moves[i], opposite) > size))
            return (struct ranked){WORTH_UNSURE, i, NO_MOVE};
    return ranked;
}
