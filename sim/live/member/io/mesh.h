/* Carries messages between the nodes of a cluster. Each node dials one connection to each peer that
 * it sends to. A message arrives at most once, or is lost; Raft repeats what it needs. Replies take
 * the peer's own connection, so two nodes that dial at once have nothing to settle.
 *
 * The limits are those of the simulation's `plain` connections: 10 s for a dial, since a firewall
 * that drops packets never answers; 10 s for bytes that the peer does not take; 100 ms after a
 * failure; and 4,096 messages or 16 MiB for each peer, beyond which messages are dropped. A
 * scenario changes the times with dial_timeout, read_timeout and peer_backoff.
 *
 * The process must ignore SIGPIPE. */
#ifndef SIM_LIVE_MEMBER_IO_MESH_H
#define SIM_LIVE_MEMBER_IO_MESH_H

#include "sim/live/member/io/stream.h"

struct mesh_limits {
    uint64_t dial_ns, timeout_ns;        /* see stream_plan */
    uint64_t retry_min_ns, retry_max_ns; /* wait after a failure; doubles with each further one */
    size_t queue_count, queue_bytes;     /* of the messages that wait for one peer */
};

/* A message to or from `peer`; a loan for the length of a call. */
struct mesh_message {
    uint32_t peer;
    const uint8_t *bytes;
    size_t size;
};

struct mesh_plan {
    struct identity self;
    struct mesh_limits limits;
    const struct sockaddr_in *addresses; /* [1 .. node_count]; a loan until the mesh is closed */
    uint32_t node_count;
    int listener; /* a bound TCP socket, which the mesh takes over */
    void *context;
    /* False: the message makes no sense, and its connection is closed. */
    bool (*received)(void *context, const struct mesh_message *message);
    /* The message never left. Those that did may be lost unnoticed. Must not call the mesh. */
    void (*lost)(void *context, const struct mesh_message *message, enum loss_reason why);
    /* The connection to `peer` failed for another reason than last time, or works again (NONE).
     * Must not call the mesh. */
    void (*changed)(void *context, uint32_t peer, enum disconnect why);
};

struct mesh;

/* NULL: it cannot listen. */
struct mesh *mesh_open(uv_loop_t *loop, const struct mesh_plan *plan, struct error *error);
/* Drops what waits. The loop frees the memory. Not from within one of the plan's functions. */
void mesh_close(struct mesh *mesh);

/* Copies the message, and never blocks. At most FRAME_PAYLOAD_MAX bytes. */
void mesh_send(struct mesh *mesh, const struct mesh_message *message);
/* Dials without a message, unless there is a connection or the back-off forbids it. */
void mesh_dial(struct mesh *mesh, uint32_t peer);
bool mesh_is_connected(const struct mesh *mesh, uint32_t peer);
/* Later dials of this peer show another identity. */
void mesh_dial_as(struct mesh *mesh, uint32_t peer, const struct identity *identity);

#endif
