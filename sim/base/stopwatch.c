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

/* Returns the nanoseconds since 1970. */
uint64_t date_ns(void)
{
    return clock_ns(CLOCK_REALTIME);
}

double wall_s(void)
{
    return (double)wall_ns() / 1e9;
}

/* Returns the seconds since 1970. */
int64_t date_s(void)
{
    return (int64_t)(clock_ns(CLOCK_REALTIME) / NS_PER_S);
}

/* Returns the CPU seconds that this process has used. */
double processor_s(void)
{
    return (double)clock_ns(CLOCK_PROCESS_CPUTIME_ID) / 1e9;
}
