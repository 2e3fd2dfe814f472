/* Decides how many real clusters run at once. A cluster needs little CPU until a fault, so going by
 * idle CPU time alone would start too many. The limit therefore adapts like TCP's congestion
 * window: it halves after a run whose timing the machine's load disturbed, and grows after any
 * other run. */
#ifndef SIM_LIVE_COMPARE_CONCURRENCY_LIMIT_H
#define SIM_LIVE_COMPARE_CONCURRENCY_LIMIT_H

#include "sim/base/system.h"

struct concurrency_limit {
    uint32_t limit, jobs; /* the current limit on concurrent runs, and its maximum (--jobs) */
    uint64_t begun;       /* how many runs have begun so far */
    uint64_t lowered_at;  /* `begun` when the limit was last lowered */
};

struct concurrency_limit concurrency_limit_initial(uint32_t jobs, uint32_t processors);
/* Returns true if one more run may begin. `before` and `now` are two readings of the machine's
 * load. */
bool concurrency_limit_allows_run(const struct concurrency_limit *pace, uint32_t running,
                                  struct system_load before, struct system_load now);
/* Adapts the limit after a run has ended: lowers it if machine load `disturbed` the run, and
 * otherwise raises it. `number` is the value of `begun` when that run began. `running` still
 * includes the run. */
void concurrency_limit_update(struct concurrency_limit *pace, uint64_t number, uint32_t running,
                              bool disturbed);

#endif
