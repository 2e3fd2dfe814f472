/* The part that producers and consumers share: connections to brokers, back-off, and requests for
 * metadata (NetworkClient and Metadata of Kafka's clients). */
#ifndef SIM_CLUSTER_BROKERS_NETWORK_CLIENT_H
#define SIM_CLUSTER_BROKERS_NETWORK_CLIENT_H

#include "sim/cluster/brokers/parts.h"
#include "sim/cluster/world/net.h"

#define RECONNECT_BACKOFF_NS (50 * NS_PER_MS) /* reconnect.backoff.ms */
#define DIAL_TIMEOUT_NS (10 * NS_PER_S)       /* socket.connection.setup.timeout.ms */
#define RETRY_BACKOFF_NS (100 * NS_PER_MS)    /* retry.backoff.ms */

enum { REQUESTS_MAX = 5 }; /* max.in.flight.requests.per.connection */

/* The leader of a partition according to one broker. Chronik's brokers give no epoch: 0. */
struct leader_news {
    uint32_t leader, epoch;
};

/* A client's connection to one broker. */
struct broker_link {
    bool connected;          /* a request has reached the broker since the last disconnect */
    bool greeted;            /* its process has read one, so it has answered ApiVersions */
    uint32_t sent, answered; /* counts of the requests that a refresh has to wait for */
    uint32_t requests;       /* in flight, of all partitions */
    uint32_t failures;       /* disconnects since it was connected */
    uint64_t closed_ns;      /* the last of them */
    uint64_t retry_ns;       /* it is not dialed before */
    uint64_t arrives_ns[2];  /* the latest request, the latest answer: no message overtakes them */
};

/* A client's requests for metadata: one is in flight at a time. */
struct refresh {
    bool wanted;
    bool crowded_out;           /* it is due, but no connection had room for it */
    bool queued;                /* it has arrived, and waits for the requests before it */
    uint32_t turn;              /* the broker reads it when broker_link.answered reaches this */
    uint32_t number;            /* of the latest request */
    uint32_t to;                /* the broker that has it; 0: none is in flight */
    uint32_t failures, repeats; /* requests in a row that failed; that brought no news */
    uint32_t losses;            /* of the latest request and its answer */
    uint64_t listed;            /* digest of the metadata that client.listed comes from; 0: none */
    bool unread;                /* the client has not yet learned from that */
    uint64_t sent_ns;
    uint64_t retry_ns; /* the end of its back-off */
    uint64_t stale_ns; /* the metadata is refreshed then, even if nothing fails */
    uint64_t timer_ns; /* of its next ANSWER_DUE; NS_MAX: none */
};

/* The calls to the producer or consumer with this number. */
struct client_hooks {
    /* The connection to this broker is closed, so its requests have failed. */
    void (*disconnected)(struct world *world, uint32_t number, uint32_t broker);
    /* The answer to a refresh has arrived. Returns true if it names a leader that is news. */
    bool (*take_listed)(struct world *world, uint32_t number);
};

struct network_client {
    const struct client_hooks *hooks;
    const struct client_plan *plan;
    const struct metadata_topic *topic;
    uint32_t number; /* of the client, from 1 */
    uint64_t key, draws;
    struct broker_link *links;  /* [broker] */
    struct leader_news *listed; /* [partition - topic->first]: the answer to the latest refresh */
    struct refresh refresh;
};

static inline struct network_client *network_client_of(const struct world *world, uint32_t number)
{
    return world->state.brokers->clients[number - 1];
}

/* Prepares the client for a run. The struct is zeroed, or left by a run of the same scenario. */
void network_client_open(struct world *world, struct network_client *client, uint32_t number,
                         const struct client_hooks *hooks);
uint64_t client_draw(struct network_client *client);
/* A broker opens its port for clients when it has read the metadata log. */
bool broker_is_starting(const struct world *world, const struct network_client *client,
                        uint32_t broker);
/* Returns the broker for a request that any can answer, or 0 if none can be asked now. Among equals
 * it takes the next after `first`. */
uint32_t least_loaded_from(const struct world *world, const struct network_client *client,
                           uint32_t first);
/* The wait after so many failures: `first_ns` after one, then twice as long each time, a fifth more
 * or less, and at most 1 s (retry.backoff.max.ms, reconnect.backoff.max.ms). */
uint64_t client_backoff_ns(struct network_client *client, uint64_t first_ns, uint32_t failures);
/* Has the event happen at `at_ns`, unless *timer_ns is no later. */
void client_arm(struct world *world, uint64_t *timer_ns, uint64_t at_ns, struct event event);
/* Carries a message over the link to its broker. Its `fails` names the request. If a network
 * without connections loses it, ANSWER_LOST follows when TCP would send it again. */
void link_carry(struct world *world, struct client_message *message, uint64_t bits,
                uint32_t losses);
/* When a request that was sent then has timed out. */
uint64_t link_deadline_ns(const struct network_client *client, uint32_t broker, uint64_t sent_ns);
/* A request has reached the broker's port. */
void link_accept(struct network_client *client, uint32_t broker);
/* The broker's process has read a request. */
void link_greet(struct network_client *client, uint32_t broker);
/* The broker has answered a request that broker_link.sent counts, and reads the next one. */
void link_answered(struct world *world, struct network_client *client, uint32_t broker);
/* The connection broke, or a request on it timed out. */
void link_close(struct world *world, struct network_client *client, uint32_t broker);
/* What the broker tells clients of a partition. */
struct leader_news leader_told(const struct world *world, uint32_t broker, uint32_t partition);
/* The client's metadata may be stale: it asks a broker as soon as its back-off allows. */
void refresh_want(struct world *world, struct network_client *client);
/* An answer has made room on a connection. A refresh that still lacks one goes first. */
void refresh_take_room(struct world *world, struct network_client *client);
/* The broker has stopped: a request that it has is answered by a reset. */
void refresh_reset(struct world *world, struct network_client *client, uint32_t broker);
/* EVENT_METADATA. */
void refresh_event(struct world *world, struct event *event);

#endif
