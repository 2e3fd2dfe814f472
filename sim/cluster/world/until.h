/* Implements the scenario's "until", which ends a run before its duration is over. */
#ifndef SIM_CLUSTER_WORLD_UNTIL_H
#define SIM_CLUSTER_WORLD_UNTIL_H

#include "sim/cluster/world/world.h"

/* Subscribes to the trace events that "until": "failover" and "until": "recovered" wait for.
 * Conditions that count events are handled in plan.c. */
void until_begin(struct world *world);
/* Handles the timer for "until": "recovered" (EVENT_UNTIL). Ends the run if a leader works, no
 * fault is active or still to come, and no action or leader change has occurred since the timer was
 * set. */
void until_end_run_if_recovered(struct world *world);
/* Call it after each check of health. Ends a run whose recovery waited only for the last node of a
 * roll, and a run without a duration whose wait never ends. */
void until_follow_health_wait(struct world *world);

#endif
