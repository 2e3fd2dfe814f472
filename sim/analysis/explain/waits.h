/* An observer that records the messages that TCP connections delayed or lost, and the dials that
 * failed. */
#ifndef SIM_ANALYSIS_EXPLAIN_WAITS_H
#define SIM_ANALYSIS_EXPLAIN_WAITS_H

#include "sim/base/map.h"
#include "sim/cluster/stream.h"

enum wait_end { WAIT_OPEN, WAIT_ARRIVED, WAIT_LOST };

/* A delayed or lost message between two running nodes. */
struct message_wait {
    /* its latest RECORD_STALLED; the detail is STALL_NONE if it was lost at once */
    struct record stall;
    enum wait_end end;
    enum disconnect failure; /* why its channel had failed at that time, if it had */
    uint32_t dialer;         /* the node that dials that channel */
};

static inline uint64_t wait_sent_ns(const struct message_wait *wait)
{
    return wait->stall.at_ns - wait->stall.value;
}

/* Returns the longer of two waits. Either may be NULL. */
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

/* The observer's state. A zeroed struct is empty. */
struct waits {
    struct wait_list *lists;
    struct map list_of;         /* link, kind of message -> position in lists */
    struct map failures;        /* link from the dialer, channel -> enum disconnect */
    struct record *disconnects; /* disconnects between running nodes, oldest first */
    size_t list_count, list_room, disconnect_count, disconnect_room;
};

/* Discards the previous run's data, and subscribes to the cluster if the scenario simulates TCP. */
void waits_open(struct waits *waits, const struct cluster_state *cluster);
void waits_close(struct waits *waits);

/* Finds the oldest message of these kinds that is currently delayed on the link. Returns false if
 * there is none. */
bool waits_now(const struct waits *waits, const struct cluster_state *cluster,
               const uint32_t link[2], uint64_t kinds, struct message_wait *wait);

/* Selects the messages between two nodes in a period. `there` is a mask of the message kinds from
 * `node` to `peer`, and `back` a mask of those in the other direction. */
struct exchange {
    uint32_t node, peer;
    uint64_t there, back;
    uint64_t from_ns, to_ns;
};

/* Returns the wait that covers most of the exchange's period, or else a message lost in that
 * period, or NULL. */
const struct message_wait *waits_find(const struct waits *waits, struct exchange exchange);

#endif
