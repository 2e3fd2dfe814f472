/* The part that producers and consumers share: connections to brokers, back-off, and requests for
 * metadata (NetworkClient and Metadata of Kafka's clients). */
#ifndef SIM_CLUSTER_BROKERS_NETWORK_CLIENT_H
#define SIM_CLUSTER_BROKERS_NETWORK_CLIENT_H

#include "sim/cluster/brokers/parts.h"
#include "sim/cluster/world/net.h"

#define RECONNECT_BACKOFF_NS (50 * NS_PER_MS) /* reconnect.backoff.ms */
#define RETRY_BACKOFF_NS (100 * NS_PER_MS)    /* retry.backoff.ms */

enum { REQUESTS_MAX = 5 }; /* max.in.flight.requests.per.connection */

/* The leader of a partition according to one broker. The epoch is 0 when raftsim simulates Chronik,
 * a Kafka-compatible server that has no leader epochs. */
struct leader_and_epoch {
    uint32_t leader, epoch;
};

/* A client's connection to one broker. */
struct broker_link {
    bool connected; /* a request has reached the broker since the last disconnect */
    bool greeted;   /* the broker's process has read a request, so it has answered ApiVersions */
    /* The numbers of produce or fetch requests sent and answered. A broker answers in order, so it
     * serves a metadata request only once `answered` covers all requests that were sent earlier. */
    uint32_t sent, answered;
    uint32_t requests;      /* number of requests in flight, for all partitions */
    uint32_t failures;      /* disconnects since the last successful connection */
    uint32_t failed_dials;  /* those of them that ended a dial */
    uint64_t dial_ends_ns;  /* when the latest dial times out; 0 after a disconnect */
    uint64_t connected_ns;  /* when that dial succeeded */
    uint64_t closed_ns;     /* time of the last disconnect */
    uint64_t retry_ns;      /* earliest time for the next dial */
    uint64_t arrives_ns[2]; /* arrival of the latest request and answer; keeps messages in order */
    /* A client treats a bootstrap server as another node, with a connection of its own. */
    uint64_t bootstrap_ns;       /* when it last asked this server, plus 1; 0 if it never did */
    uint64_t bootstrap_until_ns; /* until when that connection stays open */
};

/* A client's requests for metadata: one is in flight at a time. */
struct refresh {
    bool wanted;
    bool bootstraps;  /* the client asks its bootstrap servers, until one answers */
    bool crowded_out; /* due, but every connection is full or backing off */
    bool queued;      /* the request has arrived, and waits for earlier ones */
    uint32_t turn;    /* the request is served once broker_link.answered reaches this */
    uint32_t number;  /* number of the latest request */
    uint32_t to;      /* the broker asked, or 0 if no request is in flight */
    /* `failures` counts consecutive failed requests. `repeats` counts consecutive answers that
     * changed no leader. */
    uint32_t failures, repeats;
    uint32_t losses;  /* how often the latest request or its answer was lost */
    uint64_t listed;  /* digest of the metadata in client.listed, or 0 */
    bool unprocessed; /* the client has not processed client.listed yet */
    uint64_t sent_ns;
    uint64_t retry_ns;       /* end of the back-off */
    uint64_t rebootstrap_ns; /* when to give up on the known brokers; 0 after an answer */
    struct raft_set brokers; /* the unfenced brokers in the latest answer */
    uint64_t stale_ns;       /* when the metadata is refreshed even if nothing fails */
    uint64_t timer_ns;       /* time of the next ANSWER_DUE event, or NS_MAX */
};

/* Callbacks into the producer or consumer, which `number` identifies. */
struct client_hooks {
    /* Called when the connection to a broker closes, which fails its requests. */
    void (*disconnected)(struct world *world, uint32_t number, uint32_t broker);
    /* Called when a metadata answer has arrived. Returns true if it changed a known leader. */
    bool (*on_metadata)(struct world *world, uint32_t number);
    /* Called when a metadata request is due or times out. May be NULL. */
    void (*wake)(struct world *world, uint32_t number);
};

