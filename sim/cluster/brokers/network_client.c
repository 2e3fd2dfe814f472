#include "sim/cluster/brokers/network_client.h"

#include "sim/cluster/retransmission.h"
#include "sim/cluster/world/node.h"

#define BACKOFF_MAX_NS NS_PER_S
#define REBOOTSTRAP_NS (300 * NS_PER_S)  /* metadata.recovery.rebootstrap.trigger.ms */
#define METADATA_AGE_NS (300 * NS_PER_S) /* metadata.max.age.ms */
#define IDLE_MAX_NS (540 * NS_PER_S)     /* connections.max.idle.ms */

void network_client_open(struct world *world, struct network_client *client, uint32_t number,
                         const struct client_hooks *hooks)
{
    struct brokers *brokers = world->state.brokers;
    const struct client_plan *plan = &world->state.scenario->clients[number - 1];
    const struct metadata_topic *topic = &brokers->layout->topics[plan->topic];
    size_t links = (size_t)world->state.node_count + 1;
    if (!client->links) {
        client->links = arena_alloc(&brokers->arena, links, sizeof *client->links);
        client->listed = arena_alloc(&brokers->arena, topic->count, sizeof *client->listed);
    }
    *client = (struct network_client){.hooks = hooks,
                                      .plan = plan,
                                      .topic = topic,
                                      .number = number,
                                      .key = rng_key(world->seed, RNG_PRODUCE, number, 0),
                                      .links = client->links,
                                      .listed = client->listed,
                                      .brokers = world->state.scenario->brokers,
                                      .refresh = {.timer_ns = NS_MAX, .bootstraps = true}};
    must(client->links != NULL);
    for (size_t i = 0; i < links; i++)
        client->links[i] = (struct broker_link){0};
    brokers->clients[number - 1] = client;
}

static uint64_t exponential_backoff_ns(uint64_t ns, uint32_t times, uint64_t most_ns)
{
    for (; times > 0 && ns < most_ns; times--)
        ns *= 2;
    return min_u64(ns, most_ns);
}

/* Returns the client's next random number. */
uint64_t client_draw(struct network_client *client)
{
    return chance_draw(~client->key, client->draws++);
}

static uint64_t jittered_backoff_ns(struct network_client *client, uint64_t first_ns,
                                    uint32_t times, uint64_t most_ns)
{
    uint64_t ns = exponential_backoff_ns(first_ns, times, most_ns);
    return min_u64(chance_between(client_draw(client), ns - ns / 5, ns + ns / 5), most_ns);
}

uint64_t client_backoff_ns(struct network_client *client, uint64_t first_ns, uint32_t failures)
{
    return jittered_backoff_ns(client, first_ns, failures > 0 ? failures - 1 : 0, BACKOFF_MAX_NS);
}

uint64_t client_dial_timeout_ns(struct network_client *client, uint32_t failed_dials)
{
    return jittered_backoff_ns(client, MS_TO_NS(DEFAULT_CONNECTION_SETUP_MS), failed_dials,
                               MS_TO_NS(DEFAULT_CONNECTION_SETUP_MAX_MS));
}

void client_arm_timer(struct world *world, uint64_t *timer_ns, uint64_t at_ns, struct event event)
{
    if (at_ns >= *timer_ns)
        return;
    *timer_ns = max_u64(at_ns, world->state.now_ns);
    queue_push(&world->queue, *timer_ns, event);
}

/* ---- connections ---- */

void link_send(struct world *world, struct client_message *message, uint64_t bits, uint32_t losses)
{
    struct broker_link *link =
        &network_client_of(world, message->client)->links[message->fails.node];
    message->last_ns = &link->arrives_ns[message->label.from != RAFT_NONE];
    message->dial_ends_ns = link->connected ? 0 : link->dial_ends_ns;
    if (net_client(world, message, bits) || world->state.tcp)
        return;
    struct event lost = message->fails;
    lost.input = ANSWER_LOST;
    queue_push(&world->queue,
               world->state.now_ns + exponential_backoff_ns(RTO_MIN_NS, losses, RTO_MAX_NS), lost);
}

static bool is_link_idle(const struct network_client *client, uint32_t broker)
{
    const struct broker_link *link = &client->links[broker];
    return link->connected && link->requests == 0 && client->refresh.to != broker;
}

