/* Finishes simulating a failover or convergence that was still in progress when the scenario's
 * `duration` or `until` ended the run, so that the results show its true length. The hash and all
 * other metrics still stop at the end of the run. */
#ifndef SIM_OBSERVE_RUN_COMPLETE_H
#define SIM_OBSERVE_RUN_COMPLETE_H

#include "sim/observe/run/state.h"

/* Simulates past the run's end to finish the failovers that were still in progress. Call this after
 * run_judge and before reading results; further calls do nothing and return false. It replays the
 * seed if necessary. Returns false if no failover was in progress, or if more time would not
 * help. */
bool run_complete(struct run *run);
/* Like run_complete, but faster: if possible, it resumes the stopped simulation instead of
 * replaying the seed from the start. That changes the run's state, so afterwards read only the
 * verdict, the harms and the failover and convergence times (see metric_is_completed). */
void run_complete_in_place(struct run *run);

#endif
