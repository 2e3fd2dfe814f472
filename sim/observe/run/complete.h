/* Simulates a failover or convergence that `duration` or `until` cut off to its end, so that the
 * results have its true length. The hash and all other metrics still end with the run. */
#ifndef SIM_OBSERVE_RUN_COMPLETE_H
#define SIM_OBSERVE_RUN_COMPLETE_H

#include "sim/observe/run/state.h"

/* Call it after run_judge and before reading results; further calls do nothing. It replays the
 * seed if necessary. False: nothing was cut off, or more time would not help. */
bool run_complete(struct run *run);
/* The same, but it may continue the run's own simulation, which saves the replay. Afterwards only
 * the verdict, the account and the metrics for which metric_is_completed holds are valid. */
void run_complete_in_place(struct run *run);

#endif
