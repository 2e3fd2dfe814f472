/* The scenario's "until": ends a run before its duration is over. */
#ifndef SIM_CLUSTER_WORLD_UNTIL_H
#define SIM_CLUSTER_WORLD_UNTIL_H

#include "sim/cluster/world/world.h"

/* Subscribes to what "failover" and "recovered" wait for. plan.c counts records for a condition. */
void until_begin(struct world *world);
/* EVENT_UNTIL: ends the run if the cluster has been left alone since the event was scheduled. */
void until_event(struct world *world);

#endif
