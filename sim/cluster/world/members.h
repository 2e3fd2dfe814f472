/* Who takes part changes because a person asks for it: the present leader, and again until it is
 * so. */
#ifndef SIM_CLUSTER_WORLD_MEMBERS_H
#define SIM_CLUSTER_WORLD_MEMBERS_H

#include "sim/cluster/world/deed.h"

/* A deed that wants such changes has begun, or is woken: it asks, and ends when there is nothing
 * left to ask for. `next` is what is not so yet of what it wants, as one change; false: all is. */
void members_ask(struct world *world, struct deed *deed,
                 bool (*next)(const struct world *world, const struct deed *deed,
                              struct raft_change *change));
/* Whoever adds a node starts its process, if the plan never starts it by itself or if it exited
 * because it had been removed. */
void members_start(struct world *world, uint32_t id);

#endif
