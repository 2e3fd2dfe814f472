/* Simulates how a node's host handles snapshots: it creates them, compacts the log, restores a
 * leader's snapshot, and tells Raft whether one has arrived. It also moves old entries to the
 * ledger.
 *
 * A snapshot has no content here. It stands for the ledger up to its index, so a state machine is
 * restored by applying those entries. */
#ifndef SIM_CLUSTER_WORLD_SNAPSHOT_H
#define SIM_CLUSTER_WORLD_SNAPSHOT_H

#include "sim/cluster/world/world.h"

/* Initializes the snapshot state of a node that has just started from its disk. */
void snapshots_start(const struct world *world, struct node *node);
/* Moves entries to the ledger and starts a snapshot if one is due. Call it when the node's applied
 * index reaches snapshots.due. */
void snapshots_applied(struct world *world, struct node *node);
/* Call it when a leader's snapshot arrives. Returns true if the host must restore it before Raft
 * sees it (restore_blocks); the event is then rescheduled for the end of the restore. */
bool snapshots_delay(struct world *world, struct node *node, struct event *event);
/* Starts restoring a leader's snapshot. The node applies no entries until the restore has ended. */
void snapshots_receive(struct world *world, struct node *node, const struct raft_write *write);
/* Ends the restore if its time is over and the snapshot is durable. Returns whether it did. */
bool snapshots_restore(struct world *world, struct node *node);
/* Returns the delay that making or restoring a snapshot adds to a log sync that begins now. */
uint64_t snapshots_sync_ns(const struct world *world, const struct node *node);
/* Stores the node's own snapshot if it is ready. Returns true if the caller must pass `input` to
 * Raft to compact the log. */
bool snapshots_store(struct world *world, struct node *node, struct raft_input *input);

#endif
