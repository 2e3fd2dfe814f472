/* Gives extra time to a run that ends during an outage, to see how the outage ends. This sequel is
 * a second run of the same seed with a later end, so the first keeps its hash, metrics and
 * observers. See "Extra time" in reports/methods.md. */
#ifndef SIM_OBSERVE_RUN_SEQUEL_H
#define SIM_OBSERVE_RUN_SEQUEL_H

#include "sim/observe/run/state.h"

/* The most time and events that a sequel may add after the end of the run. */
#define SEQUEL_MAX_NS (3600 * NS_PER_S)
enum { SEQUEL_EVENTS_MAX = 5000000 };

/* Returns the options for continuing the run's seed past its end, probably until limit_ns. */
struct run_options sequel_options(const struct run *run, uint64_t limit_ns);
/* Runs the sequel if more time can change the result, and records in the account how long each
 * state lasted and which are still open. Call it after account_open. Returns false if it did not
 * run. */
bool sequel_run(struct run *run);

#endif
