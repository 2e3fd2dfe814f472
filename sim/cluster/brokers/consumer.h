/* A client that consumes, by the rules and defaults of Kafka's classic consumer. The consumer is
 * the only member of its group, commits automatically, and polls without a pause.
 *
 * consumer.c reads partitions, and consumer_group.c keeps the consumer in its group.
 * consumer_request.c carries their requests. consumer_broker.c answers them, as a partition's
 * leader or as the group's coordinator. */
#ifndef SIM_CLUSTER_BROKERS_CONSUMER_H
#define SIM_CLUSTER_BROKERS_CONSUMER_H

#include "sim/cluster/brokers/network_client.h"

#define SESSION_NS (45 * NS_PER_S) /* session.timeout.ms */

enum consumer_api {
    API_FETCH,
    API_VALIDATE, /* OffsetsForLeaderEpoch, or ListOffsets for the first position */
    API_FIND_COORDINATOR,
    API_JOIN, /* this API and the following ones use a separate connection to the coordinator */
    API_SYNC,
    API_HEARTBEAT,
    API_COMMIT,
};

enum request_stage {
    STAGE_SENT,
    STAGE_QUEUED, /* waits behind a fetch that the broker has not answered yet */
    STAGE_PARKED, /* the broker waits for records, for replication or for more members */
    STAGE_ANSWERED,
};

struct consumer_request {
    uint32_t to;     /* the broker, or 0 if the request is not in flight */
    uint32_t number; /* sequence number among the consumer's requests, from 1 */
    enum consumer_api api;
    enum request_stage stage;
    enum produce_answer answer; /* from a coordinator, REFUSED means UNKNOWN_MEMBER_ID */
    uint32_t bytes;             /* size of the answer */
    uint32_t losses;
    uint64_t sent_ns;
    uint64_t parked_until_ns;
    uint64_t retry_ns; /* earliest time for the next request of this kind */
};

/* A place in a partition's log, and the leader epoch of the record before it. */
struct log_position {
    uint64_t offset;
    uint32_t epoch;
};

/* A partition that the consumer reads, as in Kafka's SubscriptionState. */
struct assigned_partition {
    uint32_t partition;
    struct leader_and_epoch known;
    struct log_position position;
    bool valid;       /* the known leader has confirmed the position, so the consumer may fetch */
    bool caught_up;   /* `reply` reaches the high watermark, and no replica has changed since */
    bool idle;        /* the consumer has applied that reply, so the partition is in no list */
    uint32_t request; /* the number of the latest request that includes the partition */
    struct {
        enum produce_answer answer; /* REFUSED: the offset is out of range */
        struct leader_and_epoch hint;
        struct log_position position;
        uint32_t record; /* number of the reply's last record (see produced_at), or 0 */
    } reply;
};

/* Indexes into consumer.partitions. */
struct assigned_list {
    uint64_t *items;
    size_t count, room;
};

/* The partitions that the consumer reads from one broker, and its requests for them. Every fetch
 * covers the idle partitions without visiting them, like an incremental fetch (KIP-227). */
struct consumer_source {
    struct assigned_list lists[2]; /* the partitions to visit, for API_FETCH and API_VALIDATE */
    uint32_t idle;                 /* number of idle partitions */
    struct consumer_request fetch, validate;
};

/* The consumer's own view of its consumer group. */
struct group_member {
    uint32_t coordinator; /* the coordinator's broker, or 0 if unknown */
    /* The broker named in the latest FindCoordinator answer, or 0. It becomes `coordinator`, unless
     * the consumer is still backing off from that broker. */
    uint32_t named;
    uint32_t lost, failures;     /* the last failed coordinator, and its failures in a row */
    uint32_t failed_dials;       /* dials to the broker `lost` that failed in a row */
    uint64_t redial_ns;          /* when the back-off for the broker `lost` ends */
    enum consumer_api next_step; /* API_JOIN, API_SYNC, or API_HEARTBEAT once it has joined */
    bool connected;              /* the coordinator has read a request since it was found */
    uint64_t dial_ns; /* timeout for reaching the coordinator's port; NS_MAX once it is reached */
    uint64_t session_ends_ns; /* when a coordinator that answers no heartbeat is forgotten */
    uint64_t heartbeat_ns, commit_ns; /* when the next heartbeat and the next commit are due */
    /* `find` is the FindCoordinator request. `request` is the latest request to the coordinator. */
    struct consumer_request find, request;
};

