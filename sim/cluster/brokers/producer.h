/* A client that produces, by the rules and defaults of Kafka's producer.
 *
 * producer.c keeps the records of each partition in order, and puts their batches into requests.
 * producer_requests.c carries those to a broker, which handles them one at a time. network_client.c
 * keeps the connections to brokers, and fetches metadata. */
#ifndef SIM_CLUSTER_BROKERS_PRODUCER_H
#define SIM_CLUSTER_BROKERS_PRODUCER_H

#include "sim/cluster/brokers/network_client.h"

/* Special partition indexes, for the timers that belong to no partition. */
#define BLOCKED_TIMER UINT32_MAX      /* of the records that wait for buffer space */
#define BROKER_TIMER (UINT32_MAX - 1) /* of a struct delayed_produce */

enum produce_stage {
    REQUEST_SENT,
    REQUEST_ARRIVED,  /* the broker is paused or busy */
    REQUEST_QUEUED,   /* the broker has not yet answered the previous request */
    REQUEST_HANDLED,  /* the broker is processing the request */
    REQUEST_ANSWERED, /* the answer is on its way */
    REQUEST_RETURNED  /* the answer has arrived, but an earlier one has not */
};

/* A produce request, with one batch from each of several partitions. Its records are linked by
 * produced.with. */
struct request {
    uint32_t first, tries; /* first record and its attempt count, which identify the request */
    uint32_t awaited;      /* first record whose result the broker has not decided */
    uint32_t losses;       /* how often the request, or later its answer, was lost */
    enum produce_stage stage;
    /* The broker had closed the connection. A real client notices that without sending, so the
     * request uses none of the producer's retries. */
    bool found_closed;
    uint64_t sent_ns;
};

/* A producer's backlog: its unacknowledged records for one partition, linked by produced.next. */
struct record_queue {
    uint32_t oldest, newest; /* record numbers; oldest is 0 if the queue is empty */
    uint32_t unsent;         /* the oldest record that is not in flight; 0: none */
    uint32_t newest_batch;   /* the first record of the newest batch */
    uint32_t batch_room;     /* bytes left in the newest batch; 0 once the batch is sent */
    uint32_t failures;       /* failures since the last acknowledgement */
    uint8_t last_error;      /* enum request_result; REQUEST_OK after an acknowledgement */
    bool ready;              /* the queue is in the ready list of its leader's pipeline */
    struct record_queue *next_ready;
    uint64_t retry_ns;              /* end of the back-off */
    uint64_t timer_ns;              /* time of the next ANSWER_DUE event, or NS_MAX */
    struct leader_and_epoch known;  /* the leader in the producer's metadata */
    struct leader_and_epoch hinted; /* leader named in a NOT_LEADER reply in flight */
};

/* The request that waits for replication at a broker, as in Kafka's DelayedProduce. */
struct delayed_produce {
    uint64_t expires_ns; /* when the broker answers REQUEST_TIMED_OUT; NS_MAX if none waits */
    uint64_t timer_ns;   /* time of the next BROKER_TIMER event, or NS_MAX */
    /* If the producer has closed the connection, the records of the next request in its socket. */
    uint32_t *unread;
    size_t unread_count, unread_room;
};

/* A producer's requests in flight to one broker, and the partitions that are ready to send to
 * it. */
struct pipeline {
    struct request requests[REQUESTS_MAX]; /* oldest first; broker_link.requests is the count */
    struct record_queue *first_ready, *last_ready; /* partitions with a batch to send, in turn */
    uint64_t timer_ns; /* time of the next ANSWER_DUE event, or NS_MAX */
    struct delayed_produce delayed;
    bool broken;    /* the broker's process exited with these requests in flight */
    bool timed_out; /* the connection was last closed because its oldest request had timed out */
};

/* The records that wait for room in the buffer, linked by produced.next. The application has one
 * thread, which is blocked in the send() call for the oldest record. */
struct blocked_records {
    uint32_t oldest, newest; /* record numbers; oldest is 0 if none waits */
    uint64_t since_ns;       /* when the blocked send() call began */
    uint64_t timer_ns;       /* time of the next ANSWER_DUE event, or NS_MAX */
    bool ever;               /* a record has had to wait in this run */
};

struct producer {
    struct network_client client;
    uint32_t sequence;             /* number of records produced so far */
    uint32_t free_batches;         /* how many more batches fit in the buffer */
    struct record_queue *backlogs; /* element i is for the topic's partition i */
    struct pipeline *pipelines;    /* indexed by broker */
    /* The brokers that run_sender must look at again, because a request to them began or ended, or
     * because the partitions with data ready for them changed. */
    struct raft_set changed;
    /* Kafka's sender checks request timeouts only when it wakes. It sleeps until a message arrives,
     * a batch is opened or full, or a back-off ends, and for at most one request timeout. */
    uint64_t woke_ns;
    struct raft_set overdue; /* brokers whose request has timed out since woke_ns */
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

/* Returns the producer's queue of unacknowledged records for the partition. */
static inline struct record_queue *backlog_of(const struct producer *producer, uint32_t partition)
{
    return &producer->backlogs[partition - producer->client.topic->first];
}

/* ---- producer.c ---- */

/* What a partition's oldest unacknowledged record is waiting for: its own request, another request
 * ahead of it, or room in the buffer. */
struct blockage {
    const struct request *request; /* NULL if the record waits for no request */
    uint32_t broker;
    bool buffer_full; /* the record is not in the buffer yet */
};
struct blockage producer_blockage(const struct world *world, uint32_t record);

/* ---- producer_requests.c ---- */

/* Sends one message of this request's exchange. `what` selects the message. ANSWER_REQUEST sends
 * the request to the broker. ANSWER_ACKED sends the broker's answer to the producer. ANSWER_NOTHING
 * sends the producer a connection reset in place of an answer. */
void pipeline_transmit(struct world *world, const struct request *request, uint32_t broker,
                       enum produce_answer what);
/* Returns the request that the event refers to, or NULL if it is no longer in flight. */
struct request *pipeline_find_request(const struct producer *producer, const struct event *event);
/* Handles a request's arrival at its broker (ANSWER_REQUEST). */
void pipeline_on_request_arrival(struct world *world, struct producer *producer,
                                 struct event *event);
/* Handles BROKER_TIMER: the broker ends an expired wait for replication, and reads on. */
void pipeline_on_broker_timer(struct world *world, struct producer *producer, struct event *event);
/* Leaves the next request in the broker's socket when the producer disconnects. The broker still
 * reads it, because it notices the closed connection only when a second answer cannot be sent. */
void pipeline_on_close(struct world *world, const struct producer *producer, uint32_t broker);
/* Resends a lost request or answer (ANSWER_LOST). The request's timeout keeps running. */
void pipeline_retransmit(struct world *world, const struct producer *producer,
                         struct request *request, uint32_t broker);

#endif
