/* Tests the TLS connections between live nodes. Node 1 sends to node 2 over loopback. Each node has
 * its own event loop, so that a test can stall one of them. */
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/base/stopwatch.h"
#include "sim/live/member/frame.h"
#include "sim/live/member/io/keys.h"
#include "sim/live/member/io/mesh.h"
#include "tests/unit/loopback.h"

enum { NODES = 3, QUEUE = 8 };

/* One end of the connection under test: the sending or the receiving node. */
struct end {
    uv_loop_t loop;
    struct mesh *mesh;
    int socket; /* the mesh listens on a dup() of this socket */
    bool stalled, rejects;
    struct bytes received;
    uint32_t sender, changes, lost_in_queue, lost_with_connection;
    enum disconnect failure;
};

static struct end ends[3];
static struct end *const sender = &ends[1], *const receiver = &ends[2];
static struct sockaddr_in addresses[NODES + 1];
static struct member_keys *keys;
static struct mesh_limits limits;
static uint64_t give_up_ns;
static void (*sigpipe_before)(int);

/* Stores the message's bytes and sender in the `struct end` in `context`. Returns false, to reject
 * the message, if the test has set `rejects`. */
static bool on_message_received(void *context, const struct mesh_message *message)
{
    struct end *end = context;
    end->sender = message->peer;
    bytes_add(&end->received, message->bytes, message->size);
    return !end->rejects;
}

/* Counts messages lost in the queue or with the connection, and checks that they were for node
 * 2. */
static void on_message_lost(void *context, const struct mesh_message *message, enum loss_reason why)
{
    struct end *end = context;
    assert_quietly(message->peer == 2);
    end->lost_in_queue += why == LOSS_QUEUE;
    end->lost_with_connection += why == LOSS_CONNECTION;
}

/* Counts a change of the connection to node 2, and stores the reason as the latest failure. */
static void on_connection_changed(void *context, uint32_t peer, enum disconnect why)
{
    struct end *end = context;
    ck_assert_uint_eq(peer, 2);
    end->changes++;
    end->failure = why;
}

/* Creates the keys, the default limits, and a socket and an event loop for each end. Ignores
 * SIGPIPE, and gives the test a deadline of 30 s. */
static void set_up(void)
{
    sigpipe_before = signal(SIGPIPE, SIG_IGN);
    keys = member_keys_new(NODES);
    give_up_ns = wall_ns() + 30 * NS_PER_S;
    limits = (struct mesh_limits){.dial_ns = 60 * NS_PER_S,
                                  .timeout_ns = 60 * NS_PER_S,
                                  .retry_min_ns = NS_PER_MS,
                                  .queue_count = QUEUE,
                                  .queue_bytes = 2 * (size_t)FRAME_PAYLOAD_MAX};
    for (uint32_t id = 1; id < countof(ends); id++) {
        ends[id] = (struct end){.socket = loopback_socket(&addresses[id])};
        ck_assert_int_eq(uv_loop_init(&ends[id].loop), 0);
    }
}

static void tear_down(void)
{
    for (struct end *end = sender; end <= receiver; end++) {
        if (end->mesh)
            mesh_close(end->mesh);
        close(end->socket);
        uv_run(&end->loop, UV_RUN_DEFAULT);
        ck_assert_int_eq(uv_loop_close(&end->loop), 0);
        free(end->received.data);
    }
    member_keys_free(keys);
    signal(SIGPIPE, sigpipe_before);
}

static void open_mesh_as(struct end *end, uint32_t id)
{
    const struct mesh_plan plan = {.self = keys_build_identity(keys, id, DISCONNECT_NONE),
                                   .limits = limits,
                                   .addresses = addresses,
                                   .node_count = NODES,
                                   .listener = dup(end->socket),
                                   .context = end,
                                   .received = on_message_received,
                                   .lost = on_message_lost,
                                   .changed = on_connection_changed};
    end->mesh = mesh_open(&end->loop, &plan, &(struct error){0});
    ck_assert_ptr_nonnull(end->mesh);
}

static void open_sender_and_receiver(void)
{
    open_mesh_as(sender, 1);
    open_mesh_as(receiver, 2);
}

/* Runs the event loop of each end that is not stalled once, then waits up to 1 ms for activity.
 * Fails the test if its deadline has passed. */
static void poll_loops(void)
{
    struct pollfd loops[2];
    nfds_t count = 0;
    assert_quietly(wall_ns() < give_up_ns);
    for (struct end *end = sender; end <= receiver; end++)
        if (!end->stalled) {
            uv_run(&end->loop, UV_RUN_NOWAIT);
            loops[count++] = (struct pollfd){.fd = uv_backend_fd(&end->loop), .events = POLLIN};
        }
    poll(loops, count, 1);
}

