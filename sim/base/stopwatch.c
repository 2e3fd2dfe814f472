#include "sim/base/stopwatch.h"

#include <time.h>

#include "sim/base/base.h"

static uint64_t clock_ns(clockid_t clock)
{
    struct timespec now;
    clock_gettime(clock, &now);
    return (uint64_t)now.tv_sec * NS_PER_S + (uint64_t)now.tv_nsec;
}

uint64_t wall_ns(void)
{
    return clock_ns(CLOCK_MONOTONIC);
}

/* Returns the current Unix time in nanoseconds. */
uint64_t date_ns(void)
{
    return clock_ns(CLOCK_REALTIME);
}

/* Returns elapsed real time in seconds, from a monotonic clock that starts at an arbitrary
 * instant. */
double wall_s(void)
{
    return (double)wall_ns() / 1e9;
}

int64_t date_s(void)
{
    return (int64_t)(clock_ns(CLOCK_REALTIME) / NS_PER_S);
}

double processor_s(void)
{
    return (double)clock_ns(CLOCK_PROCESS_CPUTIME_ID) / 1e9;
}
