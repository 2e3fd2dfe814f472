/* One connection: frames over TLS over TCP. Messages go from the end that dials to the end that
 * accepts. That end sends one empty frame, its greeting, from which the dialer learns whether the
 * two agree on version, cluster and each other's ids. The dialer must be the one to report a
 * mismatch, because its messages are not getting through; a refused certificate reaches it as a TLS
 * alert. Each frame must name the certificate's node as its sender and the reader as its receiver.
 *
 * TCP_NODELAY is set, or a small message could wait 40 ms for the acknowledgement of the last. */
#ifndef SIM_LIVE_MEMBER_IO_STREAM_H
#define SIM_LIVE_MEMBER_IO_STREAM_H

#include <uv.h>

#include "sim/live/member/io/tls.h"
#include "sim/record.h"

/* What a node shows to its peers. */
struct identity {
    const struct credentials *credentials;
    uint64_t cluster;
    uint32_t version, id;
};

struct stream;

/* They are called from the loop, never from within a function below. */
struct stream_handlers {
    /* Dialed: the greeting was good. Accepted: the dialer's certificate was. */
    void (*opened)(void *owner, struct stream *stream);
    /* Dialed: stream_is_writable has become true. */
    void (*writable)(void *owner, struct stream *stream);
    /* Accepted: a message. False: it makes no sense, and the stream fails. */
    bool (*received)(void *owner, struct stream *stream, const uint8_t *bytes, size_t size);
    /* The last call; the stream closes itself. */
    void (*failed)(void *owner, struct stream *stream, enum disconnect why);
};

struct stream_plan {
    struct identity self;
    uint64_t dial_ns;    /* for TCP's handshake, that of TLS and the greeting together */
    uint64_t timeout_ns; /* for bytes that the peer's machine does not take */
    const struct stream_handlers *handlers;
    void *owner;
};

struct stream *stream_dial(uv_loop_t *loop, const struct stream_plan *plan, uint32_t peer,
                           const struct sockaddr_in *address);
struct stream *stream_accept(uv_tcp_t *listener, const struct stream_plan *plan);
/* No handler is called after this. The loop frees the memory. */
void stream_close(struct stream *stream);

/* The node that was dialed, or that has dialed; 0 while that is unknown. */
uint32_t stream_peer(const struct stream *stream);
/* The peer is verified, and the kernel has taken all that was sent before. */
bool stream_is_writable(const struct stream *stream);
void stream_send(struct stream *stream, const uint8_t *bytes, size_t size);

#endif
