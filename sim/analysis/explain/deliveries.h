/* Where the oldest unacknowledged record of each partition was stuck, and when. An observer. */
#ifndef SIM_ANALYSIS_EXPLAIN_DELIVERIES_H
#define SIM_ANALYSIS_EXPLAIN_DELIVERIES_H

#include "sim/base/packed.h"
#include "sim/cluster/stream.h"

enum delivery_stage {
    DELIVERY_NONE,        /* no record waits */
    DELIVERY_UNSENT,      /* the producer has not sent it */
    DELIVERY_BLOCKED,     /* the producer's buffer has no room for it */
    DELIVERY_QUEUED,      /* it waits for another partition on the same connection */
    DELIVERY_SENT,        /* the broker has not received it */
    DELIVERY_RECEIVED,    /* the broker has not replied, for neither of the next two reasons */
    DELIVERY_STORING,     /* it waits for the broker's disk */
    DELIVERY_REPLICATING, /* it waits for followers in the ISR */
    DELIVERY_REPLIED,     /* the producer has not received the reply */
    DELIVERY_REFUSED      /* the producer has received an error, and not yet retried */
};

/* A time that a partition's oldest record spent in one stage. */
struct delivery {
    uint64_t from_ns, to_ns;
    uint64_t sent_ns; /* of the latest try */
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
    uint32_t client, broker; /* broker 0: it was answered */
};

/* {0} is empty. */
struct deliveries {
    struct delivery *items; /* in the order of their ends; very short ones are left out */
    size_t count, room;
    struct packed records;         /* [record - 1] */
    struct pending_queue *pending; /* [partition] */
    uint64_t next_poll_ns;
    struct leader_lookup *lookups; /* [client - 1]: its latest; after these, all that timed out */
    size_t lookup_count, lookup_room;
};

/* Subscribes, if the scenario has topics. Forgets the run before. */
void deliveries_open(struct deliveries *all, const struct cluster_state *cluster);
void deliveries_close(struct deliveries *all);

/* The stage in which the partition spent most of that time, from its first to its last instant in
 * it. *total_ns is the time in that stage. */
struct delivery deliveries_longest(const struct deliveries *all, uint32_t partition,
                                   uint64_t from_ns, uint64_t to_ns, uint64_t *total_ns);

/* The first request for metadata that timed out while the record was stuck; NULL: none. */
const struct leader_lookup *deliveries_failed_lookup(const struct deliveries *all,
                                                     const struct delivery *stuck);

#endif
