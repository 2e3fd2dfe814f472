#include "sim/live/member/io/mesh.h"

#include <stdlib.h>
#include <string.h>

/* Connections that were accepted and have not shown a certificate yet. One more closes the oldest,
 * so that silent ones can neither use up the descriptors nor keep peers out. */
enum { STRANGERS_MAX = 64, BACKLOG = 128 };

struct parcel {
    struct parcel *next;
    size_t size;
    uint8_t bytes[];
};

struct peer {
    struct mesh *mesh;
    uint32_t id;
    struct identity shown;   /* in dials */
    struct stream *out, *in; /* dialed and accepted; or NULL */
    bool connected;          /* `out` was greeted */
    enum disconnect failure; /* the last one, until a dial succeeds */
    uv_timer_t backoff;      /* no dial while it runs */
    uint64_t backoff_ns;     /* its last length; 0 after a success */
    struct parcel *first, **end;
    size_t queued_count, queued_bytes;
};

struct mesh {
    struct mesh_plan plan;
    uv_tcp_t listener;
    uint32_t open_handles;
    uint64_t accepts;
    struct stream *strangers[STRANGERS_MAX]; /* accept n has place n % STRANGERS_MAX */
    struct peer peers[];                     /* [1 .. node_count] */
};

static struct stream_plan stream_plan(const struct mesh *mesh, const struct identity *self,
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

/* The caller frees it. */
static struct parcel *dequeue(struct peer *peer)
{
    struct parcel *parcel = peer->first;
    peer->first = parcel->next;
    if (!peer->first)
        peer->end = &peer->first;
    peer->queued_count--;
    peer->queued_bytes -= parcel->size;
    return parcel;
}

static void send_queued(void *owner, struct stream *stream)
{
    struct peer *peer = owner;
    while (peer->first && stream_is_writable(stream)) {
        struct parcel *parcel = dequeue(peer);
        stream_send(stream, parcel->bytes, parcel->size);
        free(parcel);
    }
}

static void set_failure(struct peer *peer, enum disconnect failure)
{
    const struct mesh_plan *plan = &peer->mesh->plan;
    peer->connected = failure == DISCONNECT_NONE;
    if (peer->failure == failure)
        return;
    peer->failure = failure;
    plan->changed(plan->context, peer->id, failure);
}

static void on_greeted(void *owner, struct stream *stream)
{
    struct peer *peer = owner;
    (void)stream;
    peer->backoff_ns = 0;
    set_failure(peer, DISCONNECT_NONE);
}

static void on_backoff_over(uv_timer_t *timer)
{
    struct peer *peer = timer->data;
    if (peer->first)
        mesh_dial(peer->mesh, peer->id);
}

/* What waited is dropped: a peer that returns should not get a backlog of stale messages first. */
static void on_dialed_failed(void *owner, struct stream *stream, enum disconnect why)
{
    struct peer *peer = owner;
    const struct mesh_plan *plan = &peer->mesh->plan;
    (void)stream;
    peer->out = NULL;
    bool idle = !peer->first && !peer->connected;
    set_failure(peer, why);
    if (idle) /* no message waited for this dial, so none should wait for a back-off */
        return;
    while (peer->first) {
        struct parcel *parcel = dequeue(peer);
        plan->lost(plan->context, &(struct mesh_message){peer->id, parcel->bytes, parcel->size},
                   LOSS_CONNECTION);
        free(parcel);
    }
    peer->backoff_ns = max_u64(plan->limits.retry_min_ns,
                               min_u64(2 * peer->backoff_ns, plan->limits.retry_max_ns));
    uv_timer_start(&peer->backoff, on_backoff_over, peer->backoff_ns / NS_PER_MS, 0);
}

void mesh_dial(struct mesh *mesh, uint32_t id)
{
    static const struct stream_handlers handlers = {
        .opened = on_greeted, .writable = send_queued, .failed = on_dialed_failed};
    struct peer *peer = &mesh->peers[id];
    if (peer->out || uv_is_active((uv_handle_t *)&peer->backoff))
        return;
    struct stream_plan plan = stream_plan(mesh, &peer->shown, &handlers, peer);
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
    struct parcel *parcel = allocate(1, sizeof *parcel + message->size);
    parcel->size = message->size;
    memcpy(parcel->bytes, message->bytes, message->size);
    *peer->end = parcel;
    peer->end = &parcel->next;
    peer->queued_count++;
    peer->queued_bytes += parcel->size;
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

static void forget_accepted(struct mesh *mesh, const struct stream *stream)
{
    for (size_t i = 0; i < STRANGERS_MAX; i++)
        if (mesh->strangers[i] == stream)
            mesh->strangers[i] = NULL;
    for (uint32_t id = 1; id <= mesh->plan.node_count; id++)
        if (mesh->peers[id].in == stream)
            mesh->peers[id].in = NULL;
}

/* A peer dials again only after it gave up its last connection, which this end may never notice. */
static void on_verified(void *owner, struct stream *stream)
{
    struct mesh *mesh = owner;
    uint32_t id = stream_peer(stream);
    forget_accepted(mesh, stream);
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

static void on_accepted_failed(void *owner, struct stream *stream, enum disconnect why)
{
    (void)why;
    forget_accepted(owner, stream);
}

static void on_connection(uv_stream_t *listener, int status)
{
    static const struct stream_handlers handlers = {
        .opened = on_verified, .received = on_received, .failed = on_accepted_failed};
    struct mesh *mesh = listener->data;
    if (status < 0)
        return;
    struct stream **place = &mesh->strangers[mesh->accepts++ % STRANGERS_MAX];
    struct stream_plan plan = stream_plan(mesh, &mesh->plan.self, &handlers, mesh);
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

static void on_handle_closed(uv_handle_t *handle)
{
    struct mesh *mesh = handle->data;
    if (--mesh->open_handles == 0)
        free(mesh);
}

void mesh_close(struct mesh *mesh)
{
    for (size_t i = 0; i < STRANGERS_MAX; i++)
        close_stream(&mesh->strangers[i]);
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
