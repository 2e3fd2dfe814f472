/* Computes how long a node takes to process one event, from the scenario's `cluster.step`.
 * Slowdowns caused by faults are not included. */
#ifndef SIM_CLUSTER_WORLD_STEPS_H
#define SIM_CLUSTER_WORLD_STEPS_H

#include "sim/cluster/world/world.h"

/* Watches for elections, in order to simulate processing time while they last. Call it after
 * stream_open, and only if the scenario gives a processing time to election messages alone
 * (has_election_step). */
void steps_watch_elections(struct world *world);
uint64_t step_cost_ns(struct world *world, const struct event *event, uint64_t bits);
/* Returns the width of the range that holds nine of ten election steps; 0 without
 * has_election_step. */
uint64_t election_step_spread_ns(const struct scenario *scenario);

#endif
