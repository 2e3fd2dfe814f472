#include "sim/cluster/brokers/controller_channel.h"

#include "sim/cluster/world/net.h"
#include "sim/cluster/world/route.h"
#include "sim/cluster/world/transport.h"

static const struct {
    enum raft_message_kind kind;
    const struct channel_rule *connection;
    struct packet *(*build)(struct world *, struct node *);
    void (*complete)(struct world *, struct node *, const struct controller_message *);
} apis[CONTROLLER_APIS] = {
    [API_BROKER_HEARTBEAT] = {RAFT_MSG_BROKER_HEARTBEAT, &common_channels[CHANNEL_OF_HEARTBEATS],
                              heartbeat_build, heartbeat_complete},
    [API_ALTER_PARTITION] = {RAFT_MSG_ALTER_PARTITION, &common_channels[CHANNEL_OF_ISR_CHANGES],
                             alter_partition_build, alter_partition_complete},
};

static struct controller_channel *channel_of(const struct world *world, const struct node *node,
                                             enum controller_api api)
{
    return &broker_of(world, node->state.id)->channels[api];
}

/* Returns how long a request is retried. Kafka never gives up an ISR change. Other brokers soon
 * send a new request instead, as the protocol for users' electors promises. */
static uint64_t retry_timeout_ns(const struct world *world, enum controller_api api)
{
    if (!world->state.brokers->is_kafka)
        return CONTROLLER_RESEND_NS;
    return api == API_BROKER_HEARTBEAT ? world->state.brokers->heartbeat_timeout_ns : NS_MAX;
}

struct packet *controller_request_new(struct world *world, const struct node *node,
                                      enum controller_api api, uint32_t change_count)
{
    const struct broker *broker = broker_of(world, node->state.id);
    size_t size = sizeof(struct controller_message) + change_count * sizeof(struct isr_proposal);
    struct packet *packet = packet_blank(world, size);
    packet->label = broker_label(node, RAFT_NONE, apis[api].kind, (uint32_t)size);
    *(struct controller_message *)(void *)packet->body =
        (struct controller_message){.incarnation = node->state.incarnation,
                                    .applied = broker->metadata.applied,
                                    .change_count = change_count,
                                    .stops = broker->stops,
                                    .clean = broker->clean};
    return packet;
}

void controller_message_send(struct world *world, struct node *node, const struct packet *packet)
{
    if (packet->label.to == node->state.id)
        broker_receive(world, node, packet);
    else
        net_send(world, &packet->label, packet->body);
}

static void arm_timer(struct world *world, const struct node *node, enum controller_api api)
{
    struct controller_channel *channel = channel_of(world, node, api);
    uint64_t due_ns = channel->next_ns;
    if (channel->request)
        due_ns = min_u64(channel->controller ? channel->send_ns : NS_MAX,
                         channel->in_flight ? channel->timeout_ns : channel->expires_ns);
    due_ns = max_u64(due_ns, world->state.now_ns);
    if (due_ns >= channel->timer_ns)
        return;
    channel->timer_ns = due_ns;
    broker_timer(world, node, BROKER_CHANNEL, due_ns, api);
}

void channel_request_at(struct world *world, struct node *node, enum controller_api api,
                        uint64_t at_ns)
{
    struct controller_channel *channel = channel_of(world, node, api);
    channel->next_ns = min_u64(channel->next_ns, at_ns);
    arm_timer(world, node, api);
}

void channel_cancel_next_request(struct world *world, struct node *node, enum controller_api api)
{
    channel_of(world, node, api)->next_ns = NS_MAX;
}

static void complete_request(struct world *world, struct node *node, enum controller_api api,
                             const struct controller_message *reply)
{
    struct controller_channel *channel = channel_of(world, node, api);
    packet_free(world, channel->request);
    channel->request = NULL;
    channel->in_flight = false;
    apis[api].complete(world, node, reply);
}

/* Ends the attempt in flight. The next goes to the controller that the broker knows now. */
static void fail_attempt(struct world *world, struct node *node, enum controller_api api)
{
    struct controller_channel *channel = channel_of(world, node, api);
    uint32_t known = broker_of(world, node->state.id)->role_leader;
    channel->send_ns = world->state.now_ns +
                       (known == channel->controller ? apis[api].connection->retry_min_ns : 0);
    channel->controller = known;
    channel->in_flight = channel->connected = false;
}

static void hang_up(struct world *world, struct node *node, enum controller_api api)
{
    const struct controller_channel *channel = channel_of(world, node, api);
    if (world->state.tcp && world->state.brokers->is_kafka)
        transport_hang_up(world, node->state.id, channel->controller, apis[api].kind,
                          world->state.now_ns >= channel->timeout_ns);
    fail_attempt(world, node, api);
}

static bool reaches_machine(const struct world *world, uint32_t from, uint32_t to)
{
    return from == to ||
           (linked_both_ways(&world->state, from, to) && world->nodes[to].unpowered == 0);
}

/* A new connection carries no heartbeat until ApiVersions is answered, so a link that is slower
 * than the timeout carries none at all. Beside the timeout of ISR changes, that round trip is
 * negligible. */
static bool must_negotiate(const struct controller_channel *channel, enum controller_api api)
{
    return api == API_BROKER_HEARTBEAT && !channel->connected;
}

