#include "sim/study/sides/deposed.h"

#include <math.h>

#include "sim/observe/measure/partition_episode.h"

bool is_deposed(enum cause cause, enum outcome outcome)
{
    return cause != CAUSE_CRASH && cause != CAUSE_REMOVAL &&
           (cause != CAUSE_TRANSFER || outcome != OUTCOME_ELECTED);
}

bool is_deposed_in_partition(uint32_t cause)
{
    return cause == PARTITION_LOST_PAUSE || cause == PARTITION_LOST_SESSION ||
           cause == PARTITION_LOST_SPURIOUS || cause == PARTITION_LOST_ISOLATE;
}

/* Counts one seed, given how many running leaders were deposed before and after a change. */
void deposals_add(struct deposals *deposals, uint32_t before, uint32_t after)
{
    deposals->more += after > before;
    deposals->fewer += after < before;
}

bool deposals_have_increased(const struct deposals *deposals)
{
    /* Some seeds get better or worse by chance, because different timers elect different leaders
     * and a fault may target a named node. If few seeds got better, one worse seed is enough.
     * Otherwise the worse seeds must be significantly more numerous. */
    enum { MANY_PAIRS = 10 };
    double more = (double)deposals->more, fewer = (double)deposals->fewer;
    return deposals->fewer < MANY_PAIRS ? more > 0 : more > fewer + 2 * sqrt(more + fewer);
}
