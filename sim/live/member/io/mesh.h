/* Carries messages between the nodes of a cluster. Each node dials one connection to each peer that
 * it sends to. A message arrives at most once; Raft resends what it needs. Replies use the peer's
 * own connection, so two nodes that dial each other at once do not conflict.
 *
 * The limits are those of the simulation's `plain` connections: 10 s for a dial, since a firewall
 * that drops packets never answers; 10 s for unacknowledged bytes; a back-off of 100 ms after a
 * failure; and 4,096 messages or 16 MiB per peer, beyond which messages are dropped. A scenario
 * changes the times with dial_timeout, read_timeout and peer_backoff.
 *
 * The process must ignore SIGPIPE. */
#ifndef SIM_LIVE_MEMBER_IO_MESH_H
#define SIM_LIVE_MEMBER_IO_MESH_H

#include "sim/live/member/io/stream.h"

struct mesh_limits {
    /* `dial_ns` is the time limit for opening a connection, including the TLS handshake. A
     * connection is closed if sent bytes stay unacknowledged by TCP for `timeout_ns`. */
    uint64_t dial_ns, timeout_ns;
    uint64_t retry_min_ns, retry_max_ns; /* the back-off, which doubles with each failure */
    size_t queue_count, queue_bytes;     /* limits on the messages queued for one peer */
};

/* A message to or from `peer`. The bytes are valid only during the call that they are passed to. */
struct mesh_message {
    uint32_t peer;
    const uint8_t *bytes;
    size_t size;
};

struct mesh_plan {
    struct identity self;
    struct mesh_limits limits;
    const struct sockaddr_in *addresses; /* indexed by node id; must outlive the mesh */
    uint32_t node_count;
    int listener; /* a bound TCP socket, which the mesh takes over */
    void *context;
    /* Called for each incoming message. Returning false (invalid message) closes the connection. */
    bool (*received)(void *context, const struct mesh_message *message);
    /* Called for a message that was dropped before it was sent. Sent messages may be lost without
     * notice. This callback must not call the mesh. */
    void (*lost)(void *context, const struct mesh_message *message, enum loss_reason why);
    /* Called when the connection to `peer` fails for a new reason, or works again
     * (DISCONNECT_NONE). This callback must not call the mesh. */
    void (*changed)(void *context, uint32_t peer, enum disconnect why);
};

struct mesh;

/* Starts listening for peers. Returns NULL if that fails. */
struct mesh *mesh_open(uv_loop_t *loop, const struct mesh_plan *plan, struct error *error);
/* Closes all connections and drops queued messages. The loop frees the memory later. Do not call
 * this from one of the plan's callbacks. */
void mesh_close(struct mesh *mesh);

/* Queues a copy of the message, and never blocks. Its size must not exceed FRAME_PAYLOAD_MAX. Dials
 * the peer if needed. Reports the message as lost if the peer's queue is full. */
void mesh_send(struct mesh *mesh, const struct mesh_message *message);
/* Connects to the peer ahead of any message, unless it is already connected or backing off. */
void mesh_dial(struct mesh *mesh, uint32_t peer);
bool mesh_is_connected(const struct mesh *mesh, uint32_t peer);
/* Sets the identity that future connections to this peer present. It does not dial. */
void mesh_dial_as(struct mesh *mesh, uint32_t peer, const struct identity *identity);

#endif
