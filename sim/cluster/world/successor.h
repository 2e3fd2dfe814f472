/* To whom a leader hands over when it gets SIGTERM. */
#ifndef SIM_CLUSTER_WORLD_SUCCESSOR_H
#define SIM_CLUSTER_WORLD_SUCCESSOR_H

#include "sim/cluster/world/world.h"

/* Can the two nodes talk now, and has the first dialed the second since that one started? */
bool peer_is_connected(const struct world *world, uint32_t id, uint32_t peer);

/* The voter that the node chooses by its `hand_over_to`; RAFT_NONE: it is connected to none. */
uint32_t successor_of(const struct world *world, const struct node *node);

#endif
