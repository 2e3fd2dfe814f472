/* For how long the faults and the hardware of a run have held up heartbeats. A leader is deposed by
 * silence, so a slow write or a lost message counts only if heartbeats wait for it. The world notes
 * each hindrance where it takes effect. Hindrances are not hashed, and nothing is noted before a
 * run's first fault. */
#ifndef SIM_CLUSTER_HINDRANCES_H
#define SIM_CLUSTER_HINDRANCES_H

#include "sim/cluster/faults.h"

enum hindrance_kind {
    HINDRANCE_NODE, /* the node was down, paused or silenced, or waited for a step */
    HINDRANCE_DISK, /* its writes were slow or hung */
    HINDRANCE_WAIT, /* its heartbeats waited for a write; the disk counts for at most that long */
    HINDRANCE_LINK, /* heartbeats or their replies were late or lost */
    HINDRANCE_CLOCK /* the node's clock gained or lost time */
};

/* Raft's heartbeats keep its leader in office, and a broker's keep its partitions with it. */
enum heartbeats { HEARTBEATS_ALL, HEARTBEATS_OF_RAFT, HEARTBEATS_OF_BROKER };

/* A fault of NULL is the scenario's own hardware. A node of 0 is all that the fault hit. */
struct hindrance_place {
    const struct deed *fault;
    enum hindrance_kind kind;
    uint32_t node, peer; /* a link leads from `node` to `peer` */
    enum heartbeats heartbeats;
};

/* What a TCP packet means to the messages of its connection. Both are sets of message kinds. */
struct packet_load {
    uint64_t awaited_by, delivers;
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
 * heartbeat that is lost or held holds up its link until the next sign of life gets through. */
void hindrance_message_delayed(struct cluster_state *cluster, const struct deed *fault,
                               const struct raft_message *message, uint64_t delay_ns);
void hindrance_message_stopped(struct cluster_state *cluster, const struct deed *fault,
                               const struct raft_message *message, bool stopped);
/* Between these calls, the message is a TCP packet. */
void hindrance_packet_begins(struct cluster_state *cluster, struct packet_load load);
void hindrance_packet_ends(struct cluster_state *cluster);
/* Returns the message kinds that this node sends as Raft's heartbeats, or as replies to them. */
uint64_t raft_heartbeat_kinds(const struct node_state *node);
/* Notes this much work, which queues behind the earlier work of the same fault. */
void hindrance_work(struct cluster_state *cluster, struct hindrance_place place, uint64_t cost_ns);
/* Notes a hindrance of this length that may come at any time while its fault lasts. */
void hindrance_throughout(struct cluster_state *cluster, struct hindrance_place place,
                          uint64_t length_ns);
/* Notes a fault that begins on real processes, where the kernel delays and drops packets unseen.
 * Only what is certain counts: the least delay that it adds. */
void hindrance_on_real_links(struct cluster_state *cluster, const struct deed *fault);

/* ---- for observers ---- */

/* Returns true if a fault may be blamed wrongly, because real links had losses or varying delays.
 */
bool hindrances_are_incomplete(const struct cluster_state *cluster);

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
    struct hindrance *of_wait; /* for each node id: the wait of its heartbeats for that disk */
    struct hindrance *of_link; /* for each node id: between it and the leader, either way */
    struct hindrance of_clock; /* of any node */
    uint64_t *flap_ns;         /* for each timeline entry: the sum of its down phases */
    struct timespan *spans;    /* what each block of the run's hindrances covers */
};

/* Considers the hindrances that were under way at some time `during`, without their time before
 * that. Lost and held messages do not count after it either. The down phases of a flap add up. The
 * end of a process is longer than all else. */
void find_longest_hindrances(const struct cluster_state *cluster, uint32_t leader,
                             enum heartbeats heartbeats, struct timespan during,
                             struct longest_hindrances *longest);
void longest_hindrances_close(struct longest_hindrances *longest);

#endif