void link_dial(const struct world *world, struct network_client *client, uint32_t broker)
{
    struct broker_link *link = &client->links[broker];
    uint64_t now_ns = world->state.now_ns;
    if (!link->connected && link->dial_ends_ns <= now_ns && link->requests == 0 &&
        client->refresh.to != broker)
        link->dial_ends_ns = now_ns + client_dial_timeout_ns(client, link->failed_dials);
}

uint64_t link_deadline_ns(const struct world *world, const struct network_client *client,
                          uint32_t broker, uint64_t sent_ns)
{
    const struct broker_link *link = &client->links[broker];
    uint64_t timeout_ns = client->plan->timeout_ns;
    return link->connected ? max_u64(sent_ns, link->connected_ns) + timeout_ns
                           : min_u64(link->dial_ends_ns, world->state.now_ns + timeout_ns);
}

void link_mark_connected(const struct world *world, struct network_client *client, uint32_t broker)
{
    struct broker_link *link = &client->links[broker];
    if (link->connected)
        return;
    link->connected = true;
    link->connected_ns = world->state.now_ns;
    link->failures = link->failed_dials = 0;
}

void link_close(struct world *world, struct network_client *client, uint32_t broker)
{
    struct broker_link *link = &client->links[broker];
    struct refresh *refresh = &client->refresh;
    uint64_t now_ns = world->state.now_ns;
    link->closed_ns = now_ns;
    link->dial_ends_ns = 0;
    link->failed_dials += !link->connected;
    link->retry_ns = now_ns + client_backoff_ns(client, RECONNECT_BACKOFF_NS, ++link->failures);
    link->arrives_ns[0] = link->arrives_ns[1] = 0;
    if (refresh->to == broker) {
        if (refresh->bootstraps)
            link->bootstrap_until_ns = 0;
        refresh->to = RAFT_NONE;
        refresh->repeats = 0;
        refresh->retry_ns =
            now_ns + client_backoff_ns(client, RETRY_BACKOFF_NS, ++refresh->failures);
    }
    client->hooks->disconnected(world, client->number, broker);
    link->connected = link->greeted = false;
    link->sent = link->answered = 0;
    request_metadata_refresh(world, client);
}

/* ---- metadata: at the broker ---- */

struct leader_and_epoch leader_reported_by(const struct world *world, uint32_t broker,
                                           uint32_t partition)
{
    const struct elector_rules *rules = world->state.brokers->rules;
    const struct metadata_partition *known = partition_known(world, broker, partition);
    return (struct leader_and_epoch){
        .leader = !known->leader && rules->local_fallback ? broker : known->leader,
        .epoch = rules->epochs ? known->leader_epoch : 0};
}

/* Returns an event for the client's latest metadata request. */
static struct event metadata_request_event(const struct network_client *client,
                                           enum produce_answer what)
{
    return (struct event){.kind = EVENT_METADATA,
                          .input = (uint8_t)what,
                          .node = client->refresh.to,
                          .number = client->number | (uint64_t)client->refresh.number << 32};
}

static struct record metadata_trace_record(enum record_kind kind,
                                           const struct network_client *client,
                                           enum produce_answer what)
{
    bool request = what == ANSWER_REQUEST, at_broker = request == (kind == RECORD_DELIVERED);
    return (struct record){.kind = (uint8_t)kind,
                           .message = request ? RAFT_MSG_METADATA : RAFT_MSG_METADATA_REPLY,
                           .node = at_broker ? client->refresh.to : RAFT_NONE,
                           .peer = at_broker ? RAFT_NONE : client->refresh.to,
                           .index = client->number,
                           .value = client->refresh.number};
}

/* Sends the message that `what` selects: the metadata request (ANSWER_REQUEST), the broker's answer
 * (ANSWER_ACKED), or a connection reset in place of an answer (ANSWER_NOTHING). */
