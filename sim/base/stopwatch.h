/* Reads real time, for progress, budgets and speeds. A simulated run must never depend on it. */
#ifndef SIM_BASE_STOPWATCH_H
#define SIM_BASE_STOPWATCH_H

#include <stdint.h>

/* These return monotonic time, measured from an arbitrary instant. */
uint64_t wall_ns(void);
double wall_s(void);
/* These return the time since 1970, for the date of a report. */
int64_t date_s(void);
uint64_t date_ns(void);
/* Returns the CPU seconds that this process has used. */
double processor_s(void);

#endif
