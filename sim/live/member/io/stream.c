#include "sim/live/member/io/stream.h"

#include <netinet/tcp.h>
#include <stdlib.h>
#include <string.h>

#include "sim/live/member/frame.h"

enum state {
    HANDSHAKING,
    OPEN,
    /* The stream has refused the peer that dialed, and waits for that peer to close. Closing first,
     * with unread data, would send a TCP reset, which can overtake the message that explains the
     * refusal. */
    REFUSING,
    FAILING, /* a call has failed; the timer will notify the owner */
    CLOSED,
};

struct stream {
    struct stream_plan plan;
    uv_tcp_t tcp;
    uv_timer_t timer;
    uv_connect_t connect;
    struct tls *tls;
    enum state state;
    enum disconnect why; /* the reason to fail with when the timer fires */
    uint32_t peer;
    bool dialed;
    struct bytes in, out; /* buffers for an incomplete decrypted frame, and for encoding one */
    char block[16384];    /* the buffer for one read */
};

struct write {
    uv_write_t request;
    char bytes[];
};

static uv_stream_t *socket_of(struct stream *stream)
{
    return (uv_stream_t *)&stream->tcp;
}

/* ---- closing ---- */

/* Frees the stream: its timer is the last of its handles to close. */
static void on_timer_closed(uv_handle_t *timer)
{
    struct stream *stream = timer->data;
    tls_delete(stream->tls);
    free(stream->in.data);
    free(stream->out.data);
    free(stream);
}

/* Continues closing the stream by closing its timer. */
static void on_socket_closed(uv_handle_t *tcp)
{
    struct stream *stream = tcp->data;
    uv_close((uv_handle_t *)&stream->timer, on_timer_closed);
}

void stream_close(struct stream *stream)
{
    stream->state = CLOSED;
    uv_timer_stop(&stream->timer);
    uv_close((uv_handle_t *)&stream->tcp, on_socket_closed);
}

static void fail_stream(struct stream *stream, enum disconnect why)
{
    if (stream->state == CLOSED)
        return;
    stream_close(stream);
    stream->plan.handlers->failed(stream->plan.owner, stream, why);
}

static void on_failure_timer(uv_timer_t *timer)
{
    struct stream *stream = timer->data;
    fail_stream(stream, stream->why);
}

static void schedule_failure(struct stream *stream, uint64_t ns, enum disconnect why)
{
    stream->why = why;
    uv_update_time(stream->timer.loop);
    uv_timer_start(&stream->timer, on_failure_timer, (ns + NS_PER_MS - 1) / NS_PER_MS, 0);
}

/* Fails the stream from the event loop. Use this for errors within a call from the owner, which
 * must not be called back during that call. */
static void fail_asynchronously(struct stream *stream, enum disconnect why)
{
    stream->state = FAILING;
    schedule_failure(stream, 0, why);
}

/* Fails a dialed stream at once. An accepted stream ignores further input, and fails when the peer
 * closes it or after the dial timeout. */
static void refuse_peer(struct stream *stream, enum disconnect why)
{
    if (stream->dialed) {
        fail_stream(stream, why);
        return;
    }
    stream->state = REFUSING;
    schedule_failure(stream, stream->plan.dial_ns, why);
}

static enum disconnect disconnect_reason(ssize_t status)
{
    return status == UV_ETIMEDOUT ? DISCONNECT_TIMEOUT : DISCONNECT_RESET;
}

/* ---- writing ---- */

static void on_written(uv_write_t *request, int status)
{
    struct stream *stream = request->handle->data;
    free(request);
    if (status < 0)
        fail_stream(stream, disconnect_reason(status));
    else if (stream->dialed && stream_is_writable(stream))
        stream->plan.handlers->writable(stream->plan.owner, stream);
}

