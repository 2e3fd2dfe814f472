#include "sim/live/lab/linux.h"

#include "sim/live/lab/timing.h"

#ifdef LAB_LINUX
#include <sys/timerfd.h>

#include "sim/base/stopwatch.h"

static uint64_t timespec_to_ns(struct timespec instant)
{
    return (uint64_t)instant.tv_sec * NS_PER_S + (uint64_t)instant.tv_nsec;
}

uint64_t realtime_to_monotonic_ns(uint64_t *offset_ns, struct timespec stamp)
{
    for (;;) {
        struct timespec date;
        uint64_t before = wall_ns();
        clock_gettime(CLOCK_REALTIME, &date);
        uint64_t after = wall_ns(), now = timespec_to_ns(date) - *offset_ns;
        if (now + 20 * NS_PER_US >= before && now <= after + 20 * NS_PER_US)
            return min_u64(timespec_to_ns(stamp) - *offset_ns, after);
        if (after - before <= 20 * NS_PER_US) /* otherwise we were preempted, so measure again */
            *offset_ns = timespec_to_ns(date) - after;
    }
}

int alarm_open(void)
{
    return timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC);
}

void alarm_set(int timer, uint64_t at_ns)
{
    at_ns = max_u64(at_ns, 1); /* a time of 0 would disarm the timer */
    struct itimerspec when = {.it_value = {.tv_sec = (time_t)min_u64(at_ns / NS_PER_S, INT32_MAX),
                                           .tv_nsec = (long)(at_ns % NS_PER_S)}};
    must(!timerfd_settime(timer, TFD_TIMER_ABSTIME, &when, NULL));
}
#endif
