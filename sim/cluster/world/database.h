/* How a slow disk delays the state machine, while Raft goes on. A commit of a bbolt database syncs
 * its pages and then its meta page (bbolt, tx.go).
 *
 * - batch_interval: etcd's timer commits what was applied, and restarts when the commit ends
 *   (storage/backend/backend.go, run). The commit blocks applies and reads (batch_tx.go).
 * - apply_syncs: Vault commits each batch of entries before it replies (physical/raft/fsm.go).
 * - applies_between_writes: a hashicorp/raft leader passes committed entries on in the same loop
 *   that writes its log (raft.go, leaderLoop). */
#ifndef SIM_CLUSTER_WORLD_DATABASE_H
#define SIM_CLUSTER_WORLD_DATABASE_H

#include "sim/cluster/world/world.h"

/* Resets the node's database state. Call it when the node starts. */
void database_start(struct world *world, struct node *node);

/* Offers the committed entries up to `index` to the database. Returns the last index that may be
 * applied now, or 0. */
uint64_t database_offer_entries(struct world *world, struct node *node, uint64_t index);

static inline bool database_is_committing(const struct node *node)
{
    return node->database.syncs_left > 0;
}

static inline bool database_blocks_reads(const struct node *node)
{
    return database_is_committing(node) && !node->state.host.apply_syncs;
}

/* Handles EVENT_DATABASE, which starts a commit or ends one of its syncs. */
void database_event(struct world *world, struct event *event);
/* Continues a commit that waited for the end of a disk stall. */
void database_disk_changed(struct world *world, struct node *node);

#endif
