/* What one reading of some columns found; for this folder alone. */
#ifndef SIM_ANALYSIS_SWEEP_PARTS_H
#define SIM_ANALYSIS_SWEEP_PARTS_H

#include "sim/analysis/sweep/sweep.h"

/* Samples of a metric; an episode that has not ended has no value yet. */
struct pool {
    double *items;
    size_t count, room;
    uint64_t unended;
};

static inline void pool_add(struct pool *pool, double value)
{
    pool->items = make_room(pool->items, &pool->room, pool->count + 1, sizeof *pool->items);
    pool->items[pool->count++] = value;
}

/* Sorts the pool and appends what there is to say of it: its summary, and what sweep.expect asks of
 * it. `result` is for summary_take, in this process or in the one that forked it. */
void summary_add(struct bytes *result, const struct scenario *scenario, const char *name,
                 const struct metric_ref *ref, struct pool *pool);
/* Puts all that summary_add appended, from `at` on, into the sweep. */
void summary_take(struct sweep *sweep, const struct bytes *result, size_t at);
/* The samples of a pool, sorted: a loan of it. */
struct samples samples_of(struct pool *pool);

#endif