static void send_metadata_message(struct world *world, struct network_client *client,
                                  enum produce_answer what)
{
    uint32_t broker = client->refresh.to;
    struct client_message message = {
        .client = client->number,
        .label = what == ANSWER_REQUEST
                     ? (struct raft_message){.kind = RAFT_MSG_METADATA, .to = broker}
                     : (struct raft_message){.kind = RAFT_MSG_METADATA_REPLY, .from = broker},
        .arrives = metadata_request_event(client, what),
        .fails = metadata_request_event(client, ANSWER_NOTHING)};
    if (what != ANSWER_NOTHING) {
        world_emit(world, metadata_trace_record(RECORD_SENT, client, what));
        message.lost = metadata_trace_record(RECORD_LOST, client, what);
    }
    link_send(world, &message, client_draw(client), client->refresh.losses);
}

bool broker_is_starting(const struct world *world, const struct network_client *client,
                        uint32_t broker)
{
    if (world->state.brokers->rules->liveness == ELECTOR_BY_HEARTBEAT &&
        !broker_of(world, broker)->lifecycle.was_unfenced &&
        !broker_takes_part(world, &world->nodes[broker]))
        return true;
    /* The port also stays closed until the broker knows the assignment of the first partition in
     * the client's topic. Under the rule `local_fallback`, a broker serves clients even without
     * metadata. */
    return !partition_known(world, broker, client->topic->first)->assigned &&
           !world->state.brokers->rules->local_fallback;
}

/* Returns the brokers that a metadata answer lists. Kafka omits the fenced ones. */
static struct raft_set brokers_reported_by(const struct world *world, uint32_t broker)
{
    const struct metadata_broker *known = broker_of(world, broker)->metadata.brokers;
    struct raft_set brokers = world->state.scenario->brokers;
    if (world->state.brokers->rules->liveness != ELECTOR_BY_HEARTBEAT)
        return brokers;
    for (uint32_t id = 1; id <= world->state.node_count; id++)
        if (known[id].epoch == 0 || known[id].fenced)
            raft_set_remove(&brokers, id);
    return brokers;
}

/* Copies the leaders that the broker knows into client->listed. Skips the copy if the metadata is
 * the same as last time. Under the rule `local_fallback` it always copies: a broker that knows no
 * leader then names itself, so two brokers with the same metadata can give different answers. */
static void copy_leaders_to_client(const struct world *world, struct network_client *client,
                                   uint32_t broker)
{
    uint64_t digest = broker_of(world, broker)->metadata.digest;
    if (digest == client->refresh.listed && !world->state.brokers->rules->local_fallback)
        return;
    client->refresh.listed = digest;
    client->refresh.unprocessed = true;
    client->refresh.brokers = brokers_reported_by(world, broker);
    for (uint32_t i = 0; i < client->topic->count; i++)
        client->listed[i] = leader_reported_by(world, broker, client->topic->first + i);
}

/* Answers a metadata request from the metadata that the broker has applied, even if it is stale. A
 * broker that is down or starting resets the connection, and a busy one answers later. */
static void serve_metadata(struct world *world, struct network_client *client, struct event *event)
{
    struct node *node = &world->nodes[event->node];
    if (!node->state.running || broker_is_starting(world, client, event->node)) {
        struct record lost = metadata_trace_record(RECORD_LOST, client, ANSWER_REQUEST);
        lost.detail = LOSS_DOWN;
        world_emit(world, lost);
        send_metadata_message(world, client, ANSWER_NOTHING);
        return;
    }
    link_mark_connected(world, client, event->node);
    client->refresh.queued = client->links[event->node].answered < client->refresh.turn;
    if (client->refresh.queued || node_defers(world, node, event))
        return;
    client->links[event->node].greeted = true;
    world_emit(world, metadata_trace_record(RECORD_DELIVERED, client, ANSWER_REQUEST));
    world->state.events++;
    copy_leaders_to_client(world, client, event->node);
    send_metadata_message(world, client, ANSWER_ACKED);
}

void link_count_answer(struct world *world, struct network_client *client, uint32_t broker)
{
    struct refresh *refresh = &client->refresh;
    if (++client->links[broker].answered == refresh->turn && refresh->to == broker &&
        refresh->queued)
        queue_push(&world->queue, world->state.now_ns,
                   metadata_request_event(client, ANSWER_REQUEST));
}