/* The group as its coordinator sees it. A new coordinator loads it from the offsets partition. */
struct coordinated_group {
    bool has_member;
    uint64_t session_ends_ns;
    /* The log end of the offsets partition after the latest group assignment or offset commit, or 0
     * if that write was refused. The coordinator acknowledges the write once the high watermark
     * reaches this offset. */
    uint64_t written;
};

struct consumer {
    struct network_client client;
    struct assigned_partition *partitions; /* element i is for the topic's partition i */
    struct consumer_source *sources; /* indexed by broker; [0] has the leaderless partitions */
    uint32_t invalid;                /* number of partitions whose position is not validated */
    uint32_t requests;               /* number of requests sent so far */
    bool blocked;                    /* some partition waits for the coordinator */
    uint64_t timer_ns;               /* time of the next poll, or NS_MAX */
    struct group_member member;
    struct coordinated_group group;
};

static inline struct consumer *consumer_of(const struct world *world, uint32_t number)
{
    return &world->state.brokers->consumers[number - 1];
}

/* The requests that may be in flight to one broker. */
struct consumer_requests {
    struct consumer_request *items[4];
};

/* Returns the four request slots that may hold a request to this broker. Callers must check each
 * slot's `to`, because it may be idle or addressed to another broker. */
static inline struct consumer_requests requests_to_broker(struct consumer *consumer,
                                                          uint32_t broker)
{
    struct consumer_source *source = &consumer->sources[broker];
    return (struct consumer_requests){
        {&source->fetch, &source->validate, &consumer->member.find, &consumer->member.request}};
}

/* ---- consumer.c ---- */

void consumers_open(struct world *world);
/* Handles EVENT_CONSUME. An event without a node makes the consumer poll. */
void consumer_handle_event(struct world *world, struct event *event);

/* ---- consumer_request.c ---- */

/* Returns true if `at_ns` has been reached. Otherwise schedules a poll at `at_ns` and returns
 * false. */
bool consumer_due_or_schedule(struct world *world, struct consumer *consumer, uint64_t at_ns);
void request_send(struct world *world, struct consumer *consumer, struct consumer_request *request,
                  enum consumer_api api, uint32_t broker);
/* Adds the partition with this index to a list of its known leader, or counts it as idle. */
void consumer_list_partition(struct world *world, struct consumer *consumer, size_t index);
/* Marks the request as no longer in flight. */
void request_end(struct consumer *consumer, struct consumer_request *request);
/* Sends one message of this request's exchange. `what` selects the message. ANSWER_REQUEST sends
 * the request to the broker. ANSWER_NOTHING sends the consumer a connection reset in place of an
 * answer. Any other value is sent to the consumer as the broker's answer. */
void request_transmit(struct world *world, struct consumer *consumer,
                      const struct consumer_request *request, enum produce_answer what);
struct event make_request_event(const struct consumer *consumer,
                                const struct consumer_request *request, enum produce_answer what);
struct record make_request_trace_record(enum record_kind kind, const struct consumer *consumer,
                                        const struct consumer_request *request,
                                        enum produce_answer what);

/* ---- consumer_group.c ---- */

static inline bool member_has_joined(const struct group_member *member)
{
    return member->next_step == API_HEARTBEAT;
}

/* Sends the consumer's next request about its group membership, if one is due. Also updates
 * consumer->blocked. That flag is set until the consumer has joined its group, and while an unknown
 * coordinator keeps it from validating offsets. */
void member_poll(struct world *world, struct consumer *consumer);
/* Handles the answer to the consumer's FindCoordinator request. */
void member_on_coordinator_found(struct world *world, struct consumer *consumer);
/* Handles the coordinator's answer to a join, sync, heartbeat or offset commit. ANSWER_NOTHING
 * means that the connection was lost. */
void member_on_reply(struct world *world, struct consumer *consumer, enum produce_answer answer);

/* ---- consumer_broker.c ---- */

/* Subscribes to partition changes, in order to wake the requests that wait for them at a broker. */
void consumers_watch(struct world *world);
/* Handles a request at its broker, on arrival (ANSWER_REQUEST) or after a wait (ANSWER_DUE). */
void consumer_serve(struct world *world, struct consumer *consumer,
                    struct consumer_request *request, struct event *event);
/* Resets the consumers' connections to a broker whose process has ended. */
void consumers_reset_connections(struct world *world, uint32_t broker);

#endif
