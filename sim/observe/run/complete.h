/* Finishes simulating a failover or convergence that `duration` or `until` cut off, so that the
 * results show its true length. The hash and all other metrics still stop at the end of the run. */
#ifndef SIM_OBSERVE_RUN_COMPLETE_H
#define SIM_OBSERVE_RUN_COMPLETE_H

#include "sim/observe/run/state.h"

/* Call this after run_judge and before reading results; further calls do nothing. It replays the
 * seed if necessary. Returns false if nothing was cut off, or if more time would not help. */
bool run_complete(struct run *run);
/* Like run_complete, but may continue the run's own simulation to avoid the replay. Afterwards only
 * the verdict, the harms and the failover and convergence times (see metric_is_completed) are
 * valid. */
void run_complete_in_place(struct run *run);

#endif
