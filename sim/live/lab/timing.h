/* Converts kernel time stamps to CLOCK_MONOTONIC, and provides precise timers on that clock. */
#ifndef SIM_LIVE_LAB_TIMING_H
#define SIM_LIVE_LAB_TIMING_H

#include <time.h>

#include "sim/base/base.h"

/* Converts a CLOCK_REALTIME stamp to CLOCK_MONOTONIC. `*offset_ns` caches the difference between
 * the two clocks, and must be 0 at first. To keep stamps in order, the cached value changes only
 * when the machine's date is set. */
uint64_t realtime_to_monotonic_ns(uint64_t *offset_ns, struct timespec stamp);

/* Returns a descriptor that becomes readable at the time given to alarm_set, or -1. The timeout of
 * poll is too imprecise: the kernel lets it be 0.1 % late. */
int alarm_open(void);
void alarm_set(int timer, uint64_t at_ns);

#endif
