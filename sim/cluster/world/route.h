/* A route manages the connections from one node or client to one node: it dials, queues, times out
 * and redials. A channel is the part of a route that carries certain kinds of message, by its own
 * rules (sim/scenario/connections.h).
 *
 * While a route is healthy and its connections are idle, it uses the *fast path*: messages are
 * delivered in order, and no packets are simulated. The fast path must not change any result, so it
 * takes only messages that an open connection would send at once. Any other message, a fault or a
 * lost packet starts *packet simulation* on the route's connections. Messages that arrive on
 * different connections at the same instant have no right order, and the two modes differ in it. */
#ifndef SIM_CLUSTER_WORLD_ROUTE_H
#define SIM_CLUSTER_WORLD_ROUTE_H

#include "sim/cluster/world/traffic.h"

/* Carries the requests of one node or client to one node, and their replies. A zeroed route is
 * unused. */
struct route {
    bool on_fast_path;
    uint8_t open; /* mask of the channels with an idle connection (fast path only) */
    /* A mask of the channels that count as open, although no dial was simulated. Their sockets are
     * created when packet simulation starts. */
    uint8_t assumed;
    uint32_t number;                   /* position in world->routes */
    uint32_t dials;                    /* connections made so far */
    uint64_t dial_ends_ns;             /* client_message.dial_ends_ns of the latest message */
    struct packet_state *packet_state; /* packet-level state; NULL on the fast path or if unused */
    struct packet_state *saved_state;  /* the same state while on the fast path, or NULL */
    /* Traffic on the fast path, by channel. Keep this field last: transport_open clears
     * only the fields before it. */
    struct traffic traffic[CHANNELS_MAX];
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

/* Chooses how to simulate the route: on the fast path if it is healthy, or else packet by packet.
 * Does nothing if the route already simulates packets. */
void route_choose_mode(struct world *world, struct route *route);
/* Returns true if the route still simulates packets although no fault is left on it. */
bool route_is_recovering(const struct world *world, const struct route *route);
void route_start_packet_simulation(struct world *world, struct route *route);
bool route_has_heartbeat(const struct world *world, const struct route *route);
/* Handles the route's timer (EVENT_ROUTE): checks timeouts, and sends the messages and packets that
 * are due. On the fast path, it sends only hashicorp/raft's separate heartbeats. */
void route_run_due_work_on_timer(struct world *world, struct route *route);
/* Frees the route's connections and messages without emitting trace events. */
void route_clear(struct world *world, struct route *route);
/* Frees the sockets that are kept for later connections. */
void route_free_spares(struct world *world);

/* ---- calls (CHANNEL_CALLS), which occupy a socket in either mode until the answer arrives ---- */

/* Returns the socket on which this request would leave at once, or NULL if it needs packet
 * simulation. The route must be on the fast path. */
struct socket *route_socket_for_fast_call(struct world *world, struct route *route, uint32_t index,
                                          const struct raft_message *label);
/* Records the request as a call on that socket. Call this before traffic_write. */
void route_begin_fast_call(struct world *world, struct route *route, uint32_t index,
                           struct socket *socket, struct packet *request);
/* Records that the channel sends a reply on the fast path. */
void route_answer_fast_calls(struct world *world, struct route *route, uint32_t index,
                             uint64_t arrives_ns);
/* Call these two before and after a node handles a request that arrived on this route. The first
 * remembers which socket must carry the answer. The second sends an empty answer if Raft sent
 * none. */
void route_remember_rpc_socket(struct route *route, const struct packet *request);
void route_answer_ignored_rpc(struct world *world, struct route *route,
                              const struct packet *request);

/* ---- functions for a route that simulates packets ---- */

/* Queues a request or a reply, and takes ownership of it. */
void route_send(struct world *world, struct route *route, struct packet *message);
void route_receive_packet(struct world *world, struct route *route, const struct packet *packet);
/* Schedules the sending and the timeout checks of this route's connections. They run at the current
 * simulated time, after the events that are already due. */
void route_schedule_due_work(struct world *world, struct route *route);
/* A stream's repeated dials to a closed port are not simulated. Call this when the port opens or a
 * link changes, because they may then end differently. */
void route_review_omitted_dials(struct world *world, struct route *route);

/* Closes the connections at one end, because its process has exited. A sender loses its waiting
 * messages, and a dialer's back-off is reset. */
void route_on_process_exit(struct world *world, struct route *route, enum end_name name);
/* Lets this set of channels dial at once. */
void route_end_backoff(struct world *world, struct route *route, uint8_t channels);
/* Makes packets to one end vanish on the existing connections, because its node has changed its
 * address. */
void route_mark_address_changed(struct route *route, enum end_name name);
/* Resets the connections on which one end of the route sends any of these message kinds. `name`
 * selects that end: SENDER or RECEIVER. Returns false if there is no such connection. */
bool route_reset(struct world *world, struct route *route, enum end_name name, uint64_t kinds);
/* Returns the oldest undelivered message of these kinds, or NULL. */
const struct packet *route_oldest_undelivered(const struct route *route, uint64_t kinds);

/* Returns when the channel's connection finished its dial, or 0 if it has not. */
uint64_t route_connected_ns(const struct world *world, const struct route *route, uint32_t channel);
/* Closes the channel's idle connection from the sender's side, without starting a back-off.
 * With `timed_out`, the trace shows a read timeout. */
void route_hang_up(struct world *world, struct route *route, uint32_t channel, bool timed_out);

#endif
