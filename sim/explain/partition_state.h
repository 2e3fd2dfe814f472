/* Reports the current state of the partitions: how many each broker leads, and which are leaderless
 * or under-replicated. */
#ifndef SIM_EXPLAIN_PARTITION_STATE_H
#define SIM_EXPLAIN_PARTITION_STATE_H

#include "sim/base/str.h"
#include "sim/cluster/state.h"

/* Returns the number of partitions for which the running node acts as leader, not counting the
 * offsets topic. */
uint32_t count_partitions_led(const struct cluster_state *cluster, uint32_t id);
/* Returns a sentence that counts the leaderless and under-replicated data partitions in the newest
 * metadata that any node has applied. The first few of them follow, leaderless ones first. */
struct strs describe_partitions(const struct cluster_state *cluster);

#endif
