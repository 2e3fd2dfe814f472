/* A route manages a program's connections to one peer: it dials, queues, times out and redials, by
 * the rules of its channels (sim/scenario/connections.h).
 *
 * A route is *calm* while it is healthy and its connections are idle: messages only keep their
 * order, and no packets are simulated. This fast path must not change any result, so it takes only
 * messages that an open connection would send at once. Any other message, a fault or a lost packet
 * makes the route *awake*, which resumes the packet simulation on its connections. */
#ifndef SIM_CLUSTER_WORLD_ROUTE_H
#define SIM_CLUSTER_WORLD_ROUTE_H

#include "sim/cluster/world/connection.h"

/* What one end of a channel has sent while its route was calm. */
struct calm_traffic {
    uint64_t count, last_ns;
    uint64_t gap_ns; /* time from the other end's previous message to this end's last one */
};

/* Carries the requests of one node or client to one node, and their replies. A zeroed route is
 * unused. */
struct route {
    bool calm;
    bool calling;           /* a call is unanswered (fast path only) */
    uint8_t open;           /* mask of the channels with an idle connection (fast path only) */
    uint8_t assumed;        /* mask of the open channels whose socket is created only on waking */
    uint32_t number;        /* position in world->routes */
    uint32_t dials;         /* connections made so far */
    uint64_t arrives_ns[2]; /* arrival of the last message from and to a client (fast path only) */
    struct awake *awake;    /* packet-level state; NULL if the route is calm or unused */
    struct awake *asleep;   /* packet-level state saved while the route is calm, or NULL */
    /* Traffic on the fast path, by channel and end. It must be the last field, because it is
     * cleared only when needed. */
    struct calm_traffic traffic[CHANNELS_MAX][2];
};

/* Returns the route from `row` to the node `to`. Rows are the node ids, followed by the clients. */
static inline struct route *route_of(const struct world *world, uint32_t row, uint32_t to)
{
    return &world->routes[(size_t)row * world->state.stride + to];
}

static inline struct route *route_of_connection(const struct world *world, uint64_t id)
{
    return &world->routes[id >> 32];
}

static inline void route_count_fast_message(struct route *route, uint32_t channel,
                                            enum end_name from, uint64_t now_ns)
{
    struct calm_traffic *ends = route->traffic[channel];
    ends[from] = (struct calm_traffic){ends[from].count + 1, now_ns, now_ns - ends[!from].last_ns};
}

/* Puts a route that is not awake on the fast path if it is healthy, and wakes it otherwise. */
void route_check_health(struct world *world, struct route *route);
/* Returns true if the route still simulates packets although no fault is left on it. */
bool route_is_recovering(const struct world *world, const struct route *route);
void route_wake(struct world *world, struct route *route);
/* Returns true if this open channel would send the request at once, within one congestion window,
 * so that it can take the fast path. A call then counts as in flight. */
bool route_try_fast_path(const struct world *world, struct route *route, uint32_t channel,
                         const struct raft_message *label);
/* Frees the route's connections and messages without emitting records. */
void route_clear(struct world *world, struct route *route);
/* Frees the sockets that are kept for later connections. */
void route_free_spares(struct world *world);

/* ---- functions that require an awake route ---- */

bool route_has_heartbeat(const struct world *world, const struct route *route);
/* Queues a request or a reply, and takes ownership of it. */
void route_send(struct world *world, struct route *route, struct packet *message);
void route_receive(struct world *world, struct route *route, const struct packet *packet);
/* Call these two before and after a node handles a request that arrived on this route. */
void route_handling(struct route *route, const struct packet *request);
void route_handled(struct world *world, struct route *route, const struct packet *request);
/* Schedules route_timer for this instant, after the events that are already due. */
void route_schedule_service(struct world *world, struct route *route);
/* Handles EVENT_ROUTE. */
void route_timer(struct world *world, struct route *route);

/* Closes the connections at one end, because its process has exited. */
void route_stop(struct world *world, struct route *route, enum end_name name);
/* Makes packets to one end vanish, because its node has changed its address. */
void route_move(struct route *route, enum end_name name);
/* Resets the connections on which that end sends one of these kinds of message. */
void route_reset(struct world *world, struct route *route, enum end_name name, uint64_t kinds);
/* Returns the oldest undelivered message of these kinds, or NULL. */
const struct packet *route_oldest(const struct route *route, uint64_t kinds);

/* Closes the channel's idle connection from the sender's side, without counting a failure. */
void route_hang_up(struct world *world, struct route *route, uint32_t channel);

#endif
