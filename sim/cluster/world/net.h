/* The network: directed links with latency, loss, order, and whatever the plan does to them. */
#ifndef SIM_CLUSTER_WORLD_NET_H
#define SIM_CLUSTER_WORLD_NET_H

#include "sim/cluster/world/world.h"

/* Prepares the tables for the scenario's nodes; all links are up. */
void net_open(struct world *world);
void net_free(struct world *world);

/* Sends a message now. `body`: label->body_size bytes, copied. */
void net_send(struct world *world, const struct raft_message *label, const void *body);

/* A packet that holds a copy of the message, for later; and back to the pool. */
struct packet *packet_new(struct world *world, const struct raft_message *label, const void *body);
void packet_free(struct world *world, struct packet *packet);

/* The message has left the core and goes no further: it was never sent. */
void net_never_sent(struct world *world, const struct raft_message *label, enum loss_reason reason);

/* Some node's leaders wait before they try a peer again that they could not reach. */
void net_keep_retries(struct world *world);

/* EVENT_DELIVER. Takes the packet unless the node is held or slow. */
void net_deliver(struct world *world, struct event *event);

/* How a message between a client and a node fares. */
struct passage {
    uint64_t takes_ns;
    bool lost;
    enum loss_reason reason;
};
/* `near`: the nodes that the client is beside; none: it is beside every node, and nothing is lost.
 * Otherwise the message takes a link of one of them, and meets what is done to that link. Its end
 * that is the client is RAFT_NONE. `bits` draw the latency. */
struct passage net_client(struct world *world, const struct raft_set *near,
                          struct raft_message message, uint64_t bits);

/* The message will not arrive. Takes the packet. */
void net_lose(struct world *world, struct packet *packet, enum loss_reason reason);

#endif