void link_send_reset(struct world *world, struct network_client *client, uint32_t broker)
{
    if (client->refresh.to == broker)
        send_metadata_message(world, client, ANSWER_NOTHING);
    if (world->nodes[broker].unpowered)
        return;
    client->links[broker].bootstrap_until_ns = 0;
    if (!is_link_idle(client, broker))
        return;
    struct client_message closed = {.client = client->number,
                                    .label = {.kind = RAFT_MSG_METADATA_REPLY, .from = broker},
                                    .arrives = metadata_request_event(client, ANSWER_CLOSED)};
    closed.arrives.node = broker;
    net_client(world, &closed, client_draw(client));
}

/* ---- metadata: at the client ---- */

/* Ranks a link like Kafka's leastLoadedNode; lower is better. Connections with the fewest requests
 * in flight come first, then those being opened, then the broker that was disconnected longest ago.
 * Returns UINT64_MAX if the link cannot take a request now.
 *
 * So a client that redials two silent leaders in turn, and has no other connection, asks no live
 * broker until both dials time out together. That can take minutes, also in kafka-clients 3.9.1. */
static uint64_t link_load_rank(const struct broker_link *link, uint64_t now_ns)
{
    if (link->connected && link->requests >= REQUESTS_MAX)
        return UINT64_MAX;
    if (link->connected)
        return link->greeted ? link->requests : REQUESTS_MAX;
    if (link->dial_ends_ns > now_ns)
        return REQUESTS_MAX;
    return link->retry_ns <= now_ns ? REQUESTS_MAX + 1 + link->closed_ns : UINT64_MAX;
}

/* Ranks a bootstrap server likewise: an open connection first, then the one asked longest ago.
 * The client does not know that it is the same broker, so it may ask a hung leader again. */
static uint64_t bootstrap_rank(const struct broker_link *link, uint64_t now_ns)
{
    return now_ns < link->bootstrap_until_ns ? 0 : 1 + link->bootstrap_ns;
}

uint32_t least_loaded_broker(const struct world *world, struct network_client *client)
{
    uint32_t best = RAFT_NONE, ties = 0;
    uint64_t least = UINT64_MAX;
    for (uint32_t id = 0; (id = raft_set_next(&client->brokers, id));) {
        const struct broker_link *link = &client->links[id];
        uint64_t load = client->refresh.bootstraps ? bootstrap_rank(link, world->state.now_ns)
                                                   : link_load_rank(link, world->state.now_ns);
        if (load > least || load == UINT64_MAX)
            continue;
        ties = load < least ? 1 : ties + 1;
        least = load;
        if (ties == 1 || client_draw(client) % ties == 0)
            best = id;
    }
    return best;
}

/* Returns to the bootstrap servers if all known brokers are backing off, or if none has answered
 * for REBOOTSTRAP_NS (metadata.recovery.strategy, KIP-1102). */
static void maybe_rebootstrap(const struct world *world, struct network_client *client)
{
    struct refresh *refresh = &client->refresh;
    uint64_t now_ns = world->state.now_ns;
    if (!refresh->rebootstrap_ns)
        refresh->rebootstrap_ns = now_ns + REBOOTSTRAP_NS;
    for (uint32_t id = 0; (id = raft_set_next(&client->brokers, id));)
        if (client->links[id].retry_ns <= now_ns && now_ns < refresh->rebootstrap_ns)
            return;
    if (!kafka_clients_rebootstrap(world->state.scenario))
        return;
    client->brokers = world->state.scenario->brokers;
    refresh->bootstraps = true;
}

/* Returns when the metadata request in flight times out, or else when the next one may be sent.
 * Returns NS_MAX if no refresh is wanted. */
static uint64_t refresh_due_ns(const struct world *world, const struct network_client *client)
{
    const struct refresh *refresh = &client->refresh;
    if (refresh->to)
        return link_deadline_ns(world, client, refresh->to, refresh->sent_ns);
    return refresh->wanted ? refresh->retry_ns : NS_MAX;
}

static void arm_refresh_timer(struct world *world, struct network_client *client)
{
    client_arm_timer(world, &client->refresh.timer_ns, refresh_due_ns(world, client),
                     metadata_request_event(client, ANSWER_DUE));
}

void request_metadata_refresh(struct world *world, struct network_client *client)
{
    client->refresh.wanted = true;
    arm_refresh_timer(world, client);
}

/* Sends a metadata request to the least loaded broker. If none can be asked, sets a retry time
 * instead. */
