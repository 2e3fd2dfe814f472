/* Implements the scenario's "until", which ends a run before its duration is over. */
#ifndef SIM_CLUSTER_WORLD_UNTIL_H
#define SIM_CLUSTER_WORLD_UNTIL_H

#include "sim/cluster/world/world.h"

/* Subscribes to the trace events that "until": "failover" and "until": "recovered" wait for.
 * Conditions that count events are handled in plan.c. */
void until_begin(struct world *world);
/* Handles EVENT_UNTIL: ends the run if no action or leader change came since it was scheduled. */
void until_event(struct world *world);

#endif
