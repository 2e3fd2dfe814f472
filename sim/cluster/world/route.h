/* What a program does with its connections to one peer: it dials, queues, times out and dials
 * again, by the rules of its channels (sim/scenario/connections.h).
 *
 * While nothing is wrong with a route and its connections are idle, it is *calm*: messages only
 * have to keep their order, and no packet is simulated. This is a fast path, and must change no
 * result. So it takes only a message that an open connection would send at once. Any other message
 * wakes the route, as a fault or a lost packet does, with the connections that it had. */
#ifndef SIM_CLUSTER_WORLD_ROUTE_H
#define SIM_CLUSTER_WORLD_ROUTE_H

#include "sim/cluster/world/connection.h"

/* What one end of a channel has sent while its route was calm. */
struct calm_traffic {
    uint64_t count, last_ns;
    uint64_t gap_ns; /* from the other end's message before the last one, to that one */
};

/* Carries the requests of one node or client to one node, and their replies. {0} is unused. */
struct route {
    bool calm;
    bool calling;           /* while calm: a call has not been answered */
    uint8_t open;           /* while calm: channels that have an idle connection, a bit each; */
    uint8_t assumed;        /* those of them whose socket is made only when the route wakes */
    uint32_t number;        /* its position in world->routes */
    uint32_t dials;         /* connections made so far */
    uint64_t arrives_ns[2]; /* while calm: the last message of a client, and to it */
    struct awake *awake;    /* NULL: calm or unused */
    struct awake *asleep;   /* while calm: what it had when it was last awake, or NULL */
    /* While calm: by channel and end. The last member, for it is cleared only when needed. */
    struct calm_traffic traffic[CHANNELS_MAX][2];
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

static inline void route_carry(struct route *route, uint32_t channel, enum end_name from,
                               uint64_t now_ns)
{
    struct calm_traffic *ends = route->traffic[channel];
    ends[from] = (struct calm_traffic){ends[from].count + 1, now_ns, now_ns - ends[!from].last_ns};
}

/* An unused or calm route becomes calm if it is healthy, else awake. */
void route_review(struct world *world, struct route *route);
/* Is it still awake, although no fault is left on it? */
bool route_recovers(const struct world *world, const struct route *route);
void route_wake(struct world *world, struct route *route);
/* For a calm route: would this open channel send the request at once, and in one flight? If so, a
 * call is under way from now on. */
bool route_takes_calmly(const struct world *world, struct route *route, uint32_t channel,
                        const struct raft_message *label);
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

/* The sender closes the channel's connection, which is no failure. */
void route_hang_up(struct world *world, struct route *route, uint32_t channel);

#endif
