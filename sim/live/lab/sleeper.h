/* A process that only sleeps and counts how late it wakes. It is scheduled as the hosts are. */
#ifndef SIM_LIVE_LAB_SLEEPER_H
#define SIM_LIVE_LAB_SLEEPER_H

#include "sim/live/lab/hosts.h"

struct sleeper;

struct sleeper *sleeper_open(struct error *error);
/* Since the last call. The 99th percentile is rounded up, by a sixteenth at most. */
struct lateness sleeper_take(struct sleeper *sleeper);
void sleeper_close(struct sleeper *sleeper);

#endif
