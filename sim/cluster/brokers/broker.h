/* Brokers: on every node an elector, the applied metadata, and its replicas of partitions, which
 * clients produce to. A plan without topics has none, and pays nothing. */
#ifndef SIM_CLUSTER_BROKERS_BROKER_H
#define SIM_CLUSTER_BROKERS_BROKER_H

#include "sim/cluster/brokers/data_disk.h"
#include "sim/cluster/brokers/state.h"
#include "sim/cluster/world/broker_hooks.h"

extern const struct broker_hooks broker_hooks;

/* ---- what actions do ---- */

/* Counted. */
void broker_silence(struct world *world, uint32_t id);
void broker_unsilence(struct world *world, uint32_t id);
void partition_stop(struct world *world, uint32_t partition);
void partition_resume(struct world *world, uint32_t partition);
/* An operator asks the controller for something (ELECT, REASSIGN); without one, nothing happens. */
void partition_ask(struct world *world, struct elector_input input);

#endif
