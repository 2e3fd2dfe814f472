/* Finds periods in which a partition's leader could not acknowledge writes and was not being
 * replaced, for example because its disk hung. The list of failovers does not include these
 * periods. */
#ifndef SIM_OBSERVE_MEASURE_STUCK_LEADER_H
#define SIM_OBSERVE_MEASURE_STUCK_LEADER_H

#include "sim/observe/measure/partition_episode.h"

/* A stall without a failover is tolerated for this long, since timeouts are meant to ride out short
 * stalls. */
#define STALL_MAX_NS (5 * NS_PER_S)

/* The name of the metric that holds a run's longest such period. */
#define STUCK_LEADER_METRIC "partition.longest_stuck_ms"

/* Stores in `*stuck` the periods in which a partition's leader could not acknowledge writes for
 * more than STALL_MAX_NS outside any failover, and returns their number. `to_ns` is NS_MAX if a
 * period has not ended. The caller frees `*stuck`. */
size_t measures_stuck_leaders(const struct measures *measures, struct interval **stuck);

#endif
