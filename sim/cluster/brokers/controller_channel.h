/* A broker's requests to the controller, as in Kafka's NodeToControllerChannelManager.
 *
 * Heartbeats and ISR changes have a channel each, with one request in flight. A channel keeps using
 * the controller that it remembers until a request is rejected, times out or loses its connection,
 * even if the broker already knows of a newer controller. */
#ifndef SIM_CLUSTER_BROKERS_CONTROLLER_CHANNEL_H
#define SIM_CLUSTER_BROKERS_CONTROLLER_CHANNEL_H

#include "sim/cluster/brokers/parts.h"

enum controller_api { API_BROKER_HEARTBEAT, API_ALTER_PARTITION, CONTROLLER_APIS };

/* The wait before a request is repeated that may have been lost or ignored. */
#define CONTROLLER_RESEND_NS (500 * NS_PER_MS)

enum isr_result {
    ISR_UNDECIDED,  /* a user's elector has ignored the change, or will grant it later */
    ISR_GRANTED,    /* the change is committed */
    ISR_STALE,      /* the partition has changed since the epochs in the request */
    ISR_INELIGIBLE, /* the epochs are current, but a member may not be in the ISR */
};

/* One partition of an AlterPartition request or reply. */
struct isr_proposal {
    uint32_t partition, leader_epoch, partition_epoch;
    uint32_t joiner_incarnation; /* the process whose fetch caught up, or ANY_INCARNATION */
    uint32_t granted_epoch;      /* the new partition epoch, with ISR_GRANTED */
    uint16_t isr;
    uint8_t joiner; /* position in the replica list */
    uint8_t result; /* enum isr_result */
};

/* The body of a request, which the controller completes and returns as its reply. A label with
 * `reject` is Kafka's NOT_CONTROLLER. */
struct controller_message {
    uint64_t number; /* rises with each attempt; 0 if the broker expects no reply */
    uint64_t incarnation;
    uint64_t applied; /* the index that the broker has applied */
    uint32_t change_count;
    bool stops;                          /* the broker asks for a controlled shutdown */
    bool clean;                          /* its previous process closed its logs */
    bool registered, unfenced, may_exit; /* in the reply to a heartbeat */
    struct isr_proposal changes[];
};

struct controller_channel {
    struct packet *request; /* the request that is unanswered, or NULL */
    uint64_t number;        /* of the latest attempt */
    uint64_t next_ns;       /* when to build the next request, or NS_MAX */
    uint64_t send_ns;       /* when to send `request` next */
    uint64_t timeout_ns;    /* when the attempt in flight fails */
    uint64_t expires_ns;    /* `request` gets no new attempt from this time on */
    uint64_t timer_ns;      /* the time of the pending timer, or NS_MAX */
    uint32_t controller;    /* the remembered controller, or 0 */
    bool in_flight;
    bool connected; /* that controller has answered */
};

/* What a controller keeps about the requests of one broker. */
struct controller_peer {
    struct deferred_reply {
        struct packet *packet; /* NULL once it is sent */
        uint64_t number;       /* of the newest request */
        uint64_t command;      /* the reply waits until this command is applied */
    } replies[CONTROLLER_APIS];
    uint64_t applied;        /* from its latest heartbeat */
    bool hands_over;         /* it led partitions when its latest heartbeat asked for a shutdown */
    uint64_t handover_index; /* the index that all brokers must apply before it may exit */
};

/* ---- controller_channel.c: the broker's side ---- */

/* Returns a request without a receiver, with room for this many ISR changes. */
struct packet *controller_request_new(struct world *world, const struct node *node,
                                      enum controller_api api, uint32_t change_count);
/* Sends a copy of a request or reply. A node's message to itself arrives at once. */
void controller_message_send(struct world *world, struct node *node, const struct packet *packet);
/* Makes the channel build a request at `at_ns`, or when the request before it has ended. */
void channel_request_at(struct world *world, struct node *node, enum controller_api api,
                        uint64_t at_ns);
void channel_cancel_next_request(struct world *world, struct node *node, enum controller_api api);
void channel_on_timer(struct world *world, struct node *node, enum controller_api api);
void channel_on_reply(struct world *world, struct node *node, const struct packet *packet);
/* Fails the request in flight to this peer, if it is of one of these kinds. */
void channels_on_disconnect(struct world *world, struct node *node, uint32_t peer, uint64_t kinds);
/* Call this when the node's Raft knows of another leader, or of none. */
void channels_on_new_leader(struct world *world, struct node *node);
/* Discards the node's requests and deferred replies. */
void channels_clear(struct world *world, uint32_t id);

/* ---- controller_api.c: the controller's side ---- */

/* Passes a request to the node's elector. As in Kafka, the reply waits until all that the
 * controller has decided so far is committed. */
void controller_serve(struct world *world, struct node *node, const struct packet *packet);
/* Answers ApiVersions, which even an inactive controller does at once. */
void controller_serve_versions(struct world *world, struct node *node, const struct packet *packet);
/* Sends the deferred replies whose commands are applied. */
void controller_send_replies(struct world *world, struct node *node);
/* Rejects all deferred requests, because their commands may never be applied. */
void controller_reject_requests(struct world *world, struct node *node);

/* ---- lifecycle.c and in_sync.c: the users of the channels ---- */

/* These return NULL if there is nothing to send. */
struct packet *heartbeat_build(struct world *world, struct node *node);
struct packet *alter_partition_build(struct world *world, struct node *node);
/* `reply` is NULL if the request has expired. */
void heartbeat_complete(struct world *world, struct node *node,
                        const struct controller_message *reply);
void alter_partition_complete(struct world *world, struct node *node,
                              const struct controller_message *reply);

#endif
