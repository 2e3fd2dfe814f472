/* The WebAssembly build uses this file instead of sim/base/workers.c. All jobs run in this process,
 * in order. */
#include "sim/base/workers.h"

#include <stdlib.h>

#include "sim/base/stopwatch.h"

enum { TICK_NS = 100 * NS_PER_MS };

uint64_t workers_run(const struct workers *workers)
{
    /* As in a forked worker, the state from workers->open is never freed. That is harmless, because
     * the web page starts a fresh WebAssembly instance for each command. */
    void *state = workers->open ? workers->open(workers->context) : NULL;
    struct bytes result = {0};
    uint64_t job = 0, tick_ns = wall_ns() + TICK_NS;
    for (; job < workers->jobs; job++) {
        struct str_scope scope = str_scope_begin();
        if (workers->tick && wall_ns() >= tick_ns) {
            if (workers->tick(workers->context) == WORKERS_ENOUGH)
                break;
            tick_ns = wall_ns() + TICK_NS;
        }
        if (!workers->skips || !workers->skips(workers->context, job)) {
            result.size = 0;
            workers->work(workers->context, state, job, &result);
            workers->take(workers->context, job, &result);
        }
        str_scope_end(scope);
    }
    free(result.data);
    return job;
}
