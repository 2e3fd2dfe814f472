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

/* What one end of a channel has sent on the fast path, where no packets are simulated. */
struct calm_traffic {
    uint64_t count, last_ns;
    uint64_t gap_ns; /* how long after the other end's message this end sent its latest one */
};

/* Carries the requests of one node or client to one node, and their replies. A zeroed route is
 * unused. */
struct route {
    bool calm;
    bool calling;           /* a call is unanswered (fast path only) */
    uint8_t open;           /* mask of the channels with an idle connection (fast path only) */
    uint8_t assumed;        /* mask of open channels that have no socket yet */
    uint32_t number;        /* position in world->routes */
    uint32_t dials;         /* connections made so far */
    uint64_t arrives_ns[2]; /* arrival of the last message from and to a client (fast path only) */
    struct awake *awake;    /* packet-level state; NULL on the fast path or if unused */
    struct awake *asleep;   /* packet-level state saved while on the fast path, or NULL */
    /* Traffic on the fast path, by channel and end. Keep this field last: transport_open clears
     * only the fields before it. */
    struct calm_traffic traffic[CHANNELS_MAX][2];
};

/* Returns the route from the sender `row` to the node `to`. For a node, `row` is its id. The
 * clients are numbered after the nodes. */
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

/* Chooses how to simulate the route: on the fast path if it is healthy, or else packet by packet.
 * Does nothing if the route already simulates packets. */
void route_choose_mode(struct world *world, struct route *route);
/* Returns true if the route still simulates packets although no fault is left on it. */
bool route_is_recovering(const struct world *world, const struct route *route);
void route_start_packet_simulation(struct world *world, struct route *route);
/* Returns true if the request may skip packet simulation: the open channel would send it at once,
 * within one congestion window. On a channel of RPC calls, the call is then marked as in flight. */
bool route_try_fast_path(const struct world *world, struct route *route, uint32_t channel,
                         const struct raft_message *label);
/* Frees the route's connections and messages without emitting records. */
void route_clear(struct world *world, struct route *route);
/* Frees the sockets that are kept for later connections. */
void route_free_spares(struct world *world);

/* ---- functions for a route that simulates packets ---- */

bool route_has_heartbeat(const struct world *world, const struct route *route);
/* Queues a request or a reply, and takes ownership of it. */
void route_send(struct world *world, struct route *route, struct packet *message);
void route_receive(struct world *world, struct route *route, const struct packet *packet);
/* Call these two before and after a node handles a request that arrived on this route. */
void route_before_request(struct route *route, const struct packet *request);
void route_after_request(struct world *world, struct route *route, const struct packet *request);
/* Schedules route_on_timer for this instant, after the events that are already due. */
void route_schedule_service(struct world *world, struct route *route);
/* Handles EVENT_ROUTE. */
void route_on_timer(struct world *world, struct route *route);

/* Closes the connections at one end, because its process has exited. */
void route_on_process_exit(struct world *world, struct route *route, enum end_name name);
/* Makes packets to one end vanish, because its node has changed its address. */
void route_mark_address_changed(struct route *route, enum end_name name);
/* Resets the connections on which the end `name` sends any of these message kinds. */
void route_reset(struct world *world, struct route *route, enum end_name name, uint64_t kinds);
/* Returns the oldest undelivered message of these kinds, or NULL. */
const struct packet *route_oldest_undelivered(const struct route *route, uint64_t kinds);

/* Closes the channel's idle connection from the sender's side, without counting a failure. */
void route_hang_up(struct world *world, struct route *route, uint32_t channel);

#endif