static void send_metadata_request(struct world *world, struct network_client *client)
{
    struct refresh *refresh = &client->refresh;
    maybe_rebootstrap(world, client);
    uint32_t broker = least_loaded_broker(world, client);
    if (broker)
        link_dial(world, client, broker);
    refresh->to = broker;
    refresh->crowded_out = !refresh->to;
    if (!refresh->to) {
        refresh->retry_ns = world->state.now_ns + RECONNECT_BACKOFF_NS;
        return;
    }
    if (refresh->bootstraps)
        client->links[broker].bootstrap_ns = world->state.now_ns + 1;
    refresh->number++;
    refresh->turn = client->links[refresh->to].sent;
    refresh->queued = false;
    refresh->losses = 0;
    refresh->sent_ns = world->state.now_ns;
    send_metadata_message(world, client, ANSWER_REQUEST);
}

void send_waiting_metadata_request(struct world *world, struct network_client *client)
{
    /* If the least loaded connection is ready, use it even for a request that was assigned to a
     * connection that is still opening, as Kafka's DefaultMetadataUpdater does. */
    const struct refresh *refresh = &client->refresh;
    bool waits = refresh->to ? !client->links[refresh->to].greeted
                             : refresh->crowded_out || refresh->retry_ns <= world->state.now_ns;
    if (!waits || !client->links[least_loaded_broker(world, client)].greeted)
        return;
    send_metadata_request(world, client);
    arm_refresh_timer(world, client);
}

/* Closes the connection of a metadata request that has timed out, or sends one that is due. Then
 * rearms the timer. Ignores outdated timer events. */
static void on_refresh_timer(struct world *world, struct network_client *client)
{
    struct refresh *refresh = &client->refresh;
    if (refresh->timer_ns != world->state.now_ns)
        return;
    refresh->timer_ns = NS_MAX;
    bool due = refresh_due_ns(world, client) <= world->state.now_ns;
    if (due && refresh->to)
        link_close(world, client, refresh->to);
    else if (due)
        send_metadata_request(world, client);
    arm_refresh_timer(world, client);
    if (due && client->hooks->wake)
        client->hooks->wake(world, client->number);
}

/* Applies a metadata reply, and sets the back-off for the next request. The back-off grows with
 * each reply that changes no leader. So while a dead broker is still listed as leader, the client
 * soon asks only once per second, and learns of the new leader half a second late on average. */
static void on_metadata_reply(struct world *world, struct network_client *client)
{
    struct refresh *refresh = &client->refresh;
    world_emit(world, metadata_trace_record(RECORD_DELIVERED, client, ANSWER_ACKED));
    if (refresh->bootstraps)
        client->links[refresh->to].bootstrap_until_ns = world->state.now_ns + IDLE_MAX_NS;
    refresh->wanted = refresh->bootstraps = false;
    refresh->failures = 0;
    refresh->rebootstrap_ns = 0;
    if (raft_set_next(&refresh->brokers, 0))
        client->brokers = refresh->brokers;
    refresh->repeats = client->hooks->on_metadata(world, client->number) ? 0 : refresh->repeats + 1;
    refresh->to = RAFT_NONE;
    refresh->retry_ns =
        world->state.now_ns + client_backoff_ns(client, RETRY_BACKOFF_NS, refresh->repeats);
    refresh->stale_ns = world->state.now_ns + METADATA_AGE_NS;
    arm_refresh_timer(world, client);
}

void handle_metadata_event(struct world *world, struct event *event)
{
    struct network_client *client = network_client_of(world, (uint32_t)event->number);
    struct refresh *refresh = &client->refresh;
    if (event->input == ANSWER_DUE) {
        on_refresh_timer(world, client);
        return;
    }
    if (event->input == ANSWER_CLOSED) {
        /* A request that was sent in the meantime gets its own reset. */
        if (is_link_idle(client, event->node))
            link_close(world, client, event->node);
        return;
    }
    if (!refresh->to || refresh->number != event->number >> 32)
        return;
    if (event->input == ANSWER_REQUEST) {
        serve_metadata(world, client, event);
    } else if (event->input == ANSWER_ACKED) {
        on_metadata_reply(world, client);
    } else if (event->input == ANSWER_LOST) {
        refresh->losses++;
        send_metadata_message(world, client, ANSWER_REQUEST);
    } else {
        link_close(world, client, refresh->to);
    }
}
