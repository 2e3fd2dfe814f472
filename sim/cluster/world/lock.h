/* Simulates the lock that makes a Raft leader Vault's active node (the option `lock_retry`). The
 * sources are waitForLeadership in vault/ha.go, and RaftLock in physical/raft/raft.go.
 *
 * The lock is a log entry, which a new leader normally commits with its first entry. A node that
 * loses its leadership before then sleeps, while its Raft goes on. If that node is elected again
 * during the sleep, the cluster has a leader but no active node.
 *
 * Raft reports each gain and loss of leadership through a queue, which a sleeping node does not
 * read. The node later takes those old reports for new ones. An old loss makes it give up the lock
 * and hand over, and an old gain makes a follower fail and sleep again. */
#ifndef SIM_CLUSTER_WORLD_LOCK_H
#define SIM_CLUSTER_WORLD_LOCK_H

#include "sim/cluster/world/world.h"

/* Call it when a node with `lock_retry` has taken its first step. The node may already lead and
 * wait for its lock, because a library such as openraft resumes its term after a restart. */
void lock_start(struct world *world);
/* Handles EVENT_LOCK. */
void lock_handle_timer(struct world *world, struct event *event);

/* Returns true if the node refuses clients, because the leader that it knows is asleep or is giving
 * up its lock. A follower learns that from the leader's answer to the forwarded request. */
static inline bool lock_refuses_clients(const struct world *world, const struct node *node)
{
    const struct cluster_state *cluster = &world->state;
    const struct node *leader = &world->nodes[node->lead];
    return world->any_lock && (leader->state.awaits_lock || leader->lock.phase == LOCK_RELEASING) &&
           node_runs(cluster, node->lead) && node_runs(cluster, node->state.id) &&
           linked_both_ways(cluster, node->state.id, node->lead);
}

#endif
