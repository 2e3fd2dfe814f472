/* An observer that records the messages that TCP connections delayed or lost, and the dials that
 * failed. */
#ifndef SIM_EXPLAIN_WAITS_H
#define SIM_EXPLAIN_WAITS_H

#include "sim/base/map.h"
#include "sim/explain/events.h"

enum wait_end { WAIT_OPEN, WAIT_ARRIVED, WAIT_LOST };

/* A delayed or lost message between two running nodes. */
struct message_wait {
    /* The trace event that describes the delay. stall.value is the delay in ns, and stall.detail is
     * the reason. A message that was lost without a delay gets a placeholder event, whose detail is
     * STALL_NONE. */
    struct record stall;
    enum wait_end end;
    /* why the message's connection was down at that time, or DISCONNECT_NONE */
    enum disconnect failure;
    uint32_t dialer; /* the node that opens that connection */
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

/* The delayed or lost messages of one kind from one node to another, sorted by stall.at_ns. */
struct wait_list {
    struct message_wait *items;
    size_t count, room;
    uint64_t longest_ns;
};

/* The observer's state. A zeroed struct is empty. */
struct waits {
    struct wait_list *lists;
    struct map list_of; /* maps a link and a message kind to an index in `lists` */
    /* Why each connection is currently down, as an enum disconnect. The first key is the link from
     * the dialing node. The second is the index of the channel, which is a group of connections
     * that carries some kinds of message. */
    struct map failures;
    struct record_list disconnects; /* between running nodes */
    size_t list_count, list_room;
};

/* Subscribes to the cluster if the scenario simulates TCP. */
void waits_open(struct waits *waits, const struct cluster_state *cluster);
void waits_close(struct waits *waits);

/* Finds the oldest message of these kinds that is currently delayed from link[0] to link[1].
 * Returns false if there is none, or if either node is down. */
bool find_current_delay(const struct waits *waits, const struct cluster_state *cluster,
                        const uint32_t link[2], uint64_t kinds, struct message_wait *wait);

/* A filter that selects the messages between two nodes in a period. `there` is a mask of the
 * message kinds from `node` to `peer`, and `back` a mask of those in the other direction. */
struct message_filter {
    uint32_t node, peer;
    uint64_t there, back;
    uint64_t from_ns, to_ns;
};

/* Among the selected messages, returns the one whose delay covers the largest share of the filter's
 * period. A message that arrived counts only if that share is at least a fifth. If no delay counts,
 * returns a message that was lost in the period, or NULL. */
const struct message_wait *find_worst_message_delay(const struct waits *waits,
                                                    struct message_filter messages);

#endif
