/* Computes the sizes of messages, and how long they queue if the scenario limits the bandwidth. */
#ifndef SIM_CLUSTER_WORLD_BANDWIDTH_H
#define SIM_CLUSTER_WORLD_BANDWIDTH_H

#include "sim/cluster/world/world.h"

void bandwidth_open(struct world *world);
void bandwidth_free(struct world *world);

/* Records the size of the most recently created command. */
void set_command_size(struct world *world, uint64_t bytes);
/* Lets a Raft node look up the sizes of commands. */
struct raft_sizes command_sizes(const struct world *world);
/* Returns the size of a message that is being sent now, including the commands or snapshot in
 * it. */
uint64_t message_bytes(const struct world *world, const struct raft_message *label);

/* Queues the bytes at the sender, on the link and at the receiver, and sets fate->queued_ns.
 * Returns false if this is a TCP packet and one of the three buffers is full. */
bool bandwidth_enqueue(struct world *world, const struct raft_message *label, uint64_t bytes,
                       struct fate *fate);

#endif
