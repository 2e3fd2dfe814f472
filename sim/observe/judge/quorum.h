/* Checks whether an entry of a node's log is on the disks of a quorum. It allows for a node that
 * counts the copies before a membership change and reports the commit after it. */
#ifndef SIM_OBSERVE_JUDGE_QUORUM_H
#define SIM_OBSERVE_JUDGE_QUORUM_H

#include "sim/observe/judge/observers.h"

/* Returns the nodes whose disks hold the entry at this index of the node's log. */
struct raft_set quorum_holders(const struct cluster_state *cluster, uint32_t node, uint64_t index);

/* Returns true if the entry's holders form a quorum of a configuration that the node used in its
 * last step, or formed one of an earlier configuration when the node left it. */
bool quorum_holds(const struct cluster_state *cluster, uint32_t node, uint64_t index);

/* Subscribes to the records. Call it after chains_open and before the invariants subscribe. */
void quorum_open(const struct cluster_state *cluster);

#endif
