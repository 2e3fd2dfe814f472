/* What a node's step costs by the scenario's `cluster.step`, before any fault slows it. */
#ifndef SIM_CLUSTER_WORLD_STEPS_H
#define SIM_CLUSTER_WORLD_STEPS_H

#include "sim/cluster/world/world.h"

/* Only for a scenario with an election_step. The stream must be open. */
void steps_watch_elections(struct world *world);
uint64_t step_cost_ns(struct world *world, const struct event *event, uint64_t bits);

#endif
