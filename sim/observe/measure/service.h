/* The record of service: what each client and each partition got for its requests, over the whole
 * run. It is kept from requests and their outcomes alone. The metrics of waits and all harms of
 * clients are read from it. Definitions for users: docs/measures.md. */
#ifndef SIM_OBSERVE_MEASURE_SERVICE_H
#define SIM_OBSERVE_MEASURE_SERVICE_H

#include "sim/base/packed.h"
#include "sim/observe/measure/consumer_lag.h"
#include "sim/observe/measure/coordinator_wait.h"
#include "sim/observe/measure/metric.h"

/* A healthy request takes less: Kafka's followers fetch at least every half second. */
#define LONG_WAIT_NS NS_PER_S

/* Fewer bursts of failures may be a rolling restart: each failover causes one or two. */
enum { FAILING_LEAST = 15 };

/* A flow is a series of requests that are served together. */
enum flow_kind {
    FLOW_COMMANDS = CALL_COMMAND, /* of one client: its commands, or its records */
    FLOW_READS = CALL_READ,       /* of one client */
    FLOW_PARTITION,               /* the records of all producers for one partition */
    FLOW_CONSUMER,                /* the records of one partition for one consumer */
    FLOW_KINDS
};

struct flow_id {
    uint32_t number; /* of the client, from 1; or of the partition or consumer_flow, from 0 */
    uint32_t kind;   /* enum flow_kind */
};

/* A time in which a flow had sent requests and none succeeded. */
struct service_wait {
    uint64_t from_ns, to_ns;
    struct flow_id flow;
    bool open;  /* no success ended it */
    bool first; /* nothing of the flow had succeeded before */
};

/* Such a time without its flow. */
struct stall {
    uint64_t from_ns, to_ns;
    bool open; /* it lasted to the end of the run */
};

/* A time in which one thing kept going wrong, `count` times. */
struct stretch {
    uint64_t from_ns, to_ns;
    uint32_t count;
};

/* The latest stretch in which most successes of a flow were slow. */
struct slow_stretch {
    struct stretch stretch;
    uint32_t credit; /* so many more quick successes end it */
};

struct flow {
    uint64_t since_ns; /* the beginning of its wait; NS_MAX: it does not wait */
    uint32_t pending;  /* requests without an outcome */
    bool served;       /* a request has succeeded */
    struct slow_stretch slow;
};

struct partition_flow {
    struct flow flow;
    struct interval longest; /* of its waits, except the one that its first acknowledgement ended */
    uint32_t consumers;      /* 1 + the number of one of its consumer flows; 0: none */
};

struct consumer_flow {
    struct consumer_lag lag;
    struct slow_stretch slow;
    uint64_t received_ns; /* its last receipt, or else when the consumer starts */
    uint64_t joined_ns; /* when a healthy group would have joined; NS_MAX: nothing is stored yet */
    uint32_t client;
    uint32_t broker; /* sent its last record; 0: unknown */
    uint32_t next;   /* 1 + the number of the partition's next consumer flow; 0: none */
    bool served;
};

/* The protection that a record had when its producer considered it written, safest first. */
enum ack_risk {
    ACK_REPLICATED,
    ACK_BY_LAST_REPLICA,
    ACK_OFFSETS_UNREPLICATED,
    ACK_BY_LEADER,
    ACK_UNREPLICATED,
    ACK_NEVER
};

struct client_flow {
    enum ack_risk risk; /* the highest of a producer's records or a consumer's commits */
    struct flow flow;
    uint64_t asked_ns, failed_ns; /* its last request, and its last failure */
    uint64_t succeeded, failed;
    struct interval first; /* its wait for the first success */
    /* Failures among successes. Consecutive failures are an outage, and count once. */
    struct stretch failing, worst_failing; /* by when the requests were sent */
    uint64_t failing_credit;               /* so many more successes end that stretch */
    uint32_t next_sequence;                /* of the request after the latest that succeeded */
    bool skipped; /* a success has passed over requests since the last failure that counted */
    /* A client without answers: one command at a time is timed until it is committed. */
    uint64_t timed_command, timed_ns;
};

/* The longest stretch in which most successes of a flow were slow. */
struct backlog {
    struct stretch stretch;
    struct flow_id flow;
    uint64_t slowest_ns;
};

