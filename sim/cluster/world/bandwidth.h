/* How large messages are, and how long they queue where the scenario limits the bandwidth. */
#ifndef SIM_CLUSTER_WORLD_BANDWIDTH_H
#define SIM_CLUSTER_WORLD_BANDWIDTH_H

#include "sim/cluster/world/world.h"

void bandwidth_open(struct world *world);
void bandwidth_free(struct world *world);

/* The command that got the latest id has this size. */
void command_has_size(struct world *world, uint64_t bytes);
/* The size of a message that leaves its node now, with the commands in it. */
uint64_t message_bytes(const struct world *world, const struct raft_message *label);

/* Queues the bytes at the sender, on the link and at the receiver, and sets fate->queued_ns. False:
 * it is a packet, and one of the three buffers is full. */
bool bandwidth_take(struct world *world, const struct raft_message *label, uint64_t bytes,
                    struct fate *fate);

#endif
