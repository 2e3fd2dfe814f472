/* The state of a node's simulated disk: its durable contents and its pending writes. */
#ifndef SIM_CLUSTER_DISK_H
#define SIM_CLUSTER_DISK_H

#include "raft/log.h"

struct packet;

/* A write that its node has issued and that is not yet durable. */
struct pending {
    struct raft_write write;    /* write.entries points to the array below */
    struct raft_entry *entries; /* a copy of the log entries that are being written */
    size_t entry_room;
    struct raft_snapshot *snapshot; /* storage for a copy of the write's snapshot */
    uint64_t number;                /* sequence number among the node's writes */
    bool done;                      /* durable, but the node is blocked and has not been notified */
    struct packet *waiting, **waiting_end;
};

struct disk {
    struct raft_durable durable; /* the state that survives a crash; its entries are in `log` */
    struct raft_log log;
    struct raft_members *members; /* the snapshot's members, if the log does not begin at 1 */
    struct pending *queue;        /* ring: oldest first, at [head .. head + count) & (room - 1) */
    size_t room, head, count;
    struct pending *lied; /* writes falsely reported as durable, oldest first */
    size_t lied_count, lied_room;
    uint64_t writes;    /* total number of writes issued */
    uint64_t batch;     /* how many of the oldest writes the current sync covers; 0 if idle */
    uint64_t sync;      /* event number of the sync in progress */
    uint8_t syncs_left; /* further syncs that the batch needs after the current one */
    bool overdue;       /* the current sync is due to finish, but the disk is stalled */
    /* Raft labels its writes with increasing numbers (raft_write.ticket). This is the label of the
     * latest write that was reported as durable. All earlier writes were reported too. */
    uint64_t durable_ticket;
    uint32_t stalls, full, lies; /* number of active faults of each kind, which may overlap */
    uint32_t blocks;             /* number of active faults that make writes block the node */
    uint32_t unblocks;         /* number of active faults that keep writes from blocking the node */
    bool lose, tear;           /* the next crash loses or tears writes */
    bool holds_node;           /* the node is blocked by a write in progress */
    uint64_t began_ns, due_ns; /* when the batch began, and when its current sync should end */
    bool watched;              /* an EVENT_HANGS is scheduled to check the sync */
    bool hung;                 /* the sync has outlasted the shortest election timeout */
    bool full_down;            /* the node is down because a write failed */
    bool wiped;                /* the disk was erased since the node last started */
};

#endif
