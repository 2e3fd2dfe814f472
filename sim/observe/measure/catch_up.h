/* Tracks followers that have fallen behind the start of the leader's log. It records the snapshots
 * that they are sent, and how long they take to catch up. */
#ifndef SIM_OBSERVE_MEASURE_CATCH_UP_H
#define SIM_OBSERVE_MEASURE_CATCH_UP_H

#include "sim/base/str.h"
#include "sim/observe/measure/measure.h"

/* One snapshot on its way to a follower. */
struct snapshot_transfer {
    uint32_t from, to;
    uint64_t index, bytes;
    /* end_ns: when it was restored, lost or replaced; NS_MAX in transit. */
    uint64_t sent_ns, end_ns;
    bool restored;
    /* Nonzero if this snapshot was outdated: the follower restored it but needed another, because
     * the leader had already compacted the entries after it. The value is the leader's first log
     * index when the next snapshot was sent. */
    uint64_t outdated_by;
    uint64_t written; /* entries that were committed between sent_ns and end_ns */
};

enum catch_up_end { CATCH_UP_OPEN, CATCH_UP_DONE, CATCH_UP_NODE_GONE };

/* The period from the first snapshot sent to a running follower until it has caught up. Progress is
 * measured in rounds, as in section 4.2.1 of Ongaro's dissertation. A round ends when the follower
 * has applied what was committed at its start. The follower has caught up once a round takes no
 * longer than an election timeout. */
struct catch_up {
    uint32_t node;
    enum catch_up_end end;
    uint64_t begin_ns, end_ns; /* if still open, end_ns is the end of the run */
    uint64_t restored_ns;      /* when the first snapshot was restored, or NS_MAX */
    /* How many snapshots were sent, and how many of those were outdated by the time the follower
     * had restored them. */
    uint32_t sent, outdated;
    size_t snapshot_transfer; /* index of the latest snapshot transfer in struct catch_ups */
    uint64_t sent_commit;     /* the commit index when the latest snapshot was sent */
    uint64_t round_ns, round_index;
    uint64_t lag; /* if still open: committed entries that the node lacks at the end */
};

/* All catch-ups of a run. Zero-initialize it before the first catch_ups_reset. */
struct catch_ups {
    struct catch_up *items;
    struct snapshot_transfer *snapshot_transfers;
    size_t count, room, snapshot_transfer_count, snapshot_transfer_room;
    /* Per node: 1 + the index of its open catch-up, or 0. It is set up at the first snapshot. */
    size_t *open;
    size_t open_room;
};

void catch_ups_reset(struct catch_ups *all);
/* Handles RECORD_SNAPSHOT_SENT. The other trace events are subscribed to only at the first
 * snapshot, so a run without snapshots does no work per applied entry. */
void catch_ups_observe_sent(void *state, const struct cluster_state *cluster,
                            const struct record *record);
void catch_ups_finish(void *state, const struct cluster_state *cluster);
void catch_ups_close(void *state);

const struct catch_ups *measures_catch_ups(const struct measures *measures);
/* Returns the longest open catch-up, or the longest of all if none is open, or NULL. */
const struct catch_up *find_worst_catch_up(const struct catch_ups *all);
/* Returns a clause such as "n3 has not caught up after 20 s and 4 snapshots". */
const char *catch_up_text(const struct cluster_state *cluster, const struct catch_up *one);

#endif
