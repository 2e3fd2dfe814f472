/* Allocates the blocks of packets, and limits the memory that the messages of a user's library
 * take. The limit counts only packets in use, so it does not depend on earlier runs. */
#ifndef SIM_CLUSTER_WORLD_PACKET_MEMORY_H
#define SIM_CLUSTER_WORLD_PACKET_MEMORY_H

#include "sim/cluster/world/world.h"

/* Sets the limit for a new run. All packets of the last run must have been given back. */
void packet_memory_open(struct world *world);
/* Frees the blocks that are in the pools. */
void packet_memory_trim(struct world *world);

/* Both return a new block. If it exceeds the limit, the library fails and the run stops. */
struct packet *packet_memory_new(struct world *world, uint32_t size_class);
/* Copies the message into a block of its exact size, which is not reused. Size classes would waste
 * up to half of the limit. */
struct packet *packet_memory_copy(struct world *world, struct raft_message label, const void *body);

#endif
