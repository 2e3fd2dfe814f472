/* Continues a run past its duration to see how an outage ends. To do so, the same seed is run again
 * with a later end. This second run is called the continuation, and is stored in run->sequel. The
 * original run keeps its hash, metrics and observers. See "Extra time" in reports/methods.md. */
#ifndef SIM_OBSERVE_RUN_SEQUEL_H
#define SIM_OBSERVE_RUN_SEQUEL_H

#include "sim/observe/run/state.h"

/* The most time and events that a continuation may add after the end of the original run. */
#define CONTINUATION_MAX_NS (3600 * NS_PER_S)
enum { CONTINUATION_EVENTS_MAX = 5000000 };

/* Returns the options for running the seed again, past the original run's end. `limit_ns` is the
 * caller's estimate of when it will stop that second run. The estimate matters only if a user's
 * library runs in raftsim's own process. That library is first tried up to `limit_ns` in a fork, in
 * case it crashes. */
struct run_options sequel_options(const struct run *run, uint64_t limit_ns);
/* Reruns the seed past the run's end if that can change the result. Stores in run->account how long
 * each ongoing condition, such as a missing leader, lasted, and which never ended. Call it after
 * account_detect_harms. Returns false if nothing was simulated past the run's end. */
bool rerun_with_extra_time(struct run *run);

#endif
