/* A client that consumes, by the rules and defaults of Kafka's classic consumer. The consumer is
 * the only member of its group, commits automatically, and polls without a pause.
 *
 * consumer.c reads partitions, and consumer_group.c keeps the consumer in its group.
 * consumer_request.c carries their requests. consumer_broker.c answers them, as a partition's
 * leader or as the group's coordinator. */
#ifndef SIM_CLUSTER_BROKERS_CONSUMER_H
#define SIM_CLUSTER_BROKERS_CONSUMER_H

#include "sim/cluster/brokers/network_client.h"

enum consumer_api {
    API_FETCH,
    API_VALIDATE, /* OffsetsForLeaderEpoch, or ListOffsets for the first position */
    API_FIND_COORDINATOR,
    API_JOIN, /* this and the following use a separate connection to the coordinator */
    API_SYNC,
    API_HEARTBEAT,
    API_COMMIT,
};

enum request_stage {
    STAGE_SENT,
    STAGE_QUEUED, /* behind a parked fetch on its connection */
    STAGE_PARKED, /* the broker waits for records, for replication or for more members */
    STAGE_ANSWERED,
};

struct consumer_request {
    uint32_t to;     /* the broker; 0: the request is not in flight */
    uint32_t number; /* among its consumer's requests, from 1 */
    enum consumer_api api;
    enum request_stage stage;
    enum produce_answer answer; /* of a coordinator, REFUSED means UNKNOWN_MEMBER_ID */
    uint32_t bytes;             /* of the answer */
    uint32_t losses;
    uint64_t sent_ns;
    uint64_t parked_until_ns;
    uint64_t retry_ns; /* the next request of this kind is not sent before */
};

/* A place in a partition's log, and the leader epoch of the record before it. */
struct log_position {
    uint64_t offset;
    uint32_t epoch;
};

/* A partition that the consumer reads (SubscriptionState). */
struct assigned_partition {
    uint32_t partition;
    struct leader_news known;
    struct assigned_partition *next; /* with the same known leader */
    struct log_position position;
    bool valid;       /* that leader has confirmed the position, so the consumer may fetch */
    uint32_t request; /* the number of the latest request that includes the partition */
    struct {
        enum produce_answer answer; /* REFUSED: the offset is out of range */
        struct leader_news hint;
        struct log_position position;
        uint32_t record; /* the last that it carries; 0: none */
    } reply;
};

/* The consumer's dealings with one broker as a leader of partitions. */
struct consumer_source {
    struct assigned_partition *partitions;
    struct consumer_request fetch, validate;
};

/* The group as its member sees it. */
struct group_member {
    uint32_t coordinator;             /* 0: unknown */
    uint32_t named;                   /* in the answer to `find` */
    uint32_t lost, failures;          /* the last coordinator that failed, and how often in a row */
    uint64_t redial_ns;               /* the end of the back-off for that broker */
    enum consumer_api next_step;      /* API_JOIN, API_SYNC, or API_HEARTBEAT once it has joined */
    bool connected;                   /* the coordinator has read a request since it was found */
    uint64_t heartbeat_ns, commit_ns; /* when the next ones are due */
    struct consumer_request find, request;
};

/* The group as its coordinator sees it. A new coordinator loads it from the offsets partition. */
struct coordinated_group {
    bool has_member;
    uint64_t session_ends_ns;
    uint64_t written; /* the offset that a parked write waits for */
};

struct consumer {
    struct network_client client;
    struct assigned_partition *partitions; /* [partition - topic->first] */
    struct consumer_source *sources;       /* [broker]; 0 has the partitions without a leader */
    uint32_t invalid;                      /* partitions whose position is not valid */
    uint32_t requests;                     /* sent so far */
    bool blocked;                          /* some partition waits for the coordinator */
    uint64_t timer_ns;                     /* of its next poll; NS_MAX: none */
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

static inline struct consumer_requests requests_for(struct consumer *consumer, uint32_t broker)
{
    struct consumer_source *source = &consumer->sources[broker];
    return (struct consumer_requests){
        {&source->fetch, &source->validate, &consumer->member.find, &consumer->member.request}};
}

/* ---- consumer.c ---- */

void consumers_open(struct world *world);
/* EVENT_CONSUME. Without a node, the event makes the consumer poll. */
void consumer_event(struct world *world, struct event *event);

/* ---- consumer_request.c ---- */

/* Returns true if the time has come. Otherwise the consumer polls again at that time. */
bool consumer_due(struct world *world, struct consumer *consumer, uint64_t at_ns);
void request_send(struct world *world, struct consumer *consumer, struct consumer_request *request,
                  enum consumer_api api, uint32_t broker);
/* The request is no longer in flight. */
void request_end(struct consumer *consumer, struct consumer_request *request);
/* Sends the request (ANSWER_REQUEST), its answer, or the reset of a broker that is down. */
void request_carry(struct world *world, struct consumer *consumer,
                   const struct consumer_request *request, enum produce_answer what);
struct event request_event(const struct consumer *consumer, const struct consumer_request *request,
                           enum produce_answer what);
struct record request_record(enum record_kind kind, const struct consumer *consumer,
                             const struct consumer_request *request, enum produce_answer what);

/* ---- consumer_group.c ---- */

static inline bool member_has_joined(const struct group_member *member)
{
    return member->next_step == API_HEARTBEAT;
}

/* Sends the group's request that is due, and records whether the group holds up any partition. */
void member_poll(struct world *world, struct consumer *consumer);
/* The answer to member.find has arrived. */
void member_found(struct world *world, struct consumer *consumer);
/* The answer to member.request has arrived, or its connection broke. */
void member_answered(struct world *world, struct consumer *consumer, enum produce_answer answer);

/* ---- consumer_broker.c ---- */

/* Makes changes of partitions wake the requests that are parked for them. */
void consumers_watch(struct world *world);
/* The request reaches its broker (ANSWER_REQUEST), or may have waited enough (ANSWER_DUE). */
void consumer_serve(struct world *world, struct consumer *consumer,
                    struct consumer_request *request, struct event *event);
/* The broker's process has ended: its machine resets the connections. */
void consumers_reset(struct world *world, uint32_t broker);

#endif
