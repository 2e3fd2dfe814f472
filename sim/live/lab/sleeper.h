/* Measures the machine's scheduling delays with a process that only sleeps and records how late it
 * wakes. It is scheduled like the hosts' processes. */
#ifndef SIM_LIVE_LAB_SLEEPER_H
#define SIM_LIVE_LAB_SLEEPER_H

#include "sim/base/interval.h"
#include "sim/live/lab/hosts.h"

struct sleeper;

struct sleeper *sleeper_open(struct error *error);
/* Returns the scheduling delays since the last call. The 99th percentile comes from a histogram, so
 * it may be up to a sixteenth too high. */
struct lateness sleeper_read_lateness(struct sleeper *sleeper);
/* Pops the oldest stall, timed by wall_ns. Returns false if there is none. */
bool sleeper_next_stall(struct sleeper *sleeper, struct interval *stall);
void sleeper_close(struct sleeper *sleeper);

#endif