static void flush_tls_output(struct stream *stream)
{
    size_t size = tls_output_size(stream->tls);
    if (size == 0)
        return;
    struct write *write = allocate(1, sizeof *write + size);
    uv_buf_t buffer = uv_buf_init(write->bytes, (unsigned)size);
    tls_take_output(stream->tls, write->bytes, size);
    if (uv_write(&write->request, socket_of(stream), &buffer, 1, on_written) < 0) {
        free(write);
        fail_asynchronously(stream, DISCONNECT_RESET);
    }
}

bool stream_is_writable(const struct stream *stream)
{
    return stream->state == OPEN &&
           uv_stream_get_write_queue_size((const uv_stream_t *)&stream->tcp) == 0;
}

void stream_send(struct stream *stream, const uint8_t *bytes, size_t size)
{
    const struct identity *self = &stream->plan.self;
    must(stream->state == OPEN);
    stream->out.size = 0;
    frame_encode(&stream->out, &(struct frame){.version = self->version,
                                               .cluster = self->cluster,
                                               .from = self->id,
                                               .to = stream->peer,
                                               .payload = bytes,
                                               .size = size});
    tls_send(stream->tls, stream->out.data, stream->out.size);
    flush_tls_output(stream);
}

/* ---- reading ---- */

/* Cancels the dial timeout, and tells the owner that the stream is open. */
static void notify_opened(struct stream *stream)
{
    uv_timer_stop(&stream->timer);
    stream->plan.handlers->opened(stream->plan.owner, stream);
}

/* Opens the stream after the TLS handshake. The accepting end sends its greeting, an empty frame.
 * The dialer starts sending without waiting for it: waiting would cost a round trip, and the other
 * end checks each frame anyway. */
static void end_handshake(struct stream *stream)
{
    uint32_t peer = tls_peer(stream->tls);
    if (stream->dialed && peer != stream->peer) {
        fail_stream(stream, DISCONNECT_CERTIFICATE);
        return;
    }
    stream->state = OPEN;
    stream->peer = peer;
    if (stream->dialed) {
        stream->plan.handlers->writable(stream->plan.owner, stream);
        return;
    }
    stream_send(stream, NULL, 0);
    if (stream->state == OPEN)
        notify_opened(stream);
}

/* Refuses a frame with the wrong cluster, sender or receiver. On a dialed stream, a valid frame is
 * the peer's greeting; on an accepted one, its payload goes to the owner. */
static void handle_frame(struct stream *stream, const struct frame *frame)
{
    const struct stream_plan *plan = &stream->plan;
    if (frame->cluster != plan->self.cluster)
        refuse_peer(stream, DISCONNECT_CLUSTER);
    else if (frame->from != stream->peer || frame->to != plan->self.id)
        refuse_peer(stream, DISCONNECT_CERTIFICATE);
    else if (stream->dialed)
        notify_opened(stream);
    else if (!plan->handlers->received(plan->owner, stream, frame->payload, frame->size))
        fail_stream(stream, DISCONNECT_RESET);
}

static void handle_frames(struct stream *stream)
{
    struct bytes *in = &stream->in;
    size_t taken = 0;
    while (stream->state == OPEN && taken < in->size) {
        struct frame frame;
        enum frame_status status =
            frame_decode(in->data + taken, in->size - taken, stream->plan.self.version, &frame);
        if (status == FRAME_INCOMPLETE)
            break;
        if (status == FRAME_OTHER_VERSION) {
            refuse_peer(stream, DISCONNECT_VERSION);
        } else if (status == FRAME_DAMAGED) {
            fail_stream(stream, DISCONNECT_RESET);
        } else {
            taken += frame_length(&frame);
            handle_frame(stream, &frame);
        }
    }
    in->size -= taken;
    if (taken > 0)
        memmove(in->data, in->data + taken, in->size);
}

static void on_alloc(uv_handle_t *tcp, size_t suggested, uv_buf_t *buffer)
{
    struct stream *stream = tcp->data;
    (void)suggested;
    *buffer = uv_buf_init(stream->block, sizeof stream->block);
}

