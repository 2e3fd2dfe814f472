/* An observer that tracks where the oldest unacknowledged record of each partition was stuck, and
 * when. */
#ifndef SIM_ANALYSIS_EXPLAIN_DELIVERIES_H
#define SIM_ANALYSIS_EXPLAIN_DELIVERIES_H

#include "sim/base/packed.h"
#include "sim/cluster/stream.h"

enum delivery_stage {
    DELIVERY_NONE,        /* no record is waiting */
    DELIVERY_UNSENT,      /* the producer has not sent the record */
    DELIVERY_BLOCKED,     /* the producer's buffer is full */
    DELIVERY_QUEUED,      /* queued behind another partition on the same connection */
    DELIVERY_SENT,        /* sent, but not yet received by the broker */
    DELIVERY_RECEIVED,    /* received, with no reply yet for an unknown reason */
    DELIVERY_STORING,     /* waiting for the broker's disk */
    DELIVERY_REPLICATING, /* waiting for followers in the ISR */
    DELIVERY_REPLIED,     /* the producer has not received the reply */
    DELIVERY_REFUSED      /* the producer has received an error, and not yet retried */
};

/* A period that a partition's oldest record spent in one stage. */
struct delivery {
    uint64_t from_ns, to_ns;
    uint64_t sent_ns; /* when the latest attempt was sent */
    uint32_t partition, client;
    uint16_t broker;
    uint16_t behind;   /* REPLICATING: bits of the replicas that have not confirmed the record */
    uint32_t ahead;    /* QUEUED: the other partition */
    uint32_t follower; /* QUEUED: a broker that the other partition waits for; 0: none */
    enum delivery_stage stage;
};

static inline bool deliveries_alike(const struct delivery *a, const struct delivery *b)
{
    return a->partition == b->partition && a->stage == b->stage && a->broker == b->broker &&
           a->behind == b->behind && a->follower == b->follower;
}

/* A producer's request for metadata. */
struct leader_lookup {
    uint64_t from_ns, to_ns; /* when it was sent, and when the next one was */
    uint64_t number;
    uint32_t client, broker; /* broker is 0 once the request has been answered */
};

/* The observer's state. A zeroed struct is empty. */
struct deliveries {
    struct delivery *items; /* ordered by end time; very short periods are left out */
    size_t count, room;
    struct packed records;         /* [record - 1] */
    struct pending_queue *pending; /* [partition] */
    uint64_t next_poll_ns;
    /* [client - 1]: the client's latest lookup; all lookups that timed out follow */
    struct leader_lookup *lookups;
    size_t lookup_count, lookup_room;
};

/* Discards the previous run's data, and subscribes to the cluster if the scenario has topics. */
void deliveries_open(struct deliveries *all, const struct cluster_state *cluster);
void deliveries_close(struct deliveries *all);

/* Returns the stage in which the partition spent most of [from_ns, to_ns]. The result spans from
 * the first to the last instant in that stage, and *total_ns gets the time actually spent in it. */
struct delivery deliveries_longest(const struct deliveries *all, uint32_t partition,
                                   uint64_t from_ns, uint64_t to_ns, uint64_t *total_ns);

/* Returns the first metadata request that timed out while the record was stuck, or NULL. */
const struct leader_lookup *deliveries_failed_lookup(const struct deliveries *all,
                                                     const struct delivery *stuck);

#endif
