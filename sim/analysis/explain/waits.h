/* The messages that TCP connections held up or lost, and the dials that failed. An observer. */
#ifndef SIM_ANALYSIS_EXPLAIN_WAITS_H
#define SIM_ANALYSIS_EXPLAIN_WAITS_H

#include "sim/base/map.h"
#include "sim/cluster/stream.h"

enum wait_end { WAIT_OPEN, WAIT_ARRIVED, WAIT_LOST };

/* One message between two running nodes. */
struct message_wait {
    struct record stall; /* RECORD_STALLED, when it was last seen; STALL_NONE: lost at once */
    enum wait_end end;
    enum disconnect failure; /* of its channel at that time */
    uint32_t dialer;         /* the end that dials that channel */
};

static inline uint64_t wait_sent_ns(const struct message_wait *wait)
{
    return wait->stall.at_ns - wait->stall.value;
}

/* Either may be NULL. */
static inline const struct message_wait *longer_wait(const struct message_wait *a,
                                                     const struct message_wait *b)
{
    return !a || (b && b->stall.value > a->stall.value) ? b : a;
}

/* The waits of one kind of message from one node to another, in the order of stall.at_ns. */
struct wait_list {
    struct message_wait *items;
    size_t count, room;
    uint64_t longest_ns;
};

/* {0} is empty. */
struct waits {
    struct wait_list *lists;
    struct map list_of;         /* link, kind of message -> position in lists */
    struct map failures;        /* link from the dialer, channel -> enum disconnect */
    struct record *disconnects; /* from peers that ran, oldest first */
    size_t list_count, list_room, disconnect_count, disconnect_room;
};

/* Subscribes, if the scenario has connections. Forgets the run before. */
void waits_open(struct waits *waits, const struct cluster_state *cluster);
void waits_close(struct waits *waits);

/* The oldest message of these kinds that is held up now; false: none. */
bool waits_now(const struct waits *waits, const struct cluster_state *cluster,
               const uint32_t link[2], uint64_t kinds, struct message_wait *wait);

/* What two nodes sent each other in a time: kinds of message from `node` to `peer`, and back. */
struct exchange {
    uint32_t node, peer;
    uint64_t there, back;
    uint64_t from_ns, to_ns;
};

/* The wait that fills most of that time, else a message that was lost in it; NULL: none. */
const struct message_wait *waits_find(const struct waits *waits, struct exchange exchange);

#endif
