/* Simulates how a slow disk delays the state machine, while Raft goes on. The state machine is a
 * bbolt database. A database commit, unlike a Raft commit, is local: it syncs the changed pages and
 * then the meta page (bbolt, tx.go). Three options of a node select how the delay arises:
 *
 * - batch_interval: etcd commits the database on a timer, which restarts when the commit ends
 *   (storage/backend/backend.go, run). That commit blocks applies and reads (batch_tx.go).
 * - apply_syncs: Vault commits the database for each batch of entries before it replies
 *   (physical/raft/fsm.go).
 * - applies_between_writes: a hashicorp/raft leader passes entries to the state machine in the
 *   same loop that writes its log (raft.go, leaderLoop). */
#ifndef SIM_CLUSTER_WORLD_DATABASE_H
#define SIM_CLUSTER_WORLD_DATABASE_H

#include "sim/cluster/world/world.h"

/* Resets the node's database state. Call it when the node starts. */
void database_start(struct world *world, struct node *node);

/* Offers the database the entries that Raft has committed, up to `index`. Returns the last index
 * that may be applied now, or 0 if no further entry may be applied yet. */
uint64_t database_offer_entries(struct world *world, struct node *node, uint64_t index);

static inline bool database_is_committing(const struct node *node)
{
    return node->database.syncs_left > 0;
}

static inline bool database_blocks_reads(const struct node *node)
{
    return database_is_committing(node) && !node->state.host.apply_syncs;
}

/* Handles EVENT_DATABASE, which starts a database commit or ends one of its syncs. After the last
 * sync, the node continues to apply entries. A blocked node postpones the event, and a stalled disk
 * postpones a sync's end. */
void database_handle_event(struct world *world, struct event *event);
/* Continues a database commit that waited for the end of a disk stall. */
void database_resume_after_stall(struct world *world, struct node *node);

#endif
