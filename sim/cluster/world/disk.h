/* A node's disk: writes become durable in order, one sync at a time for all that wait. */
#ifndef SIM_CLUSTER_WORLD_DISK_H
#define SIM_CLUSTER_WORLD_DISK_H

#include "sim/cluster/world/world.h"

/* Prepares what the plan says is on the disk at the start. */
void disk_open(struct world *world, struct node *node);
void disk_free(struct disk *disk);
/* Erases all that is durable. */
void disk_wipe(struct disk *disk);

/* Returns true if a fault keeps a sync that is due from completing. */
bool disk_stalls_sync(struct world *world, const struct node *node);
/* A write failed: the node stops, until there is room again. */
void disk_fail(struct world *world, struct node *node);

/* Issues a write. True: it is durable at once, or said to be, and its ticket counts as durable. */
bool disk_write(struct world *world, struct node *node, const struct raft_write *write);

/* The oldest write that is durable but that the node has not heard of; NULL: none. */
struct pending *disk_untold(const struct disk *disk);
/* The node has heard of the oldest write: it leaves the queue. */
void disk_told(struct disk *disk);

/* A message that may leave when the write of this ticket is durable. Takes the packet. */
void disk_wait(struct world *world, struct node *node, uint64_t ticket, struct packet *packet);

/* EVENT_DURABLE. */
void disk_event(struct world *world, const struct event *event);
/* EVENT_HANGS: is the sync of that number still in progress? */
void disk_hangs(struct world *world, const struct event *event);

/* The node crashes: what is not durable is lost, or torn, as the disk's state says. */
void disk_crash(struct world *world, struct node *node);

/* The members as of the entry before the disk's log. */
const struct raft_members *disk_members(const struct world *world, const struct disk *disk);
/* Stores a snapshot in place of the log up to an entry. False: the disk takes no writes now, or
 * that entry is not durable yet. */
bool disk_compact(struct world *world, struct node *node, uint64_t index, uint64_t term);
/* See log_share. */
void disk_share(struct disk *disk, struct raft_ledger *ledger, uint64_t index);

/* The disk of a real process follows its reports: it asked for a write; all writes up to a ticket
 * are durable; its file held this when it started. */
void disk_requested(struct world *world, struct node *node, const struct raft_write *write);
void disk_synced(struct world *world, struct node *node, uint64_t ticket);
void disk_found(struct disk *disk, const struct raft_write *file);
/* Its oldest sync has waited since then; NS_MAX: none waits. Returns when that one will count as
 * hung, or NS_MAX. */
uint64_t disk_waits(struct world *world, struct node *node, uint64_t since_ns);

#endif
