/* Simulates the disk and page cache that hold a broker's partition logs. Call
 * data_disk_try_defer_write before storing records, because the disk may delay the write. */
#ifndef SIM_CLUSTER_BROKERS_DATA_DISK_H
#define SIM_CLUSTER_BROKERS_DATA_DISK_H

#include "sim/cluster/brokers/state.h"
#include "sim/cluster/world/broker_hooks.h"

/* Call this before storing a client's `record` or a fetch reply (`packet`). If the write must wait
 * for the disk, queues it and returns true. The disk then stores the data later, unless it is full
 * or the broker stops first. */
bool data_disk_try_defer_write(struct world *world, struct node *node, uint32_t record,
                               const struct packet *packet);
/* Handles BROKER_WRITTEN, the timer that ends a write. */
void data_disk_written(struct world *world, struct node *node, uint64_t number);
/* Drops the broker's pending writes. */
void data_disk_forget(struct world *world, uint32_t id);
/* Updates the page cache's write-back state. Call it just before appending records. */
void page_cache_prepare_append(struct replica *replica, uint64_t now_ns);
/* Marks the appended records as synced, if their topic flushes every write. */
void page_cache_flush(struct world *world, struct replica *replica, uint32_t partition);
/* Drops all or some of the broker's unsynced records after a power loss. */
void broker_lose_cache(struct world *world, uint32_t id, enum cache_loss loss);
/* Resumes an overdue write once the disk stall has ended (a hook in world/broker_hooks.h). */
void broker_disk_changed(struct world *world, struct node *node);

#endif
