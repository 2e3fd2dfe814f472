/* Is an entry of a node's log on the disks of a quorum? The node may have counted the copies before
 * it changed its members, and report the commit afterwards. */
#ifndef SIM_OBSERVE_JUDGE_QUORUM_H
#define SIM_OBSERVE_JUDGE_QUORUM_H

#include "sim/observe/judge/observers.h"

/* The nodes whose disks hold the entry at this index of the node's log. */
struct raft_set quorum_holders(const struct cluster_state *cluster, uint32_t node, uint64_t index);

/* True if they are a quorum of members that the node has used during its last step, or if they were
 * one of its earlier members when it gave those up. */
bool quorum_holds(const struct cluster_state *cluster, uint32_t node, uint64_t index);

/* Subscribes; after chains_open and before the invariants. */
void quorum_open(const struct cluster_state *cluster);

#endif
