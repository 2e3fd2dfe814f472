/* The kernel's time stamps and exact sleeps, both in the time of wall_ns. */
#ifndef SIM_LIVE_LAB_TIMING_H
#define SIM_LIVE_LAB_TIMING_H

#include <time.h>

#include "sim/base/base.h"

/* Converts a stamp, which is a date. `*offset_ns` begins as 0 and changes only when the machine's
 * date is set, so that stamps keep their order. */
uint64_t stamp_to_wall(uint64_t *offset_ns, struct timespec stamp);

/* A descriptor that becomes readable at a set time, or -1. The timeout of poll would not do: the
 * kernel lets it be late by a thousandth. */
int alarm_open(void);
void alarm_set(int timer, uint64_t at_ns);

#endif
