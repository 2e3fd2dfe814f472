/* Keeps the role in which each node joins the cluster, for a library that must know it at its start
 * (RAFTSIM_JOIN_ROLE). A spare node runs before anybody has decided on its role. It starts as a
 * voter, and is restarted if it is then added as a learner. */
#ifndef SIM_CLUSTER_WORLD_JOINING_H
#define SIM_CLUSTER_WORLD_JOINING_H

#include "sim/cluster/world/world.h"

/* Notes the role of each node that is in `members`, but not yet in the cluster's agreed members. */
void joining_note_roles(struct world *world, const struct raft_members *members);
/* Handles EVENT_JOIN: restarts the node if it still runs in the wrong role. */
void joining_restart(struct world *world, uint32_t id);

#endif
