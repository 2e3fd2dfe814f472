/* Membership changes that the cluster makes by itself, as Consul, Nomad and Vault do: the leader
 * removes members that left or are dead, and adds them again when they return. Their gossip is not
 * simulated: its result is read from the state of nodes and links. */
#ifndef SIM_CLUSTER_WORLD_AUTOPILOT_H
#define SIM_CLUSTER_WORLD_AUTOPILOT_H

#include "sim/cluster/world/world.h"

/* Starts the periodic membership check (EVENT_AUTOPILOT), unless it is already scheduled. The check
 * repeats while any node runs. */
void autopilot_schedule_check(struct world *world);
void autopilot_run_check(struct world *world);

/* Announces that a node that got SIGTERM leaves the cluster. Returns true while the node must wait
 * for its removal. */
bool autopilot_leave(struct world *world, struct node *node);

/* Stops managing a node that an operator adds or removes, so that autopilot does not undo the
 * operator's change. */
void autopilot_forget(struct world *world, uint32_t id);

#endif
