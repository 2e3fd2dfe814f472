/* "transport": "tcp": the routes of all nodes and clients (route.h). But for the first two
 * functions, all are only for scenarios that have it. */
#ifndef SIM_CLUSTER_WORLD_TRANSPORT_H
#define SIM_CLUSTER_WORLD_TRANSPORT_H

#include "sim/cluster/world/net.h"

/* Frees what the last run left, and prepares the next. */
void transport_open(struct world *world);
void transport_free(struct world *world);

/* Returns true if the message's route is calm and stays so: the caller then sends it in order. */
bool transport_is_calm(struct world *world, const struct raft_message *label);
/* Is it one of `separate_heartbeats`, whose route has one of its own planned or under way? */
bool transport_has_heartbeat(const struct world *world, const struct raft_message *label);
/* Takes a message whose route is not calm for it, or whose first packet is `lost`, and wakes it. */
void transport_send(struct world *world, struct packet *message, bool lost);
/* `takes_ns`: its latency on a calm route. */
void transport_send_client(struct world *world, const struct client_message *message,
                           uint64_t takes_ns);
/* Takes a packet that has arrived. */
void transport_receive(struct world *world, struct packet *packet);
/* Before and after a node handles a message that came by a connection. */
void transport_handling(struct world *world, const struct packet *message);
void transport_handled(struct world *world, const struct packet *message);
/* EVENT_ROUTE. */
void transport_event(struct world *world, const struct event *event);

/* The node's process has started, or is gone. */
void transport_start(struct world *world, uint32_t id);
void transport_stop(struct world *world, uint32_t id);
/* The node, which is down, leaves its address: its old connections get no more resets. */
void transport_move(struct world *world, uint32_t id);
/* The message has waited so long at its receiver: see channel_rule.negotiates. */
void transport_unanswered(struct world *world, const struct raft_message *label, uint64_t ns);
/* Resets the connections that carry these kinds of message from one node to the other. */
void transport_reset(struct world *world, uint32_t from, uint32_t to, uint64_t kinds);

/* Are the connections of some route still recovering from a fault that has ended? */
bool transport_recovers(const struct world *world);

/* The oldest message of these kinds that one node has sent to the other and that waits in a
 * connection or for one; NULL: none. A loan until the next event. See stall_record. */
const struct packet *transport_oldest(const struct world *world, uint32_t from, uint32_t to,
                                      uint64_t kinds);

#endif
