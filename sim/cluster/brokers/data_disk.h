/* The disk under a broker's partition logs, and its page cache. */
#ifndef SIM_CLUSTER_BROKERS_DATA_DISK_H
#define SIM_CLUSTER_BROKERS_DATA_DISK_H

#include "sim/cluster/brokers/state.h"
#include "sim/cluster/world/broker_hooks.h"

/* Returns true if a client's record, or the answer to a fetch (packet), has to wait for the data
 * disk. It is stored when the disk has written it, or lost if the broker stops before. */
bool data_disk_holds(struct world *world, struct node *node, uint32_t record,
                     const struct packet *packet);
/* BROKER_WRITTEN. */
void data_disk_written(struct world *world, struct node *node, uint64_t number);
/* Drops the writes that wait. */
void data_disk_forget(struct world *world, uint32_t id);
/* Notes that records are about to be appended. */
void page_cache_store(struct replica *replica, uint64_t now_ns);
/* Records were appended: they are on disk now, if their topic wants that. */
void page_cache_flush(struct world *world, struct replica *replica, uint32_t partition);
/* The machine lost power. */
void broker_lose_cache(struct world *world, uint32_t id, enum cache_loss loss);
/* A hook of the world: see sim/cluster/world/broker_hooks.h. */
void broker_disk_changed(struct world *world, struct node *node);

#endif
