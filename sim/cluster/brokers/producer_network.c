/* A producer's connections to brokers, and its requests for metadata: NetworkClient and Metadata of
 * Kafka's clients. */
#include "sim/cluster/brokers/producer.h"

#include "sim/cluster/world/node.h"

#define RECONNECT_BACKOFF_NS (50 * NS_PER_MS) /* reconnect.backoff.ms */
#define BACKOFF_MAX_NS NS_PER_S
#define DIAL_TIMEOUT_NS (10 * NS_PER_S)    /* socket.connection.setup.timeout.ms */
#define METADATA_AGE_NS (300 * NS_PER_S)   /* metadata.max.age.ms */
#define RETRANSMIT_NS (200 * NS_PER_MS)    /* Linux: TCP_RTO_MIN */
#define RETRANSMIT_MAX_NS (120 * NS_PER_S) /* and TCP_RTO_MAX */

static uint64_t doubled(uint64_t ns, uint32_t times, uint64_t most_ns)
{
    for (; times > 0 && ns < most_ns; times--)
        ns *= 2;
    return min_u64(ns, most_ns);
}

static uint64_t next_draw(struct producer *producer)
{
    return chance_draw(~producer->key, producer->draws++);
}

uint64_t producer_backoff_ns(struct producer *producer, uint64_t first_ns, uint32_t failures)
{
    uint64_t ns = doubled(first_ns, failures > 0 ? failures - 1 : 0, BACKOFF_MAX_NS);
    return min_u64(chance_between(next_draw(producer), ns - ns / 5, ns + ns / 5), BACKOFF_MAX_NS);
}

void producer_arm(struct world *world, uint64_t *timer_ns, uint64_t at_ns, struct event event)
{
    if (at_ns >= *timer_ns)
        return;
    *timer_ns = max_u64(at_ns, world->state.now_ns);
    queue_push(&world->queue, *timer_ns, event);
}

/* ---- connections ---- */

void link_carry(struct world *world, struct client_message *message, uint64_t bits, uint32_t losses)
{
    struct broker_link *link = &producer_of(world, message->client)->links[message->fails.node];
    message->last_ns = &link->arrives_ns[message->label.from != RAFT_NONE];
    if (net_client(world, message, bits) || world->state.tcp)
        return;
    struct event lost = message->fails;
    lost.input = ANSWER_LOST;
    queue_push(&world->queue,
               world->state.now_ns + doubled(RETRANSMIT_NS, losses, RETRANSMIT_MAX_NS), lost);
}

uint64_t link_deadline_ns(const struct producer *producer, uint32_t broker, uint64_t sent_ns)
{
    uint64_t timeout_ns = producer->plan->timeout_ns;
    return sent_ns +
           (producer->links[broker].connected ? timeout_ns : min_u64(timeout_ns, DIAL_TIMEOUT_NS));
}

void link_accept(struct producer *producer, uint32_t broker)
{
    producer->links[broker].connected = true;
    producer->links[broker].failures = 0;
}

void link_close(struct world *world, struct producer *producer, uint32_t broker)
{
    struct broker_link *link = &producer->links[broker];
    struct refresh *refresh = &producer->refresh;
    uint64_t now_ns = world->state.now_ns;
    link->closed_ns = now_ns;
    link->retry_ns = now_ns + producer_backoff_ns(producer, RECONNECT_BACKOFF_NS, ++link->failures);
    link->arrives_ns[0] = link->arrives_ns[1] = 0;
    if (refresh->to == broker) {
        refresh->to = RAFT_NONE;
        refresh->repeats = 0;
        refresh->retry_ns =
            now_ns + producer_backoff_ns(producer, RETRY_BACKOFF_NS, ++refresh->failures);
    }
    backlogs_disconnect(world, producer, broker);
    link->connected = false;
    refresh_want(world, producer);
}

/* ---- metadata: at the broker ---- */

struct leader_news leader_told(const struct world *world, uint32_t broker, uint32_t partition)
{
    const struct elector_rules *rules = world->state.brokers->rules;
    const struct metadata_partition *known = partition_known(world, broker, partition);
    return (struct leader_news){.leader = !known->leader && rules->local_fallback ? broker
                                                                                  : known->leader,
                                .epoch = rules->epochs ? known->leader_epoch : 0};
}

