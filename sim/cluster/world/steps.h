/* Computes how long a node takes to process one event, from the scenario's `cluster.step`.
 * Slowdowns caused by faults are not included. */
#ifndef SIM_CLUSTER_WORLD_STEPS_H
#define SIM_CLUSTER_WORLD_STEPS_H

#include "sim/cluster/world/world.h"

/* Subscribes to elections. Call it only if the scenario has an election_step, after stream_open. */
void steps_watch_elections(struct world *world);
uint64_t step_cost_ns(struct world *world, const struct event *event, uint64_t bits);

#endif
