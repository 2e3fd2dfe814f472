/* Computes how long a node's step takes by the scenario's `cluster.step`, before faults slow it. */
#ifndef SIM_CLUSTER_WORLD_STEPS_H
#define SIM_CLUSTER_WORLD_STEPS_H

#include "sim/cluster/world/world.h"

/* Subscribes to elections. Call it only if the scenario has an election_step, after stream_open. */
void steps_watch_elections(struct world *world);
uint64_t step_cost_ns(struct world *world, const struct event *event, uint64_t bits);

#endif
