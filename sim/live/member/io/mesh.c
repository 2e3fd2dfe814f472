#include "sim/live/member/io/mesh.h"

#include <stdlib.h>
#include <string.h>

/* At most UNVERIFIED_MAX accepted connections may be waiting for their TLS handshake. Beyond that
 * limit, the oldest waiting connection is closed, so that silent connections can neither use up the
 * descriptors nor keep peers out. */
enum { UNVERIFIED_MAX = 64, BACKLOG = 128 };

struct queued_message {
    struct queued_message *next;
    size_t size;
    uint8_t bytes[];
};

struct peer {
    struct mesh *mesh;
    uint32_t id;
    struct identity shown;   /* the identity presented when dialing this peer */
    struct stream *out, *in; /* the dialed and the accepted connection; each may be NULL */
    bool connected;          /* the peer has confirmed `out` with its greeting frame */
    enum disconnect failure; /* the last failure, until a dial succeeds */
    uv_timer_t backoff;      /* no dial starts while this timer runs */
    uint64_t backoff_ns;     /* the length of the last back-off; 0 after a success */
    struct queued_message *first, **end;
    size_t queued_count, queued_bytes;
};

struct mesh {
    struct mesh_plan plan;
    uv_tcp_t listener;
    uint32_t open_handles;
    uint64_t accepts;
    struct stream *unverified[UNVERIFIED_MAX]; /* the n-th accept uses slot n % UNVERIFIED_MAX */
    struct peer peers[];                       /* indexed by node id, 1 .. node_count */
};

static struct stream_plan make_stream_plan(const struct mesh *mesh, const struct identity *self,
                                           const struct stream_handlers *handlers, void *owner)
{
    return (struct stream_plan){.self = *self,
                                .dial_ns = mesh->plan.limits.dial_ns,
                                .timeout_ns = mesh->plan.limits.timeout_ns,
                                .handlers = handlers,
                                .owner = owner};
}

static void close_stream(struct stream **stream)
{
    if (*stream)
        stream_close(*stream);
    *stream = NULL;
}

/* ---- sending ---- */

/* Removes and returns the peer's oldest queued message. The caller frees it. */
static struct queued_message *dequeue(struct peer *peer)
{
    struct queued_message *queued = peer->first;
    peer->first = queued->next;
    if (!peer->first)
        peer->end = &peer->first;
    peer->queued_count--;
    peer->queued_bytes -= queued->size;
    return queued;
}

static void send_queued(void *owner, struct stream *stream)
{
    struct peer *peer = owner;
    while (peer->first && stream_is_writable(stream)) {
        struct queued_message *queued = dequeue(peer);
        stream_send(stream, queued->bytes, queued->size);
        free(queued);
    }
}

/* Stores the state of the outgoing connection (DISCONNECT_NONE if it works), and notifies the owner
 * if it changed. */
static void update_connection_state(struct peer *peer, enum disconnect failure)
{
    const struct mesh_plan *plan = &peer->mesh->plan;
    peer->connected = failure == DISCONNECT_NONE;
    if (peer->failure == failure)
        return;
    peer->failure = failure;
    plan->changed(plan->context, peer->id, failure);
}

/* Marks the outgoing connection as working, and resets its back-off. */
static void on_greeting_received(void *owner, struct stream *stream)
{
    struct peer *peer = owner;
    (void)stream;
    peer->backoff_ns = 0;
    update_connection_state(peer, DISCONNECT_NONE);
}

static void on_backoff_over(uv_timer_t *timer)
{
    struct peer *peer = timer->data;
    if (peer->first)
        mesh_dial(peer->mesh, peer->id);
}

/* Drops the queued messages and backs off: a peer that comes back should not first get a backlog of
 * stale messages. */
static void on_outgoing_stream_failed(void *owner, struct stream *stream, enum disconnect why)
{
    struct peer *peer = owner;
    const struct mesh_plan *plan = &peer->mesh->plan;
    (void)stream;
    peer->out = NULL;
    bool idle = !peer->first && !peer->connected;
    update_connection_state(peer, why);
    if (idle) /* no message was waiting, so skip the back-off */
        return;
    while (peer->first) {
        struct queued_message *queued = dequeue(peer);
        plan->lost(plan->context, &(struct mesh_message){peer->id, queued->bytes, queued->size},
                   LOSS_CONNECTION);
        free(queued);
    }
    peer->backoff_ns = max_u64(plan->limits.retry_min_ns,
                               min_u64(2 * peer->backoff_ns, plan->limits.retry_max_ns));
    uv_timer_start(&peer->backoff, on_backoff_over, peer->backoff_ns / NS_PER_MS, 0);
}

void mesh_dial(struct mesh *mesh, uint32_t id)
{
    static const struct stream_handlers handlers = {.opened = on_greeting_received,
                                                    .writable = send_queued,
                                                    .failed = on_outgoing_stream_failed};
    struct peer *peer = &mesh->peers[id];
    if (peer->out || uv_is_active((uv_handle_t *)&peer->backoff))
        return;
    struct stream_plan plan = make_stream_plan(mesh, &peer->shown, &handlers, peer);
    peer->out = stream_dial(mesh->listener.loop, &plan, id, &mesh->plan.addresses[id]);
}

