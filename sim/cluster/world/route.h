/* What a program does with its connections to one peer: it dials, queues, times out and dials
 * again, by the rules of its channels (sim/scenario/connections.h).
 *
 * While nothing is wrong with a route it is *calm*: messages only have to
 * keep their order, and no connection is simulated. A fault or a lost packet wakes it: the
 * connections that it had are made, open and idle. It becomes calm again once the fault is over and
 * all has arrived. */
#ifndef SIM_CLUSTER_WORLD_ROUTE_H
#define SIM_CLUSTER_WORLD_ROUTE_H

#include "sim/cluster/world/connection.h"

/* Carries the requests of one node or client to one node, and their replies. {0} is unused. */
struct route {
    bool calm;
    uint8_t open;                   /* while calm: channels that have a connection, a bit each */
    uint32_t number;                /* its position in world->routes */
    uint32_t dials;                 /* connections made so far */
    uint64_t used_ns[CHANNELS_MAX]; /* while calm: the last request of each channel */
    uint64_t arrives_ns[2];         /* while calm: the last message of a client, and to it */
    struct awake *awake;            /* NULL: calm or unused */
};

/* Rows of world->routes: nodes by their ids, then clients. */
static inline struct route *route_of(const struct world *world, uint32_t row, uint32_t to)
{
    return &world->routes[(size_t)row * world->state.stride + to];
}

static inline struct route *route_of_connection(const struct world *world, uint64_t id)
{
    return &world->routes[id >> 32];
}

/* An unused or calm route becomes calm if it is healthy, else awake. */
void route_review(struct world *world, struct route *route);
void route_wake(struct world *world, struct route *route);
/* Frees its connections and messages without a record. */
void route_clear(struct world *world, struct route *route);
/* Frees the sockets that are kept for later connections. */
void route_free_spares(struct world *world);

/* All of the following are for routes that are awake. */

bool route_has_heartbeat(const struct world *world, const struct route *route);
/* Takes a request or a reply. */
void route_send(struct world *world, struct route *route, struct packet *message);
void route_receive(struct world *world, struct route *route, const struct packet *packet);
/* Before and after a node handles a request that came by this connection. */
void route_handling(struct route *route, const struct packet *request);
void route_handled(struct world *world, struct route *route, const struct packet *request);
/* Has route_timer called at this instant, after all that is due already. */
void route_poke(struct world *world, struct route *route);
/* EVENT_ROUTE. */
void route_timer(struct world *world, struct route *route);

/* The process at one end is gone. */
void route_stop(struct world *world, struct route *route, enum end_name name);
/* The node at one end has left its address. */
void route_move(struct route *route, enum end_name name);
/* Resets the connections on which that end sends one of these kinds of message. */
void route_reset(struct world *world, struct route *route, enum end_name name, uint64_t kinds);
/* The oldest message of these kinds that has not arrived, or NULL. */
const struct packet *route_oldest(const struct route *route, uint64_t kinds);

#endif
