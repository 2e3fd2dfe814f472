/* Chooses the node to which a leader transfers its leadership when it gets SIGTERM. */
#ifndef SIM_CLUSTER_WORLD_SUCCESSOR_H
#define SIM_CLUSTER_WORLD_SUCCESSOR_H

#include "sim/cluster/world/world.h"

/* Returns true if the peer is up and reachable in both directions, and node `id` has dialed the
 * peer since both started. A node is not connected to itself. */
bool peer_is_connected(const struct world *world, uint32_t id, uint32_t peer);

/* Returns the voter chosen by the node's `hand_over_to` option, or RAFT_NONE if none is
 * connected. */
uint32_t successor_of(const struct world *world, const struct node *node);

#endif
