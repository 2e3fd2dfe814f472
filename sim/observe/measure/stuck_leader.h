/* Finds periods in which a partition's leader could not acknowledge writes and was not being
 * replaced, for example because its disk hung. Episodes do not cover these periods. */
#ifndef SIM_OBSERVE_MEASURE_STUCK_LEADER_H
#define SIM_OBSERVE_MEASURE_STUCK_LEADER_H

#include "sim/observe/measure/partition_episode.h"

/* The longest stall that may pass without a failover. Timeouts exist to ride out shorter ones. */
#define STALL_MAX_NS (5 * NS_PER_S)

/* Returns the gaps in which the leader was stuck for more than STALL_MAX_NS outside any failover.
 * `to_ns` is NS_MAX if a gap has not ended. The caller frees `*stuck`. */
size_t measures_stuck_leaders(const struct measures *measures, struct interval **stuck);

#endif
