/* Measures the machine's scheduling delays with a process that only sleeps and records how late it
 * wakes. It is scheduled like the hosts' processes. */
#ifndef SIM_LIVE_LAB_DELAY_MONITOR_H
#define SIM_LIVE_LAB_DELAY_MONITOR_H

#include "sim/base/interval.h"
#include "sim/live/lab/hosts.h"

struct delay_monitor;

struct delay_monitor *delay_monitor_open(struct error *error);
/* Returns the scheduling delays since the last call, and resets the statistics. The 99th percentile
 * comes from a histogram, so it may be up to a sixteenth too high. */
struct lateness delay_monitor_read_and_reset(struct delay_monitor *delay_monitor);
/* Pops the oldest stall: a period of at least LAB_STALL_NS in which a wake-up was overdue. Its
 * times are by the monotonic clock. Returns false if there is none. */
bool delay_monitor_pop_stall(struct delay_monitor *delay_monitor, struct interval *stall);
void delay_monitor_close(struct delay_monitor *delay_monitor);

#endif
