/* What the faults and the hardware of a run have really held up, and for how long: a node, or the
 * messages on a link. The world notes each hindrance where it takes effect. Hindrances are not
 * hashed, and nothing is noted before a run's first fault.
 *
 * On real processes, the kernel delays and drops the packets, unseen. Such a fault is assumed to
 * hold up its links just long enough to be noticed, so any hindrance that was seen is longer. */
#ifndef SIM_CLUSTER_HINDRANCES_H
#define SIM_CLUSTER_HINDRANCES_H

#include "sim/cluster/faults.h"

enum hindrance_kind {
    HINDRANCE_NODE, /* the node was down or paused, or waited for a step */
    HINDRANCE_DISK, /* its writes were slow or hung */
    HINDRANCE_LINK, /* messages were late or lost */
    HINDRANCE_CLOCK /* the node's clock gained or lost time */
};

/* A fault of NULL is the scenario's own hardware. A node of 0 is all that the fault hit. */
struct hindrance_place {
    const struct deed *fault;
    enum hindrance_kind kind;
    uint32_t node, peer; /* a link leads from `node` to `peer` */
};

/* Returns the shortest hindrance that matters with this timeout: about one heartbeat interval. */
static inline uint64_t noticeable_hindrance_ns(uint64_t timeout_ns)
{
    return max_u64(timeout_ns / 10, 1);
}

/* ---- for the world ---- */

void hindrances_open(struct cluster_state *cluster);
void hindrances_close(struct cluster_state *cluster);

/* A hindrance lasts from its first hindrance_begin until hindrance_end, or until its fault ends. */
void hindrance_begin(struct cluster_state *cluster, struct hindrance_place place);
void hindrance_end(struct cluster_state *cluster, struct hindrance_place place);
/* Notes that a message or write takes this long from now. */
void hindrance_delay(struct cluster_state *cluster, struct hindrance_place place,
                     uint64_t delay_ns);
/* Notes what a fault, or the network itself if `fault` is NULL, does to a message between nodes. A
 * message that is lost or held holds up its link until the next one gets through. */
void hindrance_message_delayed(struct cluster_state *cluster, const struct deed *fault,
                               const struct raft_message *message, uint64_t delay_ns);
void hindrance_message_stopped(struct cluster_state *cluster, const struct deed *fault,
                               const struct raft_message *message, bool stopped);
/* Notes this much work, which queues behind the earlier work of the same fault. */
void hindrance_work(struct cluster_state *cluster, struct hindrance_place place, uint64_t cost_ns);
/* Notes a hindrance of this length that may come at any time while its fault lasts. */
void hindrance_throughout(struct cluster_state *cluster, struct hindrance_place place,
                          uint64_t length_ns);
/* Notes a fault that acts on real packets. */
void hindrance_unseen(struct cluster_state *cluster, struct hindrance_place place);

/* ---- for observers ---- */

struct hindrance {
    const struct deed *fault;
    enum hindrance_kind kind;
    uint64_t occurrence; /* the down phase of a flap; 0 for any other fault */
    uint64_t from_ns;
    uint64_t repaired_ns; /* when that occurrence ended; NS_MAX if it has no duration */
    uint64_t length_ns;   /* 0 if there is no such hindrance */
};

/* Of two equally long hindrances, the earlier one counts as longer. */
static inline bool hindrance_is_longer(const struct hindrance *one, const struct hindrance *other)
{
    return one->length_ns > other->length_ns ||
           (one->length_ns == other->length_ns && one->from_ns < other->from_ns);
}

/* The longest hindrances around one leader. A zeroed value is ready for use in one run. */
struct longest_hindrances {
    struct hindrance *of_node; /* for each node id: of that node itself */
    struct hindrance *of_disk; /* for each node id: of its disk */
    struct hindrance *of_link; /* for each node id: between it and the leader, either way */
    struct hindrance of_clock; /* of any node */
    uint64_t *flap_ns;         /* for each timeline entry: the sum of its down phases */
    struct timespan *spans;    /* what each block of the run's hindrances covers */
};

/* Considers the hindrances that were under way at some time `during`, without their time before
 * that. Lost and held messages do not count after it either. The down phases of a flap add up. The
 * end of a process is longer than all else. */
void find_longest_hindrances(const struct cluster_state *cluster, uint32_t leader,
                             struct timespan during, struct longest_hindrances *longest);
void longest_hindrances_close(struct longest_hindrances *longest);

#endif
