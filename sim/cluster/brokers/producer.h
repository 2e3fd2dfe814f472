/* A client that produces, by the rules and defaults of Kafka's producer.
 *
 * producer.c keeps the records of each partition in order until they are acknowledged.
 * network_client.c keeps the connections to brokers, and asks them who leads. */
#ifndef SIM_CLUSTER_BROKERS_PRODUCER_H
#define SIM_CLUSTER_BROKERS_PRODUCER_H

#include "sim/cluster/brokers/network_client.h"

/* The records that left together and have no answer yet. */
struct request {
    uint32_t last; /* record */
    uint64_t sent_ns;
};

/* A producer's open records for one partition, linked by produced.next. */
struct record_queue {
    uint32_t oldest, unsent, newest;       /* records; 0: none */
    uint32_t sent;                         /* the record before `unsent`, if that is in flight */
    uint32_t to;                           /* the broker that has the requests */
    uint32_t request_count;                /* in flight */
    struct request requests[REQUESTS_MAX]; /* oldest first */
    uint32_t failures, losses;             /* since the last acknowledgement */
    bool retries;                          /* the oldest record goes alone until it is stored */
    uint64_t retry_ns;                     /* the end of its back-off */
    uint64_t timer_ns;                     /* of its next ANSWER_DUE; NS_MAX: none */
    struct leader_news known;              /* the producer's metadata */
    struct leader_news hinted;             /* on its way in a refusal */
};

struct producer {
    struct network_client client;
    uint32_t sequence;             /* records so far */
    struct record_queue *backlogs; /* [partition - topic->first] */
};

static inline struct producer *producer_of(const struct world *world, uint32_t number)
{
    return &world->state.brokers->producers[number - 1];
}

#endif