/* {0} is ready to be opened. */
struct service {
    const struct cluster_state *cluster;
    struct client_flow (*clients)[2]; /* [client - 1][FLOW_COMMANDS or FLOW_READS] */
    struct partition_flow *partitions;
    struct consumer_flow *consumers; /* by client, then by partition */
    uint32_t consumer_flows;
    struct coordinator_wait *coordinators; /* [client - 1]; NULL: there is no consumer */
    uint32_t coordinator_count;
    struct service_wait *waits; /* those of LONG_WAIT_NS or more, in the order of their ends */
    uint64_t (*longest_ns)[FLOW_KINDS]; /* of waits: [0] in the run, [1 + window] */
    size_t wait_count, wait_room, client_room, partition_room, window_room;
    struct interval later[FLOW_KINDS]; /* the longest wait that was not the first of its flow */
    uint64_t calm_ns[FLOW_KINDS]; /* the longest such wait that ended before the first action */
    uint64_t slowest_ns;          /* of a success that was sent after its client's first */
    uint64_t pending_ns;          /* the age of the oldest record without an answer at the end */
    bool any[FLOW_KINDS];         /* some request was sent */
    struct backlog backlog, consumer_backlog;
    /* Without calls, a command has succeeded once it is committed. */
    struct packed owners; /* [command - 1]: its client */
    uint64_t committed;   /* the highest index that any node has committed */
};

#define SERVICE_RECORDS                                                                            \
    RECORD_PRODUCED, RECORD_ACKED, RECORD_PRODUCE_GIVEN_UP, RECORD_CALLED, RECORD_ANSWERED,        \
        RECORD_PROPOSED, RECORD_COMMITTED

void service_open(void *service, const struct cluster_state *cluster);
void service_observe(void *service, const struct cluster_state *cluster,
                     const struct record *record);
/* Notes the waits that have not ended. The flows still wait afterwards. */
void service_finish(void *service, const struct cluster_state *cluster);
void service_close(void *service);

bool sends_without_acks(const struct client_plan *plan);
bool any_sends_without_acks(const struct scenario *scenario);
const struct service *measures_service(const struct measures *measures);

/* A request may take this long in a healthy cluster: LONG_WAIT_NS, or what its delays explain. */
uint64_t service_usual_ns(const struct cluster_state *cluster);
/* A request of such a flow is sent at least this often. */
uint64_t flow_pause_ns(const struct client_plan *plan, enum flow_kind kind);
/* Has the client sent its last request of this kind? */
bool flow_has_stopped(const struct cluster_state *cluster, struct flow_id id);
/* When the client stops sending commands, records and reads; NS_MAX: never. */
uint64_t client_stops_ns(const struct client_plan *plan);

static inline const struct client_flow *client_flow_at(const struct service *service,
                                                       struct flow_id id)
{
    return &service->clients[id.number - 1][id.kind];
}

static inline bool client_was_served(const struct service *service, uint32_t client)
{
    return service->clients[client - 1][FLOW_COMMANDS].flow.served ||
           service->clients[client - 1][FLOW_READS].flow.served;
}

static inline bool flow_is_of_client(struct flow_id id)
{
    return id.kind < FLOW_PARTITION;
}

/* Returns a bound on the numbers of flows of all kinds. */
size_t flow_numbers(const struct service *service);
/* Returns the partition of a FLOW_PARTITION or FLOW_CONSUMER. */
uint32_t flow_partition(const struct service *service, struct flow_id id);
/* Counts the partitions with a long wait of that kind, other than a first wait. */
uint32_t stalled_partitions(const struct service *service, enum flow_kind kind,
                            const struct period *period);
/* Returns since when the flow has waited for a stored record, or NS_MAX. A consumer that has
 * stopped still waits if it never received anything. */
uint64_t consumer_waits_since_ns(const struct service *service, uint32_t flow);

/* The groups that are in a long wait now, and the longest of these waits. */
struct stopped_groups {
    uint32_t count;
    struct service_wait longest;
};
struct stopped_groups stopped_groups(const struct service *service);

/* Empty if the partition has had no wait. */
struct stall partition_longest_wait(const struct measures *measures, uint32_t partition);
/* The wait of client.outage_ms, except that a client's first wait counts only from `from_ns` on. */
struct interval clients_longest_wait(const struct measures *measures, uint64_t from_ns);

static inline uint64_t wait_length_ns(const struct service_wait *wait)
{
    return wait->to_ns - wait->from_ns;
}

#endif
