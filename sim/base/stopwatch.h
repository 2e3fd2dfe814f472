/* Real time, for progress, budgets and speeds. Nothing that a run does may depend on it. */
#ifndef SIM_BASE_STOPWATCH_H
#define SIM_BASE_STOPWATCH_H

#include <stdint.h>

/* Since some fixed instant; it never goes back. */
uint64_t wall_ns(void);
double wall_s(void);
/* Seconds since 1970, for the date of a report. */
int64_t date_s(void);
uint64_t date_ns(void);
/* Processor time of this process. */
double processor_s(void);

#endif
