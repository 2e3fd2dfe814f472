/* Option `new_leader_waits`: a new leader takes commands only after its first commit, and after it
 * has heard from every member or waited for them. This is Nomad's establishLeadership, which starts
 * autopilot; getLeaderForRPC holds the commands meanwhile. */
#ifndef SIM_CLUSTER_WORLD_TAKEOVER_H
#define SIM_CLUSTER_WORLD_TAKEOVER_H

#include "sim/cluster/world/world.h"

/* A node with the option has started. */
void takeover_start(struct world *world, struct node *node);

/* EVENT_PROPOSE at a node with the option. True: the leader that the node knows is not ready, and
 * the event comes again later. */
bool takeover_holds(struct world *world, const struct node *node, const struct event *event);

#endif
