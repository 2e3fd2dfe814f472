/* A node's disk: what is durable, and the writes on their way to it. */
#ifndef SIM_CLUSTER_DISK_H
#define SIM_CLUSTER_DISK_H

#include "raft/log.h"

struct packet;

/* A write that its node has issued and that is not yet durable. */
struct pending {
    struct raft_write write; /* entries: a copy, in `entries` */
    struct raft_entry *entries;
    size_t entry_room;
    struct raft_snapshot *snapshot; /* room for a copy of the write's */
    uint64_t number;                /* of the node's writes */
    bool done;                      /* durable; its node, held, has not heard of it yet */
    struct packet *waiting, **waiting_end;
};

struct disk {
    struct raft_durable durable; /* what a crash leaves; entries in `log` */
    struct raft_log log;
    struct raft_members *members; /* of its snapshot, if the log does not begin at 1 */
    struct pending *queue;        /* ring: oldest first, at [head .. head + count) & (room - 1) */
    size_t room, head, count;
    struct pending *lied; /* said to be durable, and not: oldest first */
    size_t lied_count, lied_room;
    uint64_t writes;             /* issued ever */
    uint64_t batch;              /* writes of the sync in progress, from the oldest; 0: idle */
    uint64_t sync;               /* which sync is in progress: the number of its event */
    uint8_t syncs_left;          /* that its batch takes after it */
    bool overdue;                /* its time has come, but the disk is stalled */
    uint64_t durable_ticket;     /* all writes up to it are (said to be) durable */
    uint32_t stalls, full, lies; /* deeds under way; they count, so that they may overlap */
    uint32_t blocks;             /* deeds under way that make writes hold the node */
    uint32_t unblocks;           /* deeds under way that make writes not hold it */
    bool lose, tear;             /* at its next crash */
    bool holds_node;             /* its node waits for a write in progress */
    uint64_t began_ns, due_ns;   /* of the sync in progress */
    bool watched;                /* an EVENT_HANGS will look at it */
    bool hung;                   /* it outlasts the shortest election timeout */
    bool full_down;              /* its node is down because a write failed */
    bool wiped;                  /* since its node last started */
};

#endif