#define RUN_UNTIL(condition)                                                                       \
    while (!(condition))                                                                           \
    poll_loops()

/* Sends the text from the sender to node 2. */
static void send_text(const char *text)
{
    mesh_send(sender->mesh, &(struct mesh_message){2, (const uint8_t *)text, strlen(text)});
}

static void send_and_expect_delivery(void)
{
    receiver->received.size = 0;
    send_text("again");
    RUN_UNTIL(receiver->received.size >= 5 && mesh_is_connected(sender->mesh, 2));
    ck_assert_mem_eq(receiver->received.data, "again", 5);
    ck_assert_int_eq(sender->failure, DISCONNECT_NONE);
}

TEST(messages_of_any_size_arrive_in_order_and_name_their_sender)
{
    uint8_t *large = allocate(FRAME_PAYLOAD_MAX, 1);
    for (size_t i = 0; i < FRAME_PAYLOAD_MAX; i++)
        large[i] = (uint8_t)(i % 251);
    open_sender_and_receiver();
    send_text("a");
    mesh_send(sender->mesh, &(struct mesh_message){2, large, FRAME_PAYLOAD_MAX});
    send_text("z");
    RUN_UNTIL(receiver->received.size == FRAME_PAYLOAD_MAX + 2);
    const uint8_t *got = receiver->received.data;
    ck_assert(got[0] == 'a' && got[FRAME_PAYLOAD_MAX + 1] == 'z');
    ck_assert(memcmp(got + 1, large, FRAME_PAYLOAD_MAX) == 0);
    ck_assert(receiver->sender == 1 && sender->changes == 0);
    free(large);
}

/* Dials node 2 with the identity `shown`, and checks that the connection fails for the reason
 * `why`. Then checks that node 1 can connect with its own identity. */
static void expect_identity_refused(const struct identity *shown, enum disconnect why)
{
    const struct identity own = keys_build_identity(keys, 1, DISCONNECT_NONE);
    open_sender_and_receiver();
    mesh_dial_as(sender->mesh, 2, shown);
    send_text("refused");
    RUN_UNTIL(sender->changes > 0);
    ck_assert_int_eq(sender->failure, why);
    mesh_dial_as(sender->mesh, 2, &own);
    ck_assert_uint_eq(receiver->received.size, 0);
    send_and_expect_delivery();
}

TEST_EACH(a_dialer_learns_why_it_is_refused, DISCONNECT_CERTIFICATE, DISCONNECT_VERSION + 1)
{
    const struct identity shown = keys_build_identity(keys, 1, (enum disconnect)_i);
    expect_identity_refused(&shown, (enum disconnect)_i);
}

TEST(a_node_cannot_send_with_the_certificate_of_another)
{
    struct identity shown = keys_build_identity(keys, 3, DISCONNECT_NONE);
    shown.id = 1;
    expect_identity_refused(&shown, DISCONNECT_CERTIFICATE);
}

/* In the first iteration, node 3 listens at the address of node 2. In the second, node 2 listens
 * there, but its certificate is signed by another cluster's CA. */
TEST_EACH(nothing_is_sent_to_another_node_at_the_address, 0, 2)
{
    struct member_keys *own = keys, *other = member_keys_new(NODES);
    open_mesh_as(sender, 1);
    keys = _i ? other : own;
    open_mesh_as(receiver, _i ? 2 : 3);
    keys = own;
    send_text("secret");
    RUN_UNTIL(sender->changes > 0);
    ck_assert_int_eq(sender->failure, DISCONNECT_CERTIFICATE);
    ck_assert_uint_eq(sender->lost_with_connection, 1);
    mesh_close(receiver->mesh);
    receiver->mesh = NULL;
    member_keys_free(other);
}

TEST(a_peer_that_is_down_is_reported_once_and_reached_when_it_is_up)
{
    open_mesh_as(sender, 1);
    for (uint32_t tries = 1; tries <= 3; tries++) {
        send_text("lost");
        RUN_UNTIL(sender->lost_with_connection == tries);
    }
    ck_assert(sender->changes == 1 && sender->failure == DISCONNECT_REFUSED);
    open_mesh_as(receiver, 2);
    send_and_expect_delivery();
    ck_assert_uint_eq(sender->changes, 2);
}