/* The time that TCP needed to connect does not count towards the timeout of ApiVersions. */
static void discount_dial(struct world *world, const struct node *node, enum controller_api api)
{
    struct controller_channel *channel = channel_of(world, node, api);
    if (!world->state.tcp || !channel->in_flight || !must_negotiate(channel, api))
        return;
    uint64_t sent_ns = route_connected_ns(
        world, route_of(world, node->state.id, channel->controller), CHANNEL_OF_HEARTBEATS);
    channel->timeout_ns = max_u64(channel->timeout_ns, sent_ns + retry_timeout_ns(world, api));
}

static void begin_attempt(struct world *world, struct node *node, enum controller_api api)
{
    struct controller_channel *channel = channel_of(world, node, api);
    const struct channel_rule *connection = apis[api].connection;
    bool dial_hangs = !world->state.tcp && !channel->connected &&
                      !reaches_machine(world, node->state.id, channel->controller);
    channel->in_flight = true;
    channel->timeout_ns =
        world->state.now_ns + min_u64(dial_hangs ? connection->dial_ns : connection->timeout_ns,
                                      retry_timeout_ns(world, api));
    channel->request->label.kind =
        (uint8_t)(must_negotiate(channel, api) ? RAFT_MSG_BROKER_VERSIONS : apis[api].kind);
    channel->request->label.to = channel->controller;
    ((struct controller_message *)(void *)channel->request->body)->number = ++channel->number;
}

/* Without `tcp`, the channel does TCP's work: it retransmits, and notices a closed port. */
static void transmit(struct world *world, struct node *node, enum controller_api api)
{
    struct controller_channel *channel = channel_of(world, node, api);
    channel->send_ns = world->state.tcp ? NS_MAX : world->state.now_ns + CONTROLLER_RESEND_NS;
    if (!world->state.tcp && !net_listens(world, channel->controller) &&
        reaches_machine(world, node->state.id, channel->controller))
        fail_attempt(world, node, api);
    else
        controller_message_send(world, node, channel->request);
}

void channel_on_timer(struct world *world, struct node *node, enum controller_api api)
{
    struct controller_channel *channel = channel_of(world, node, api);
    uint64_t now_ns = world->state.now_ns;
    if (now_ns < channel->timer_ns)
        return;
    discount_dial(world, node, api);
    if (channel->in_flight && now_ns >= channel->timeout_ns)
        hang_up(world, node, api);
    if (channel->request && !channel->in_flight && now_ns >= channel->expires_ns)
        complete_request(world, node, api, NULL);
    if (!channel->request && now_ns >= channel->next_ns) {
        channel->next_ns = NS_MAX;
        channel->send_ns = now_ns;
        channel->expires_ns = add_ns(now_ns, retry_timeout_ns(world, api));
        channel->request = apis[api].build(world, node);
    }
    if (channel->request && channel->controller && now_ns >= channel->send_ns) {
        if (!channel->in_flight)
            begin_attempt(world, node, api);
        transmit(world, node, api);
    }
    channel->timer_ns = NS_MAX;
    arm_timer(world, node, api);
}

void channel_on_reply(struct world *world, struct node *node, const struct packet *packet)
{
    const struct controller_message *reply = (const void *)packet->body;
    enum controller_api api = reply->change_count ? API_ALTER_PARTITION : API_BROKER_HEARTBEAT;
    struct controller_channel *channel = channel_of(world, node, api);
    if (!channel->in_flight || reply->number != channel->number)
        return;
    if (packet->label.reject) {
        hang_up(world, node, api);
    } else if (packet->label.kind == RAFT_MSG_BROKER_VERSIONS_REPLY) {
        channel->connected = true;
        channel->in_flight = false;
        channel->send_ns = world->state.now_ns;
    } else {
        channel->connected = true;
        complete_request(world, node, api, reply);
    }
    arm_timer(world, node, api);
}

void channels_on_disconnect(struct world *world, struct node *node, uint32_t peer, uint64_t kinds)
{
    for (enum controller_api api = 0; api < CONTROLLER_APIS; api++) {
        struct controller_channel *channel = channel_of(world, node, api);
        if (!(kinds >> apis[api].kind & 1) || channel->controller != peer)
            continue;
        channel->connected = false;
        if (channel->in_flight) {
            fail_attempt(world, node, api);
            arm_timer(world, node, api);
        }
    }
}

void channels_on_new_leader(struct world *world, struct node *node)
{
    for (enum controller_api api = 0; api < CONTROLLER_APIS; api++) {
        struct controller_channel *channel = channel_of(world, node, api);
        if (!channel->controller || !world->state.brokers->is_kafka)
            channel->controller = broker_of(world, node->state.id)->role_leader;
        arm_timer(world, node, api);
    }
}

void channels_clear(struct world *world, uint32_t id)
{
    struct broker *broker = broker_of(world, id);
    for (enum controller_api api = 0; api < CONTROLLER_APIS; api++) {
        struct controller_channel *channel = &broker->channels[api];
        if (channel->request)
            packet_free(world, channel->request);
        *channel = (struct controller_channel){
            .number = channel->number, .next_ns = NS_MAX, .timer_ns = NS_MAX};
    }
    for (uint32_t other = 1; other <= world->state.brokers->broker_room; other++) {
        for (enum controller_api api = 0; api < CONTROLLER_APIS; api++)
            if (broker->peers[other].replies[api].packet)
                packet_free(world, broker->peers[other].replies[api].packet);
        broker->peers[other] = (struct controller_peer){0};
    }
    broker->deferred_count = 0;
    broker->last_decided = broker->last_applied = 0;
}
