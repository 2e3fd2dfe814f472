#include "sim/live/compare/concurrency_limit.h"

enum { FIRST_RUNS_PER_PROCESSOR = 4 };
#define MEMORY_RESERVE (UINT64_C(1) << 30)

/* Returns the initial limit on concurrent real runs, which is at most `jobs`. */
struct concurrency_limit concurrency_limit_initial(uint32_t jobs, uint32_t processors)
{
    uint32_t first = FIRST_RUNS_PER_PROCESSOR * processors;
    return (struct concurrency_limit){.limit = first < jobs ? first : jobs, .jobs = jobs};
}

bool concurrency_limit_allows_run(const struct concurrency_limit *pace, uint32_t running,
                                  struct system_load before, struct system_load now)
{
    /* More than half of the CPU time must be spare. Not all idle time counts as spare: the
     * hypervisor is assumed to steal the same fraction of it as it steals of busy time. */
    uint64_t all = now.ticks - before.ticks, idle = now.idle_ticks - before.idle_ticks;
    uint64_t stolen = now.steal_ticks - before.steal_ticks;
    uint64_t spare = stolen ? idle - idle * stolen / (all - idle) : idle;
    return running < pace->limit && now.free_bytes > MEMORY_RESERVE && 2 * spare > all;
}

void concurrency_limit_update(struct concurrency_limit *pace, uint64_t number, uint32_t running,
                              bool disturbed)
{
    if (number < pace->lowered_at) /* ignore runs that began before the limit was last lowered */
        return;
    if (disturbed) {
        pace->limit = (running + 1) / 2;
        pace->lowered_at = pace->begun;
    } else if (pace->limit < pace->jobs) {
        pace->limit++;
    }
}
