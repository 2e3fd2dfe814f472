/* Followers that the leader's log no longer reaches: the snapshots that they are sent, and the time
 * until they follow the log again. */
#ifndef SIM_OBSERVE_MEASURE_CATCH_UP_H
#define SIM_OBSERVE_MEASURE_CATCH_UP_H

#include "sim/base/text.h"
#include "sim/observe/measure/measure.h"

/* One snapshot on its way to a follower. */
struct shipment {
    uint32_t from, to;
    uint64_t index, bytes;
    uint64_t sent_ns, end_ns; /* end_ns: restored, lost or replaced; NS_MAX: still on its way */
    bool restored;
    /* Of a restored snapshot that another one had to follow, because the leader's log then began
     * at this index; else 0. */
    uint64_t outdated_by;
    uint64_t written; /* entries that were committed between sent_ns and end_ns */
};

enum catch_up_end { CATCH_UP_OPEN, CATCH_UP_DONE, CATCH_UP_NODE_GONE };

/* From the first snapshot that a running follower is sent until it has caught up. It works in
 * rounds, as in section 4.2.1 of Ongaro's dissertation: a round ends when the follower has applied
 * what was committed at the round's start, and a round within an election timeout is the last. */
struct catch_up {
    uint32_t node;
    enum catch_up_end end;
    uint64_t begin_ns, end_ns; /* end_ns of an open one: the end of the run */
    uint64_t restored_ns;      /* of its first snapshot that arrived; NS_MAX: none has */
    uint32_t sent, outdated;   /* snapshots */
    size_t shipment;           /* position of the latest */
    uint64_t sent_commit;      /* the commit index when that one was sent */
    uint64_t round_ns, round_index;
    uint64_t lag; /* of an open one: committed entries that the node lacks at the end of the run */
};

/* {0} is ready to be opened. */
struct catch_ups {
    struct catch_up *items;
    struct shipment *shipments;
    size_t count, room, shipment_count, shipment_room;
    size_t *open; /* by node: 1 + the position of its open catch-up, or 0; set up by the first */
    size_t open_room;
};

void catch_ups_open(struct catch_ups *all);
/* Takes RECORD_SNAPSHOT_SENT. The first one subscribes to all else, so a run without snapshots pays
 * nothing for its applied entries. */
void catch_ups_observe_sent(void *state, const struct cluster_state *cluster,
                            const struct record *record);
void catch_ups_finish(struct catch_ups *all, const struct cluster_state *cluster);
void catch_ups_close(struct catch_ups *all);

const struct catch_ups *measures_catch_ups(const struct measures *measures);
/* The longest of those that are open, or else of all; NULL: there is none. */
const struct catch_up *catch_ups_worst(const struct catch_ups *all);
/* "n3 has not caught up after 20 s and 4 snapshots" */
void catch_up_text(const struct cluster_state *cluster, const struct catch_up *one,
                   struct text *text);

#endif
