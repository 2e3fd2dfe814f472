/* Decides when a run ends. After its `duration` no new fault begins, and the same run continues
 * until it has settled or reached its limit. See "The end of a run" in docs/measures.md.
 *
 * A fault and its repair each get an ordinary failover to show their effects, but the restart after
 * a crash or a stop gets only an election timeout if the cluster has fully recovered by then. */
#ifndef SIM_OBSERVE_RUN_SETTLE_H
#define SIM_OBSERVE_RUN_SETTLE_H

#include "sim/observe/run/state.h"

/* For a run that has reached its `duration` or `until`: returns the time at which to ask again, or
 * the present time if the run is over. Holds the counts while only a limit of the user's prolongs
 * the run. */
uint64_t settle_next_check_ns(struct run *run);

/* Returns true if faults keep so many voters down or apart that only a repair can help. */
bool needs_repair(const struct cluster_state *cluster);

#endif
