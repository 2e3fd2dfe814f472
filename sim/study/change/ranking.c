#include "sim/study/change/ranking.h"

#define MIXED_SIZE_RATIO .25

static bool has_changed(const struct criterion_change *change)
{
    return change->rating == RATING_BETTER || change->rating == RATING_WORSE ||
           change->rating == RATING_MIXED;
}

/* Returns the index of the metric that decides the verdict, or NO_METRIC_INDEX if there is none.
 * The first rule that matches picks the metric:
 * 1. The first metric that shows broken safety, or that was given with --metric and got worse.
 * 2. The first metric that changed, skipping improved metrics that were given with --metric. The
 *    size of their change cannot be compared with that of other metrics.
 * 3. The first of those skipped metrics.
 * 4. The metric with the worst rating. */
static int find_deciding_metric(const struct criterion_change *changes, int count)
{
    int found = NO_METRIC_INDEX;
    for (int i = 0; i < count; i++)
        if (changes[i].rating == RATING_UNSAFE ||
            (changes[i].named && changes[i].rating == RATING_WORSE))
            return i;
    for (int i = 0; i < count; i++)
        if (has_changed(&changes[i]) && !(changes[i].named && changes[i].rating == RATING_BETTER))
            return i;
    for (int i = 0; i < count; i++) {
        if (has_changed(&changes[i]))
            return i;
        enum rating worst = found == NO_METRIC_INDEX ? RATING_SAME : changes[found].rating;
        if (rating_rank(changes[i].rating) < rating_rank(worst))
            found = i;
    }
    return found;
}

static double change_size_ms(const struct criterion_change *change, enum rating direction)
{
    return direction == RATING_BETTER ? change->gain_ms : change->loss_ms;
}

/* Returns the index of the metric that changed most in this direction (BETTER or WORSE), or
 * NO_METRIC_INDEX. Skips gains in metrics that were given with --metric, because their unit need
 * not be ms. */
static int index_of_largest_change(const struct criterion_change *changes, int count,
                                   enum rating direction)
{
    int found = NO_METRIC_INDEX;
    for (int i = 0; i < count; i++)
        if ((changes[i].rating == direction || changes[i].rating == RATING_MIXED) &&
            !(changes[i].named && direction == RATING_BETTER) &&
            (found == NO_METRIC_INDEX ||
             change_size_ms(&changes[i], direction) > change_size_ms(&changes[found], direction)))
            found = i;
    return found;
}

struct ranked combine_metric_ratings(const struct criterion_change *changes, int count)
{
    int at = find_deciding_metric(changes, count);
    if (at == NO_METRIC_INDEX)
        return (struct ranked){RATING_SAME, NO_METRIC_INDEX, NO_METRIC_INDEX};
    const struct criterion_change *deciding = &changes[at];
    struct ranked ranked = {deciding->rating, at, NO_METRIC_INDEX};
    bool better = deciding->rating == RATING_BETTER;
    if (!better && (deciding->rating != RATING_WORSE || deciding->named))
        return ranked;

    enum rating opposite = better ? RATING_WORSE : RATING_BETTER;
    double size = deciding->named ? 0 : change_size_ms(deciding, deciding->rating);
    ranked.against = index_of_largest_change(changes, count, opposite);
    if (ranked.against != NO_METRIC_INDEX &&
        (changes[ranked.against].named ||
         change_size_ms(&changes[ranked.against], opposite) >= MIXED_SIZE_RATIO * size))
        ranked.rating = RATING_MIXED;
    for (int i = 0; ranked.rating != RATING_MIXED && i < count; i++)
        if (changes[i].rating == RATING_UNSURE &&
            (changes[i].named ? better : change_size_ms(&changes[i], opposite) > size))
            return (struct ranked){RATING_UNSURE, i, NO_METRIC_INDEX};
    return ranked;
}
