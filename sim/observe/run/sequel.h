/* Gives extra time to a run that ends during an outage, to see how the outage ends. The same seed
 * is run again with a later end; the code calls this extended rerun the sequel. The original run
 * keeps its hash, metrics and observers. See "Extra time" in reports/methods.md. */
#ifndef SIM_OBSERVE_RUN_SEQUEL_H
#define SIM_OBSERVE_RUN_SEQUEL_H

#include "sim/observe/run/state.h"

/* The most time and events that the extended rerun may add after the end of the original run. */
#define SEQUEL_MAX_NS (3600 * NS_PER_S)
enum { SEQUEL_EVENTS_MAX = 5000000 };

/* Returns the options for rerunning the seed past the run's end. `limit_ns` is the time at which
 * the rerun is expected to end. With a user's library, a trial run precedes the rerun and stops at
 * `limit_ns`. The rerun itself does not stop there. */
struct run_options sequel_options(const struct run *run, uint64_t limit_ns);
/* Reruns the seed with extra time if that can change the result. Stores in run->account how long
 * each ongoing harmful condition lasted, and which never ended. Call it after account_detect_harms.
 * Returns false if no extra time was simulated. */
bool rerun_with_extra_time(struct run *run);

#endif