TEST(no_dial_is_made_during_the_back_off)
{
    limits.retry_min_ns = 3600 * NS_PER_S;
    open_mesh_as(sender, 1);
    send_text("lost");
    RUN_UNTIL(sender->changes > 0);
    ck_assert_int_eq(listen(receiver->socket, 1), 0);
    send_text("waits");
    poll_loops();
    ck_assert_int_eq(poll(&(struct pollfd){.fd = receiver->socket, .events = POLLIN}, 1, 10), 0);
    ck_assert_uint_eq(sender->lost_with_connection, 1);
}

TEST(a_peer_that_restarts_is_dialed_again)
{
    open_sender_and_receiver();
    send_and_expect_delivery();
    mesh_close(receiver->mesh);
    RUN_UNTIL(sender->changes > 0);
    ck_assert_int_eq(sender->failure, DISCONNECT_RESET);
    open_mesh_as(receiver, 2);
    send_and_expect_delivery();
}

TEST(a_silent_peer_fills_the_queue_and_the_dial_times_out)
{
    limits.dial_ns = 20 * NS_PER_MS;
    open_sender_and_receiver();
    receiver->stalled = true;
    for (int i = 0; i < QUEUE + 3; i++)
        send_text("x");
    ck_assert_uint_eq(sender->lost_in_queue, 3);
    RUN_UNTIL(sender->changes > 0);
    ck_assert_int_eq(sender->failure, DISCONNECT_DIAL_TIMEOUT);
    ck_assert_uint_eq(sender->lost_with_connection, QUEUE);
}

/* Limits a socket's buffers to 64 KiB. Otherwise the kernel may grow them until a whole message
 * fits, and the sender would not block. */
static void shrink_buffers(uv_handle_t *handle, void *unused)
{
    (void)unused;
    if (handle->type != UV_TCP || uv_is_closing(handle))
        return;
    ck_assert_int_eq(uv_send_buffer_size(handle, &(int){1 << 16}), 0);
    ck_assert_int_eq(uv_recv_buffer_size(handle, &(int){1 << 16}), 0);
}

TEST(a_peer_that_stops_reading_fills_the_queue_and_times_out)
{
    uint8_t *large = allocate(FRAME_PAYLOAD_MAX, 1);
    limits.timeout_ns = 100 * NS_PER_MS;
    open_sender_and_receiver();
    send_and_expect_delivery();
    receiver->stalled = true;
    uv_walk(&sender->loop, shrink_buffers, NULL);
    uv_walk(&receiver->loop, shrink_buffers, NULL);
    while (sender->lost_in_queue == 0)
        mesh_send(sender->mesh, &(struct mesh_message){2, large, FRAME_PAYLOAD_MAX});
    RUN_UNTIL(sender->changes > 0);
    ck_assert_int_eq(sender->failure, DISCONNECT_TIMEOUT);
    ck_assert_uint_eq(sender->lost_with_connection, 2);
    free(large);
}

TEST(a_message_that_the_receiver_rejects_closes_the_connection)
{
    open_sender_and_receiver();
    receiver->rejects = true;
    send_text("1");
    send_text("2");
    RUN_UNTIL(sender->failure == DISCONNECT_RESET);
    ck_assert_uint_eq(receiver->received.size, 1);
}

/* Opens a plain TCP connection to node 2, and returns its socket. */
static int connect_without_tls(void)
{
    int client = socket(AF_INET, SOCK_STREAM, 0);
    assert_quietly(connect(client, (struct sockaddr *)&addresses[2], sizeof *addresses) == 0);
    return client;
}

/* Returns true if a read finds the socket closed or failed. Does not wait, and discards up to 256
 * bytes of pending input. */
static bool is_closed_by_peer(int client)
{
    char block[256];
    return poll(&(struct pollfd){.fd = client, .events = POLLIN}, 1, 0) == 1 &&
           read(client, block, sizeof block) <= 0;
}

TEST(a_client_without_tls_is_closed)
{
    open_sender_and_receiver();
    int client = connect_without_tls();
    ck_assert_int_eq(write(client, "GET / HTTP/1.0\r\n\r\n", 18), 18);
    RUN_UNTIL(is_closed_by_peer(client));
    ck_assert_uint_eq(receiver->received.size, 0);
    close(client);
}

TEST(idle_connections_do_not_prevent_a_peer_from_connecting)
{
    int clients[70];
    open_sender_and_receiver();
    for (size_t i = 0; i < countof(clients); i++)
        clients[i] = connect_without_tls();
    send_and_expect_delivery();
    RUN_UNTIL(is_closed_by_peer(clients[0]));
    ck_assert(!is_closed_by_peer(clients[countof(clients) - 1]));
    for (size_t i = 0; i < countof(clients); i++)
        close(clients[i]);
}

FIXTURE(set_up, tear_down)
