/* Checks whether an entry of a node's log is on the disks of a quorum. A quorum of the old
 * configuration can be enough, because a node may count the copies before a membership change and
 * report the commit after it. A copy still counts after its disk is lost, because the node's
 * acknowledgement may have been on its way. */
#ifndef SIM_OBSERVE_JUDGE_QUORUM_H
#define SIM_OBSERVE_JUDGE_QUORUM_H

#include "sim/observe/judge/observers.h"

/* Returns the nodes whose disks hold, or held at a crash, this entry of the node's log. */
struct raft_set quorum_holders(const struct cluster_state *cluster, uint32_t node, uint64_t index);

/* Returns true if the entry at `index` of the node's log is on the disks of a quorum. That may be a
 * quorum of the node's current configuration, or of one that the node replaced while handling its
 * latest input. A user's library may report commits late. So for its leader, it is also enough that
 * a quorum of the old members held the entry at the time of a membership change. */
bool is_entry_durable_on_quorum(const struct cluster_state *cluster, uint32_t node, uint64_t index);

/* Subscribes to membership changes, starts and crashes. Call it after chains_open and before the
 * invariants subscribe. */
void quorum_subscribe(const struct cluster_state *cluster);

#endif
