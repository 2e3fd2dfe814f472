/* A client that produces, by the rules and defaults of Kafka's producer.
 *
 * producer.c keeps the records of each partition in order, and puts their batches into requests.
 * producer_requests.c carries those to a broker, which handles them one at a time.
 * network_client.c keeps the connections to brokers, and asks them who leads. */
#ifndef SIM_CLUSTER_BROKERS_PRODUCER_H
#define SIM_CLUSTER_BROKERS_PRODUCER_H

#include "sim/cluster/brokers/network_client.h"

enum produce_stage {
    REQUEST_SENT,
    REQUEST_ARRIVED,  /* the broker is paused or busy */
    REQUEST_QUEUED,   /* it has arrived, but the broker has not answered the one before */
    REQUEST_HANDLED,  /* the broker works on it */
    REQUEST_ANSWERED, /* the answer is on its way */
    REQUEST_RETURNED  /* the answer has arrived, but an earlier one has not */
};

/* One batch from each of several partitions. The records are linked by produced.with. */
struct request {
    uint32_t first, tries; /* its first record and that record's tries identify it in events */
    uint32_t awaited;      /* the first record that the broker has no answer for */
    uint32_t losses;       /* of the request, and then of its answer */
    enum produce_stage stage;
    uint64_t sent_ns;
};

/* A producer's open records for one partition, linked by produced.next. */
struct record_queue {
    uint32_t oldest, newest; /* records; oldest 0: none */
    uint32_t unsent;         /* the oldest record that is not in flight; 0: none */
    uint32_t batch_room;     /* bytes left in the newest batch; 0 once that has been sent */
    uint32_t failures;       /* since the last acknowledgement */
    bool ready;              /* it is in the list of its leader's pipeline */
    struct record_queue *next_ready;
    uint64_t retry_ns;         /* the end of its back-off */
    uint64_t timer_ns;         /* of its next ANSWER_DUE; NS_MAX: none */
    struct leader_news known;  /* the producer's metadata */
    struct leader_news hinted; /* on its way in a refusal */
};

/* A producer's work for one broker. */
struct pipeline {
    struct request requests[REQUESTS_MAX];         /* oldest first; broker_link.requests counts */
    struct record_queue *first_ready, *last_ready; /* partitions with a batch to send, in turn */
    uint64_t timer_ns;                             /* of its next ANSWER_DUE; NS_MAX: none */
    bool broken;                                   /* the process that had the requests has ended */
};

/* The records that wait for room in the buffer, linked by produced.next. The application has one
 * thread, which is blocked in send() with the oldest of them. */
struct blocked_records {
    uint32_t oldest, newest; /* oldest 0: none */
    uint64_t since_ns;       /* when that call began */
    uint64_t timer_ns;       /* of the next ANSWER_DUE; NS_MAX: none */
    bool ever;               /* a record has had to wait in this run */
};

struct producer {
    struct network_client client;
    uint32_t sequence;             /* records so far */
    uint32_t free_batches;         /* the buffer has room for so many more */
    struct record_queue *backlogs; /* [partition - topic->first] */
    struct pipeline *pipelines;    /* [broker] */
    struct raft_set changed;       /* brokers whose pipelines have changed since run_sender */
    struct blocked_records blocked;
};

static inline struct producer *producer_of(const struct world *world, uint32_t number)
{
    return &world->state.brokers->producers[number - 1];
}

static inline struct produced *record_of(const struct world *world, uint32_t record)
{
    return produced_at(world->state.brokers, record);
}

static inline struct record_queue *backlog_of(const struct producer *producer, uint32_t partition)
{
    return &producer->backlogs[partition - producer->client.topic->first];
}

/* ---- producer.c ---- */

/* The request that a partition's oldest record waits for, which may be its own. */
struct blockage {
    const struct request *request; /* NULL: none */
    uint32_t broker;
    bool buffer_full; /* the record is not in the buffer yet */
};
struct blockage producer_blockage(const struct world *world, uint32_t record);

/* ---- producer_requests.c ---- */

/* Sends the request (ANSWER_REQUEST), its answer (ANSWER_ACKED) or a reset (ANSWER_NOTHING). */
void pipeline_carry(struct world *world, const struct request *request, uint32_t broker,
                    enum produce_answer what);
/* The request that the event is about; NULL: it is no longer in flight. */
struct request *pipeline_find(const struct producer *producer, const struct event *event);
/* ANSWER_REQUEST. */
void pipeline_arrive(struct world *world, struct producer *producer, struct event *event);
/* The oldest request has timed out, and the producer is closing the connection. */
void pipeline_time_out(struct world *world, const struct producer *producer, uint32_t broker);
/* ANSWER_LOST. The request's timeout runs on. */
void pipeline_retransmit(struct world *world, const struct producer *producer,
                         struct request *request, uint32_t broker);

#endif
