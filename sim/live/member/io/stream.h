/* One connection that carries frames over TLS over TCP. Messages go only from the end that dials to
 * the end that accepts. The accepting end sends one empty frame, the greeting. From the greeting,
 * the dialer learns whether both ends agree on the version, the cluster and each other's ids. A
 * mismatch is reported by the dialer, whose messages would be lost. A TLS alert tells the dialer if
 * its certificate was refused. In each frame, the sender must be the node named in the certificate,
 * and the receiver must be the node that reads it.
 *
 * TCP_NODELAY is set, or a small message could wait 40 ms for the acknowledgement of the previous
 * one. */
#ifndef SIM_LIVE_MEMBER_IO_STREAM_H
#define SIM_LIVE_MEMBER_IO_STREAM_H

#include <uv.h>

#include "sim/live/member/io/tls.h"
#include "sim/record.h"

/* The identity that a node presents to its peers. */
struct identity {
    const struct credentials *credentials;
    uint64_t cluster;
    uint32_t version, id;
};

struct stream;

/* The callbacks of a stream. They are called from the event loop, never from within a function
 * below. */
struct stream_handlers {
    /* Called when the dialer has received a valid greeting, or the accepting end a valid
     * certificate. */
    void (*opened)(void *owner, struct stream *stream);
    /* Called on the dialing end when stream_is_writable has become true. */
    void (*writable)(void *owner, struct stream *stream);
    /* Called on the accepting end for each message. Returning false (invalid message) makes the
     * stream fail. */
    bool (*received)(void *owner, struct stream *stream, const uint8_t *bytes, size_t size);
    /* Called last, when the stream has failed. The stream closes itself. */
    void (*failed)(void *owner, struct stream *stream, enum disconnect why);
};

struct stream_plan {
    struct identity self;
    uint64_t dial_ns; /* the time limit for the TCP and TLS handshakes and the greeting together */
    uint64_t timeout_ns; /* how long sent bytes may stay unacknowledged */
    const struct stream_handlers *handlers;
    void *owner;
};

struct stream *stream_dial(uv_loop_t *loop, const struct stream_plan *plan, uint32_t peer,
                           const struct sockaddr_in *address);
struct stream *stream_accept(uv_tcp_t *listener, const struct stream_plan *plan);
/* Closes the stream; no handler is called after this. The loop frees the memory later. */
void stream_close(struct stream *stream);

/* Returns the node at the other end, or 0 while that is unknown. */
uint32_t stream_peer(const struct stream *stream);
/* Returns true if the peer is verified and the kernel has accepted all bytes sent so far. */
bool stream_is_writable(const struct stream *stream);
void stream_send(struct stream *stream, const uint8_t *bytes, size_t size);

#endif