static void on_read(uv_stream_t *tcp, ssize_t size, const uv_buf_t *buffer)
{
    struct stream *stream = tcp->data;
    if (size < 0)
        fail_stream(stream, disconnect_reason(size));
    if (size <= 0 || (stream->state != HANDSHAKING && stream->state != OPEN))
        return;
    enum tls_status status = tls_receive(stream->tls, buffer->base, (size_t)size, &stream->in);
    flush_tls_output(stream);
    if (status == TLS_BAD_CERTIFICATE)
        refuse_peer(stream, DISCONNECT_CERTIFICATE);
    else if (status == TLS_BROKEN)
        fail_stream(stream, DISCONNECT_RESET);
    else if (stream->state == HANDSHAKING && tls_peer(stream->tls))
        end_handshake(stream);
    handle_frames(stream);
}

/* ---- connecting ---- */

/* Creates an unconnected stream with its TLS state, and starts its dial timeout. */
static struct stream *stream_new(uv_loop_t *loop, const struct stream_plan *plan, bool dialed)
{
    struct stream *stream = allocate(1, sizeof *stream);
    stream->plan = *plan;
    stream->dialed = dialed;
    stream->tls = tls_new(plan->self.credentials, dialed);
    must(uv_tcp_init(loop, &stream->tcp) == 0 && uv_timer_init(loop, &stream->timer) == 0);
    stream->tcp.data = stream->timer.data = stream;
    schedule_failure(stream, plan->dial_ns, DISCONNECT_DIAL_TIMEOUT);
    return stream;
}

/* Sets the socket options and starts the TLS handshake. TCP_USER_TIMEOUT makes the kernel close a
 * connection whose bytes stay unacknowledged. Without it, writes would keep succeeding while the
 * kernel retransmits for 15 minutes. */
static void begin_handshake(struct stream *stream)
{
    unsigned timeout_ms = (unsigned)(stream->plan.timeout_ns / NS_PER_MS);
    uv_os_fd_t socket;
    if (uv_fileno((uv_handle_t *)&stream->tcp, &socket) < 0 ||
        setsockopt(socket, IPPROTO_TCP, TCP_USER_TIMEOUT, &timeout_ms, sizeof timeout_ms) < 0 ||
        uv_tcp_nodelay(&stream->tcp, true) < 0 ||
        uv_read_start(socket_of(stream), on_alloc, on_read) < 0)
        fail_asynchronously(stream, DISCONNECT_RESET);
    else
        flush_tls_output(stream);
}

static void on_connected(uv_connect_t *connect, int status)
{
    struct stream *stream = connect->handle->data;
    if (status < 0)
        fail_stream(stream, status == UV_ETIMEDOUT ? DISCONNECT_DIAL_TIMEOUT : DISCONNECT_REFUSED);
    else
        begin_handshake(stream);
}

struct stream *stream_dial(uv_loop_t *loop, const struct stream_plan *plan, uint32_t peer,
                           const struct sockaddr_in *address)
{
    struct stream *stream = stream_new(loop, plan, true);
    const struct sockaddr *to = (const struct sockaddr *)address;
    stream->peer = peer;
    if (uv_tcp_connect(&stream->connect, &stream->tcp, to, on_connected) < 0)
        fail_asynchronously(stream, DISCONNECT_REFUSED);
    return stream;
}

struct stream *stream_accept(uv_tcp_t *listener, const struct stream_plan *plan)
{
    struct stream *stream = stream_new(listener->loop, plan, false);
    if (uv_accept((uv_stream_t *)listener, socket_of(stream)) < 0)
        fail_asynchronously(stream, DISCONNECT_RESET);
    else
        begin_handshake(stream);
    return stream;
}

uint32_t stream_peer(const struct stream *stream)
{
    return stream->peer;
}