struct network_client {
    const struct client_hooks *hooks;
    const struct client_plan *plan;
    const struct metadata_topic *topic;
    uint32_t number; /* the client's number, from 1 */
    uint64_t key, draws;
    struct broker_link *links; /* indexed by broker */
    /* The leaders in the latest metadata answer. Element i is for the topic's partition i. */
    struct leader_and_epoch *listed;
    struct raft_set brokers; /* the brokers that the client knows; at first, all of them */
    struct refresh refresh;
};

static inline struct network_client *network_client_of(const struct world *world, uint32_t number)
{
    return world->state.brokers->clients[number - 1];
}

/* Prepares the client for a run. `client` must be zeroed, or reused from a run of the same
 * scenario. */
void network_client_open(struct world *world, struct network_client *client, uint32_t number,
                         const struct client_hooks *hooks);
uint64_t client_draw(struct network_client *client);
/* Returns true while the broker's client port is closed. A Kafka broker opens it when it is first
 * unfenced (BrokerServer.startup). */
bool broker_is_starting(const struct world *world, const struct network_client *client,
                        uint32_t broker);
/* Returns the least loaded known broker, for a request that any broker can answer, or 0 if none can
 * be asked now. Ties are broken at random. */
uint32_t least_loaded_broker(const struct world *world, struct network_client *client);
/* Returns the timeout of a dial: 10 s, doubled for each failed dial, with 20 % jitter, and at most
 * 30 s (socket.connection.setup.timeout.ms, socket.connection.setup.timeout.max.ms). */
uint64_t client_dial_timeout_ns(struct network_client *client, uint32_t failed_dials);
/* Returns the back-off after this many failures. It starts at `first_ns` and doubles with each
 * further failure. It has 20 % jitter, and is at most 1 s (retry.backoff.max.ms,
 * reconnect.backoff.max.ms). */
uint64_t client_backoff_ns(struct network_client *client, uint64_t first_ns, uint32_t failures);
/* Schedules the event for `at_ns` and updates *timer_ns, unless the timer already fires by then. */
void client_arm_timer(struct world *world, uint64_t *timer_ns, uint64_t at_ns, struct event event);
/* Sends a message between a client and a broker. `bits` is a random number that decides its
 * latency. If the message is lost and TCP is not simulated, the request gets an ANSWER_LOST event
 * when TCP would retransmit. `losses` counts earlier losses, each of which doubles that wait. */
void link_send(struct world *world, struct client_message *message, uint64_t bits, uint32_t losses);
/* Starts a dial, unless the link is connected or dialing. Call it before counting a new request. */
void link_dial(const struct world *world, struct network_client *client, uint32_t broker);
/* Returns the earliest time at which a request that was sent at `sent_ns` can time out. Its timeout
 * starts only when the dial has succeeded. */
uint64_t link_deadline_ns(const struct world *world, const struct network_client *client,
                          uint32_t broker, uint64_t sent_ns);
/* Marks the link as connected, because a request has reached the broker's port. */
void link_mark_connected(const struct world *world, struct network_client *client, uint32_t broker);
/* Counts one more answered request on the connection. If a metadata request was queued behind that
 * request, the broker now serves it. */
void link_count_answer(struct world *world, struct network_client *client, uint32_t broker);
/* Closes the connection after a failure or timeout, fails that connection's requests, and starts
 * the back-off. Also requests a metadata refresh. */
void link_close(struct world *world, struct network_client *client, uint32_t broker);
/* Returns the partition's leader and epoch as this broker reports them to clients. Under the rule
 * `local_fallback`, a broker that knows no leader names itself. */
struct leader_and_epoch leader_reported_by(const struct world *world, uint32_t broker,
                                           uint32_t partition);
/* Requests a metadata refresh, which is sent as soon as the back-off allows. */
void request_metadata_refresh(struct world *world, struct network_client *client);
/* Sends a waiting metadata request, if there is one. Call it when an answer frees a slot on a
 * connection, so that metadata goes before other requests. */
void send_waiting_metadata_request(struct world *world, struct network_client *client);
/* Call it when a broker stops. Resets the client's connection if it is idle, or carries a metadata
 * request. The producer or consumer resets its own requests. */
void link_send_reset(struct world *world, struct network_client *client, uint32_t broker);
/* Handles EVENT_METADATA: a timer, request or answer of a client's metadata refresh. */
void handle_metadata_event(struct world *world, struct event *event);

#endif