/* An event about the producer's latest request. */
static struct event refresh_event_of(const struct producer *producer, enum produce_answer what)
{
    return (struct event){.kind = EVENT_METADATA,
                          .input = (uint8_t)what,
                          .node = producer->refresh.to,
                          .number = producer->number | (uint64_t)producer->refresh.number << 32};
}

static struct record message_record(enum record_kind kind, const struct producer *producer,
                                    enum produce_answer what)
{
    bool request = what == ANSWER_REQUEST, at_broker = request == (kind == RECORD_DELIVERED);
    return (struct record){.kind = (uint8_t)kind,
                           .message = request ? RAFT_MSG_METADATA : RAFT_MSG_METADATA_REPLY,
                           .node = at_broker ? producer->refresh.to : RAFT_NONE,
                           .peer = at_broker ? RAFT_NONE : producer->refresh.to,
                           .index = producer->number,
                           .value = producer->refresh.number};
}

/* Sends the request (ANSWER_REQUEST), its answer, or the reset of a broker that is down. */
static void carry(struct world *world, struct producer *producer, enum produce_answer what)
{
    uint32_t broker = producer->refresh.to;
    struct client_message message = {
        .client = producer->number,
        .label = what == ANSWER_REQUEST
                     ? (struct raft_message){.kind = RAFT_MSG_METADATA, .to = broker}
                     : (struct raft_message){.kind = RAFT_MSG_METADATA_REPLY, .from = broker},
        .arrives = refresh_event_of(producer, what),
        .fails = refresh_event_of(producer, ANSWER_NOTHING)};
    if (what != ANSWER_NOTHING) {
        world_emit(world, message_record(RECORD_SENT, producer, what));
        message.lost = message_record(RECORD_LOST, producer, what);
    }
    link_carry(world, &message, next_draw(producer), producer->refresh.losses);
}

/* A broker opens its port for clients when it has read the metadata log. */
static bool is_starting(const struct world *world, const struct producer *producer, uint32_t broker)
{
    return !partition_known(world, broker, producer->topic->first)->assigned &&
           !world->state.brokers->rules->local_fallback;
}

/* Equal metadata gives equal answers, unless a broker that knows no leader names itself. */
static void list_leaders(const struct world *world, struct producer *producer, uint32_t broker)
{
    uint64_t digest = broker_of(world, broker)->metadata.digest;
    if (digest == producer->refresh.listed && !world->state.brokers->rules->local_fallback)
        return;
    producer->refresh.listed = digest;
    producer->refresh.unread = true;
    for (uint32_t i = 0; i < producer->topic->count; i++)
        producer->backlogs[i].listed = leader_told(world, broker, producer->topic->first + i);
}

/* Any broker answers from the metadata that it has applied, however old that is. */
static void serve(struct world *world, struct producer *producer, struct event *event)
{
    struct node *node = &world->nodes[event->node];
    if (!node->state.running || is_starting(world, producer, event->node)) {
        struct record lost = message_record(RECORD_LOST, producer, ANSWER_REQUEST);
        lost.detail = LOSS_DOWN;
        world_emit(world, lost);
        carry(world, producer, ANSWER_NOTHING);
        return;
    }
    link_accept(producer, event->node);
    if (node_defers(world, node, event))
        return;
    world_emit(world, message_record(RECORD_DELIVERED, producer, ANSWER_REQUEST));
    world->state.events++;
    list_leaders(world, producer, event->node);
    carry(world, producer, ANSWER_ACKED);
}

void refresh_reset(struct world *world, struct producer *producer, uint32_t broker)
{
    if (producer->refresh.to == broker)
        carry(world, producer, ANSWER_NOTHING);
}

/* ---- metadata: at the client ---- */

/* Lower is better: the connection with the fewest requests in flight, else the broker that was
 * dialed longest ago (leastLoadedNode). UINT64_MAX: it can take no request now. */
