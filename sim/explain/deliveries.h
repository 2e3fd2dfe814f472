/* An observer that follows each partition's oldest unacknowledged Kafka record, and stores where on
 * its way (producer, network, broker) it was stuck and for how long. */
#ifndef SIM_EXPLAIN_DELIVERIES_H
#define SIM_EXPLAIN_DELIVERIES_H

#include "sim/base/packed.h"
#include "sim/cluster/stream.h"

/* Where a Kafka record is waiting on its way from the producer to an acknowledgement. */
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

/* A period in which a partition's oldest unacknowledged Kafka record waited at one place, such as
 * the broker's disk. */
struct delivery {
    uint64_t from_ns, to_ns;
    uint64_t sent_ns; /* when the latest attempt was sent */
    uint32_t partition, client;
    uint16_t broker;
    uint16_t behind;   /* REPLICATING: bits of the replicas that have not confirmed the record */
    uint32_t ahead;    /* DELIVERY_QUEUED only: the partition that this record is queued behind */
    uint32_t follower; /* DELIVERY_QUEUED only: a broker that partition `ahead` waits for, or 0 */
    enum delivery_stage stage;
};

/* Returns true if both waits are of the same partition, at the same stage and broker, and for the
 * same followers. */
static inline bool is_same_delivery_stage(const struct delivery *a, const struct delivery *b)
{
    return a->partition == b->partition && a->stage == b->stage && a->broker == b->broker &&
           a->behind == b->behind && a->follower == b->follower;
}

/* A producer's request for metadata, by which it looks up partition leaders. */
struct metadata_request {
    /* from_ns: when the request was sent. to_ns: when a slow request got its reply, or the
     * producer closed its connection at the timeout; otherwise 0. */
    uint64_t from_ns, to_ns;
    uint64_t number;
    uint32_t client, broker; /* broker is 0 once the request has been answered */
    bool timed_out;
};

/* The observer's state. A zeroed struct is empty. */
struct deliveries {
    /* the finished waits of Kafka records, ordered by end time; those under 20 ms are left out */
    struct delivery *items;
    size_t count, room;
    /* the delivery state of each Kafka record, indexed by its number - 1 */
    struct packed records;
    struct pending_queue *pending; /* [partition] */
    uint64_t next_poll_ns;
    /* The first entries hold each client's latest metadata request, at index client - 1. All
     * requests that were slow or timed out are appended after them. */
    struct metadata_request *lookups;
    size_t lookup_count, lookup_room;
};

/* Subscribes to a cluster that has topics. */
void deliveries_open(struct deliveries *all, const struct cluster_state *cluster);
void deliveries_close(struct deliveries *all);

/* Returns the first metadata request that timed out while the record was stuck, or a slow one that
 * ended while no broker had the record. Returns NULL if there is none. */
const struct metadata_request *find_slow_metadata_request(const struct deliveries *all,
                                                          const struct delivery *stuck);

#endif
