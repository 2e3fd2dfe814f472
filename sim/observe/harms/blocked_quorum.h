/* Measures for how long faults kept every quorum from working during an outage of Raft's leader. A
 * voter may be up and connected but useless, because its disk hangs or its messages are late. */
#ifndef SIM_OBSERVE_HARMS_BLOCKED_QUORUM_H
#define SIM_OBSERVE_HARMS_BLOCKED_QUORUM_H

#include "sim/base/interval.h"
#include "sim/cluster/state.h"

/* Counts only the stretches that ended within the outage, because a fault did. Returns 0 if nodes
 * were only down, paused or cut off: the episode's `no_quorum` has measured that. */
uint64_t blocked_quorum_ns(const struct cluster_state *cluster, struct interval outage);

#endif
