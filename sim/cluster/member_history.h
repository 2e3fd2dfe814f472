/* Remembers the committed members over time, so that an outage is judged by those of its own time.
 */
#ifndef SIM_CLUSTER_MEMBER_HISTORY_H
#define SIM_CLUSTER_MEMBER_HISTORY_H

#include "sim/base/interval.h"
#include "sim/cluster/state.h"

/* For the world: replaces cluster->members from now on, and keeps the previous ones. */
void cluster_change_members(struct cluster_state *cluster, const struct raft_members *members);

/* Returns the nodes that had a vote at some time in the interval. */
struct raft_set voters_during(const struct cluster_state *cluster, struct interval time);

#endif
