/* Simulates how the server around a Raft library handles snapshots: it creates them, compacts the
 * log, restores a leader's snapshot, and tells Raft whether one has arrived.
 *
 * This module also moves applied entries to the *ledger*, a compressed log that the simulator keeps
 * once for all nodes. A snapshot has no content here. It stands for the ledger up to its index, so
 * a state machine is restored by applying those entries. */
#ifndef SIM_CLUSTER_WORLD_SNAPSHOT_H
#define SIM_CLUSTER_WORLD_SNAPSHOT_H

#include "sim/cluster/world/world.h"

/* Initializes the snapshot state of a node that has just started from its disk. */
void snapshots_init_node(struct world *world, struct node *node);
/* Copies newly applied entries to the log that all nodes share, and starts a snapshot if one is
 * due. Call it when the node's applied index reaches snapshots.due. */
void snapshots_handle_applied(struct world *world, struct node *node);
/* Call this when a leader's snapshot arrives. With the option `restore_blocks`, the server restores
 * the snapshot before Raft sees the message. This function then reschedules the event for the end
 * of the restore, and returns true. */
bool snapshots_delay(struct world *world, struct node *node, struct event *event);
/* Starts restoring a leader's snapshot. The node applies no entries until the restore has ended. */
void snapshots_receive(struct world *world, struct node *node, const struct raft_write *write);
/* Finishes the restore if the time needed for it has passed, and the snapshot is durable. Returns
 * true if the restore is now finished. */
bool snapshots_try_finish_restore(struct world *world, struct node *node);
/* Returns the delay that making or restoring a snapshot adds to a log sync that begins now. */
uint64_t snapshots_extra_log_sync_ns(const struct world *world, const struct node *node);
/* Stores the node's own snapshot if it is ready. Returns true if the caller must pass `input` to
 * Raft to compact the log. */
bool snapshots_store_if_ready(struct world *world, struct node *node, struct raft_input *input);

#endif
