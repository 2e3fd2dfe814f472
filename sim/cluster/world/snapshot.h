/* What a node's host does about snapshots: it makes them, compacts the log, restores a leader's,
 * and tells its Raft whether one has arrived. It also hands old entries over to the ledger.
 *
 * A snapshot has no content here. It stands for the ledger up to its index, so a state machine is
 * restored by applying those entries. */
#ifndef SIM_CLUSTER_WORLD_SNAPSHOT_H
#define SIM_CLUSTER_WORLD_SNAPSHOT_H

#include "sim/cluster/world/world.h"

/* The node has started from its disk. */
void snapshots_start(const struct world *world, struct node *node);
/* The node has applied entries up to snapshots.due, or beyond. */
void snapshots_applied(struct world *world, struct node *node);
/* A leader's snapshot arrives. True: the node restores it before its Raft takes it
 * (restore_blocks), and the event comes again then. */
bool snapshots_delay(struct world *world, struct node *node, struct event *event);
/* The node writes a leader's snapshot, and applies nothing until it is restored. */
void snapshots_receive(struct world *world, struct node *node, const struct raft_write *write);
/* Ends the restore if its time is over and the snapshot is durable. Returns whether it did. */
bool snapshots_restore(struct world *world, struct node *node);
/* What a snapshot that the node is making or restoring adds to a sync of its log that begins now.
 */
uint64_t snapshots_sync_ns(const struct world *world, const struct node *node);
/* Stores the node's own snapshot if it is ready. True: `input` compacts the log. */
bool snapshots_store(struct world *world, struct node *node, struct raft_input *input);

#endif
