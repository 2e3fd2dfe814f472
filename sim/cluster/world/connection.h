/* One connection in the world: two ends of TCP, the links between them, and the messages that were
 * written and have not arrived. */
#ifndef SIM_CLUSTER_WORLD_CONNECTION_H
#define SIM_CLUSTER_WORLD_CONNECTION_H

#include "sim/cluster/world/tcp.h"
#include "sim/cluster/world/world.h"

struct message_list {
    struct packet *first, *last;
    uint32_t count;
    uint64_t body_bytes;
};

void messages_push(struct message_list *list, struct packet *message);
struct packet *messages_pop(struct message_list *list);
/* The message will not arrive. Takes it. LOSS_CONNECTION becomes the fault behind it, if there is
 * one. */
void message_lose(struct world *world, struct packet *message, enum loss_reason reason);

/* Requests go from the sender to the receiver, replies back. Either may be the one that dials. */
enum end_name { SENDER, RECEIVER };

struct connection_end {
    uint32_t node; /* RAFT_NONE: a client */
    struct tcp tcp;
    struct message_list messages; /* written here, and not yet read at the other end */
    struct holdup stall;          /* what holds up the first of them */
    uint64_t packets;             /* sent so far */
    uint64_t arrives_ns;          /* when the last of them arrives */
    uint64_t read_ns;             /* when bytes last arrived here in order */
    bool loses_next;              /* the loss of its next packet has been drawn already */
    bool moved;                   /* its node has another address now: packets to it vanish */
};

struct connection {
    uint64_t id;                 /* unique in the run, and not 0 */
    const struct raft_set *near; /* where the client is, if an end is one */
    struct connection_end ends[2];
    enum end_name dialer;
    enum disconnect failure; /* why the end that closed first did */
};

/* The body of a packet. */
struct wire {
    enum end_name to;
    enum disconnect failure; /* of a reset */
    struct tcp_packet tcp;
};

static inline bool end_is_closed(const struct connection *connection, enum end_name name)
{
    return connection->ends[name].tcp.state == TCP_CLOSED;
}

/* Takes the message. Nothing leaves before connection_flush. */
void connection_write(struct connection *connection, enum end_name name, struct packet *message);
/* Sends what both ends may send now. Returns when to call it again; NS_MAX: never. */
uint64_t connection_flush(struct world *world, struct connection *connection);
/* A packet arrives. Each message that it completes becomes an event of this instant. */
void connection_receive(struct world *world, struct connection *connection,
                        const struct wire *wire);
/* Closes one end. DISCONNECT_RESET sends the other a reset, if the machine has power; after a
 * timeout the other end gets one only for its next packet. */
void connection_close(struct world *world, struct connection *connection, enum end_name name,
                      enum disconnect failure);

#endif