static uint64_t load_of(const struct broker_link *link, uint64_t now_ns)
{
    if (link->connected)
        return link->requests < REQUESTS_MAX ? link->requests : UINT64_MAX;
    return link->retry_ns <= now_ns ? REQUESTS_MAX + link->closed_ns : UINT64_MAX;
}

/* Equals take turns, and clients begin with different brokers. 0: none can be asked now. */
static uint32_t least_loaded(const struct world *world, const struct producer *producer)
{
    const struct raft_set *brokers = &world->state.scenario->brokers;
    uint32_t count = world->state.node_count, best = RAFT_NONE;
    uint64_t least = UINT64_MAX;
    for (uint32_t i = 0; i < count; i++) {
        uint32_t id = (producer->number - 1 + producer->refresh.number + i) % count + 1;
        uint64_t load = load_of(&producer->links[id], world->state.now_ns);
        if (raft_set_has(brokers, id) && load < least) {
            least = load;
            best = id;
        }
    }
    return best;
}

static uint64_t refresh_due_ns(const struct producer *producer)
{
    const struct refresh *refresh = &producer->refresh;
    if (refresh->to)
        return link_deadline_ns(producer, refresh->to, refresh->sent_ns);
    return refresh->wanted ? refresh->retry_ns : NS_MAX;
}

static void refresh_arm(struct world *world, struct producer *producer)
{
    producer_arm(world, &producer->refresh.timer_ns, refresh_due_ns(producer),
                 refresh_event_of(producer, ANSWER_DUE));
}

void refresh_want(struct world *world, struct producer *producer)
{
    producer->refresh.wanted = true;
    refresh_arm(world, producer);
}

static void ask(struct world *world, struct producer *producer)
{
    struct refresh *refresh = &producer->refresh;
    refresh->to = least_loaded(world, producer);
    if (!refresh->to) {
        refresh->retry_ns = world->state.now_ns + RECONNECT_BACKOFF_NS;
        return;
    }
    refresh->number++;
    refresh->losses = 0;
    refresh->sent_ns = world->state.now_ns;
    carry(world, producer, ANSWER_REQUEST);
}

static void on_due(struct world *world, struct producer *producer)
{
    struct refresh *refresh = &producer->refresh;
    if (refresh->timer_ns != world->state.now_ns)
        return;
    refresh->timer_ns = NS_MAX;
    bool due = refresh_due_ns(producer) <= world->state.now_ns;
    if (due && refresh->to)
        link_close(world, producer, refresh->to);
    else if (due)
        ask(world, producer);
    refresh_arm(world, producer);
}

/* Answers without news come ever more seldom. So while a dead broker is still the leader, the
 * producer soon asks only once a second, and learns of the next leader half a second late. */
static void on_answer(struct world *world, struct producer *producer)
{
    struct refresh *refresh = &producer->refresh;
    world_emit(world, message_record(RECORD_DELIVERED, producer, ANSWER_ACKED));
    refresh->wanted = false;
    refresh->failures = 0;
    refresh->repeats = backlogs_take_listed(world, producer) ? 0 : refresh->repeats + 1;
    refresh->to = RAFT_NONE;
    refresh->retry_ns =
        world->state.now_ns + producer_backoff_ns(producer, RETRY_BACKOFF_NS, refresh->repeats);
    refresh->stale_ns = world->state.now_ns + METADATA_AGE_NS;
    refresh_arm(world, producer);
}

void refresh_event(struct world *world, struct event *event)
{
    struct producer *producer = producer_of(world, (uint32_t)event->number);
    struct refresh *refresh = &producer->refresh;
    if (event->input == ANSWER_DUE) {
        on_due(world, producer);
        return;
    }
    if (!refresh->to || refresh->number != event->number >> 32)
        return;
    if (event->input == ANSWER_REQUEST) {
        serve(world, producer, event);
    } else if (event->input == ANSWER_ACKED) {
        on_answer(world, producer);
    } else if (event->input == ANSWER_LOST) {
        refresh->losses++;
        carry(world, producer, ANSWER_REQUEST);
    } else {
        link_close(world, producer, refresh->to);
    }
}
