#include "sim/analysis/live/pace.h"

enum { FIRST_RUNS_PER_PROCESSOR = 4 };
#define MEMORY_RESERVE (UINT64_C(1) << 30)

struct live_pace live_pace_open(uint32_t jobs, uint32_t processors)
{
    uint32_t first = FIRST_RUNS_PER_PROCESSOR * processors;
    return (struct live_pace){.limit = first < jobs ? first : jobs, .jobs = jobs};
}

/* Admits a run only if half of the CPU time is spare. A hypervisor steals time only from a guest
 * that wants to run, so assume that it would take the same fraction of the idle time. */
bool live_pace_allows_run(const struct live_pace *pace, uint32_t running, struct system_load before,
                          struct system_load now)
{
    uint64_t all = now.ticks - before.ticks, idle = now.idle_ticks - before.idle_ticks;
    uint64_t stolen = now.steal_ticks - before.steal_ticks;
    uint64_t spare = stolen ? idle - idle * stolen / (all - idle) : idle;
    return running < pace->limit && now.free_bytes > MEMORY_RESERVE && 2 * spare > all;
}

void live_pace_update(struct live_pace *pace, uint64_t number, uint32_t running, bool disturbed)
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
