#include "sim/cluster/world/silence.h"

#include "sim/cluster/retransmission.h"
#include "sim/cluster/world/endpoints.h"

struct stalled_connection {
    struct stalled_connection *next;
    uint32_t client, node;
    uint64_t wait_ns;       /* from the last transmission to the next */
    uint64_t gives_up_ns;   /* when the client or TCP closes the connection */
    struct event *failures; /* one for each queued request, in order */
    size_t count, room;
};

static void remove_connection(struct stalled_connection **link)
{
    struct stalled_connection *connection = *link;
    *link = connection->next;
    deallocate(connection->failures);
    deallocate(connection);
}

void silence_clear(struct world *world)
{
    while (world->stalled_connections)
        remove_connection(&world->stalled_connections);
}

/* Returns the list's pointer to the connection, or its final NULL. */
static struct stalled_connection **find_connection(struct world *world, uint32_t client,
                                                   uint32_t node)
{
    struct stalled_connection **link = &world->stalled_connections;
    while (*link && ((*link)->client != client || (*link)->node != node))
        link = &(*link)->next;
    return link;
}

static void arm_timer(struct world *world, const struct stalled_connection *connection)
{
    queue_push(
        &world->queue, min_u64(world->state.now_ns + connection->wait_ns, connection->gives_up_ns),
        (struct event){
            .kind = EVENT_RETRANSMIT, .node = connection->node, .number = connection->client});
}

static uint64_t give_up_time_ns(const struct world *world, const struct client_message *request)
{
    const struct client_plan *plan = &world->state.scenario->clients[request->client - 1];
    if (request->dial_ends_ns > world->state.now_ns)
        return request->dial_ends_ns;
    return world->state.now_ns + min_u64(client_connection_timeout_ns(plan), TCP_GIVES_UP_NS);
}

static struct stalled_connection *stall_connection(struct world *world,
                                                   const struct client_message *request)
{
    struct stalled_connection *connection = allocate(1, sizeof *connection);
    *connection = (struct stalled_connection){.client = request->client,
                                              .node = request->label.to,
                                              .wait_ns = RTO_MIN_NS,
                                              .gives_up_ns = give_up_time_ns(world, request)};
    arm_timer(world, connection);
    return connection;
}

/* Returns false if the request's connection works. */
static bool queue_request(struct world *world, const struct client_message *request)
{
    struct stalled_connection **link = find_connection(world, request->client, request->label.to);
    if (!*link && !world->nodes[request->label.to].unpowered)
        return false;
    if (!*link)
        *link = stall_connection(world, request);
    struct stalled_connection *connection = *link;
    connection->failures = make_room(connection->failures, &connection->room, connection->count + 1,
                                     sizeof *connection->failures);
    connection->failures[connection->count++] = request->fails;
    return true;
}

bool silence_takes(struct world *world, const struct client_message *message)
{
    const struct raft_message *label = &message->label;
    if (label->to ? !queue_request(world, message) : !world->nodes[label->from].unpowered)
        return false;
    net_lose_client(world, message, LOSS_DOWN);
    return true;
}

void silence_handle_timer(struct world *world, const struct event *event)
{
    uint32_t client = (uint32_t)event->number;
    struct stalled_connection **link = find_connection(world, client, event->node);
    struct stalled_connection *connection = *link;
    must(connection != NULL);
    if (world->state.now_ns < connection->gives_up_ns &&
        !machine_answers_client(world, &world->state.scenario->clients[client - 1], event->node)) {
        connection->wait_ns = min_u64(2 * connection->wait_ns, RTO_MAX_NS);
        arm_timer(world, connection);
        return;
    }
    for (size_t i = 0; i < connection->count; i++)
        queue_push(&world->queue, world->state.now_ns, connection->failures[i]);
    remove_connection(link);
}
