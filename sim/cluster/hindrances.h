/* For how long the faults and the hardware of a run have held up heartbeats and commits. A leader
 * is deposed by silence, so a slow write or a lost message counts only if something waits for it.
 * The world notes each hindrance where it takes effect. Hindrances are not hashed, and each is
 * forgotten a few timeouts after its end. */
#ifndef SIM_CLUSTER_HINDRANCES_H
#define SIM_CLUSTER_HINDRANCES_H

#include "sim/cluster/faults.h"

/* Clients notice a second without a commit, however long the election timeout is. */
#define NOTICEABLE_STALL_NS NS_PER_S

enum hindrance_kind {
    HINDRANCE_NODE, /* the node was down, paused or silenced, or waited for a step */
    HINDRANCE_DISK, /* its writes were slow or hung */
    HINDRANCE_WAIT, /* its heartbeats waited for a write; for them, the disk counts that long */
    HINDRANCE_LINK, /* messages were late or lost */
    HINDRANCE_FAST_CLOCK, /* the node's clock gained time, so its timeouts came early */
    HINDRANCE_SLOW_CLOCK  /* it lost time, so its heartbeats came late */
};

/* Raft's heartbeats keep its leader in office, and a broker's keep its partitions with it. */
enum heartbeats {
    HEARTBEATS_ALL,
    HEARTBEATS_OF_RAFT,
    HEARTBEATS_OF_BROKER,
    HEARTBEATS_SPARED /* only the replication of Raft's log was held up */
};

/* A fault of NULL is the scenario's own hardware. A node of 0 is all that the fault hit. */
struct hindrance_place {
    const struct deed *fault;
    enum hindrance_kind kind;
    uint32_t node, peer; /* a link leads from `node` to `peer` */
    enum heartbeats heartbeats;
};

/* What a TCP packet means to the messages of its connection. The masks are message kinds. */
struct packet_load {
    uint64_t awaited_by, delivers;
    bool is_ack; /* it only acknowledges, so those messages travel the other way */
};

/* Few packets are lost or late, so their load is worked out only on demand. */
struct packet_view {
    struct packet_load (*load)(const struct packet_view *packet);
    const void *connection, *wire;
};

/* Returns the shortest hindrance that matters with this timeout: about one heartbeat interval. */
static inline uint64_t noticeable_hindrance_ns(uint64_t timeout_ns)
{
    return max_u64(timeout_ns / 10, 1);
}

/* ---- for the world ---- */

void hindrances_open(struct cluster_state *cluster);
/* Sets least_hindrance_ns to what matters to any leader, or to a commit. */
void hindrances_follow_timeouts(struct cluster_state *cluster);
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
void hindrance_packet_begins(struct cluster_state *cluster, const struct packet_view *packet);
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

/* {0} is no hindrance. */
struct hindrance {
    uint64_t from_ns, length_ns;
    uint64_t repaired_ns; /* when this occurrence of its fault ends; NS_MAX if that is unknown */
    uint32_t fault;       /* 1 + its number, or 0 for the scenario's own hardware */
    uint32_t occurrence;  /* the down phase of a flap; 0 for any other fault */
    uint16_t node;        /* the node that was held up, or the query's end of the link */
    uint8_t kind;         /* enum hindrance_kind */
};

/* Of two equally long hindrances, the earlier one counts as longer. */
static inline bool hindrance_is_longer(const struct hindrance *one, const struct hindrance *other)
{
    return one->length_ns > other->length_ns ||
           (one->length_ns == other->length_ns && one->from_ns < other->from_ns);
}

static inline struct hindrance longer_hindrance(struct hindrance one, struct hindrance other)
{
    return hindrance_is_longer(&other, &one) ? other : one;
}

struct hindrance_query {
    /* A hindrance counts only from this time on. Its remaining time counts too, as far as that is
     * known, unless `until_now` is set. */
    uint64_t from_ns;
    bool until_now;
    enum heartbeats heartbeats;
    bool commits;    /* also what holds up only commits: every slow write, and replication */
    uint32_t leader; /* the other end of a node's link */
};

/* Returns the longest hindrance of one kind on a node, or on its link to the leader in either
 * direction. The down phases of flaps add up, and the end of a process outlasts all else. */
struct hindrance longest_hindrance(const struct cluster_state *cluster,
                                   const struct hindrance_query *query, enum hindrance_kind kind,
                                   uint32_t node);

#endif
