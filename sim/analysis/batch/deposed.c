#include "sim/analysis/batch/deposed.h"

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

void deposals_add(struct deposals *deposals, uint32_t before, uint32_t after)
{
    deposals->more += after > before;
    deposals->fewer += after < before;
}

/* Different timers elect different leaders, so a fault on a named node hits the leader in
 * different seeds. Pairs of runs can therefore differ in both directions by chance. If many pairs
 * improved, reject the change only for a significant excess of worse pairs. Otherwise one worse
 * pair is enough. */
bool deposals_have_increased(const struct deposals *deposals)
{
    enum { MANY_PAIRS = 10 };
    double more = (double)deposals->more, fewer = (double)deposals->fewer;
    return deposals->fewer < MANY_PAIRS ? more > 0 : more > fewer + 2 * sqrt(more + fewer);
}
