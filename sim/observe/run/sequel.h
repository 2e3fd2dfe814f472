/* A run that its duration cuts short is not judged there: it runs on. The sequel is a second run of
 * the same seed with a later end, so the first keeps its hash, its metrics and its observers. */
#ifndef SIM_OBSERVE_RUN_SEQUEL_H
#define SIM_OBSERVE_RUN_SEQUEL_H

#include "sim/observe/run/state.h"

/* The limits, beyond the run's own end. */
#define SEQUEL_MAX_NS (3600 * NS_PER_S)
enum { SEQUEL_EVENTS_MAX = 5000000 };

/* The options with which the run's seed goes on after its end, probably up to limit_ns. */
struct run_options sequel_options(const struct run *run, uint64_t limit_ns);
/* After account_open. If more time can decide anything, runs on, and notes in the account how long
 * each state lasted and which are still open. False: it did not run on. */
bool sequel_run(struct run *run);

#endif