void mesh_send(struct mesh *mesh, const struct mesh_message *message)
{
    const struct mesh_plan *plan = &mesh->plan;
    must(message->peer >= 1 && message->peer <= plan->node_count);
    struct peer *peer = &mesh->peers[message->peer];
    if (peer->queued_count >= plan->limits.queue_count ||
        peer->queued_bytes >= plan->limits.queue_bytes) {
        plan->lost(plan->context, message, LOSS_QUEUE);
        return;
    }
    struct queued_message *queued = allocate(1, sizeof *queued + message->size);
    queued->size = message->size;
    memcpy(queued->bytes, message->bytes, message->size);
    *peer->end = queued;
    peer->end = &queued->next;
    peer->queued_count++;
    peer->queued_bytes += queued->size;
    if (peer->out)
        send_queued(peer, peer->out);
    else
        mesh_dial(mesh, peer->id);
}

bool mesh_is_connected(const struct mesh *mesh, uint32_t peer)
{
    return mesh->peers[peer].connected;
}

void mesh_dial_as(struct mesh *mesh, uint32_t peer, const struct identity *identity)
{
    mesh->peers[peer].shown = *identity;
}

/* ---- receiving ---- */

static void forget_incoming_stream(struct mesh *mesh, const struct stream *stream)
{
    for (size_t i = 0; i < UNVERIFIED_MAX; i++)
        if (mesh->unverified[i] == stream)
            mesh->unverified[i] = NULL;
    for (uint32_t id = 1; id <= mesh->plan.node_count; id++)
        if (mesh->peers[id].in == stream)
            mesh->peers[id].in = NULL;
}

/* Makes a newly authenticated stream the peer's incoming connection, and closes the old connection.
 * A peer that dials again has abandoned the old connection, but this end might never notice by
 * itself. */
static void on_peer_authenticated(void *owner, struct stream *stream)
{
    struct mesh *mesh = owner;
    uint32_t id = stream_peer(stream);
    forget_incoming_stream(mesh, stream);
    if (id > mesh->plan.node_count || id == mesh->plan.self.id) {
        stream_close(stream);
        return;
    }
    close_stream(&mesh->peers[id].in);
    mesh->peers[id].in = stream;
}

static bool on_received(void *owner, struct stream *stream, const uint8_t *bytes, size_t size)
{
    const struct mesh_plan *plan = &((struct mesh *)owner)->plan;
    return plan->received(plan->context, &(struct mesh_message){stream_peer(stream), bytes, size});
}

static void on_incoming_stream_failed(void *owner, struct stream *stream, enum disconnect why)
{
    (void)why;
    forget_incoming_stream(owner, stream);
}

/* Accepts a connection. Closes the one from UNVERIFIED_MAX accepts ago if that has still not
 * authenticated itself. */
static void on_connection(uv_stream_t *listener, int status)
{
    static const struct stream_handlers handlers = {.opened = on_peer_authenticated,
                                                    .received = on_received,
                                                    .failed = on_incoming_stream_failed};
    struct mesh *mesh = listener->data;
    if (status < 0)
        return;
    struct stream **place = &mesh->unverified[mesh->accepts++ % UNVERIFIED_MAX];
    struct stream_plan plan = make_stream_plan(mesh, &mesh->plan.self, &handlers, mesh);
    close_stream(place);
    *place = stream_accept(&mesh->listener, &plan);
}

/* ---- opening and closing ---- */

struct mesh *mesh_open(uv_loop_t *loop, const struct mesh_plan *plan, struct error *error)
{
    struct mesh *mesh = allocate(1, sizeof *mesh + (plan->node_count + 1) * sizeof *mesh->peers);
    mesh->plan = *plan;
    mesh->open_handles = 1 + plan->node_count;
    must(uv_tcp_init(loop, &mesh->listener) == 0);
    mesh->listener.data = mesh;
    for (uint32_t id = 1; id <= plan->node_count; id++) {
        struct peer *peer = &mesh->peers[id];
        *peer = (struct peer){.mesh = mesh, .id = id, .shown = plan->self, .end = &peer->first};
        must(uv_timer_init(loop, &peer->backoff) == 0);
        peer->backoff.data = peer;
    }
    int status = uv_tcp_open(&mesh->listener, plan->listener);
    if (status == 0)
        status = uv_listen((uv_stream_t *)&mesh->listener, BACKLOG, on_connection);
    if (status == 0)
        return mesh;
    refuse(error, "cannot listen for peers: %s", uv_strerror(status));
    mesh_close(mesh);
    return NULL;
}

/* Frees the mesh once its last libuv handle has closed. */
static void on_handle_closed(uv_handle_t *handle)
{
    struct mesh *mesh = handle->data;
    if (--mesh->open_handles == 0)
        free(mesh);
}

void mesh_close(struct mesh *mesh)
{
    for (size_t i = 0; i < UNVERIFIED_MAX; i++)
        close_stream(&mesh->unverified[i]);
    for (uint32_t id = 1; id <= mesh->plan.node_count; id++) {
        struct peer *peer = &mesh->peers[id];
        close_stream(&peer->out);
        close_stream(&peer->in);
        while (peer->first)
            free(dequeue(peer));
        peer->backoff.data = mesh;
        uv_close((uv_handle_t *)&peer->backoff, on_handle_closed);
    }
    uv_close((uv_handle_t *)&mesh->listener, on_handle_closed);
}
