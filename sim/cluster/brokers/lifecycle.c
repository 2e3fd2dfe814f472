/* A broker's registration, heartbeats and controlled shutdown.
 *
 * Kafka's brokers follow BrokerLifecycleManager: each heartbeat waits for the reply to the one
 * before, and the first ones stand for the registration. Other brokers send heartbeats at a fixed
 * rate, get no replies, and learn their state from the metadata log. */
#include "sim/cluster/brokers/controller_channel.h"
#include "sim/cluster/world/net.h"

#define SHUTDOWN_TIMEOUT_NS (300 * NS_PER_S) /* KafkaBroker.shutdown */
#define SHUTDOWN_RETRY_NS (50 * NS_PER_MS)   /* after the first reply that says "not yet" */
#define FIRST_BACKOFF_NS (100 * NS_PER_MS)

/* Returns a random part of the heartbeat interval, so that brokers' heartbeats do not coincide. */
static uint64_t random_phase_ns(const struct world *world, const struct node *node)
{
    uint64_t key = rng_key(world->seed, RNG_BEAT, node->state.id, 0);
    return chance_between(chance_draw(key, node->state.incarnation), 1,
                          world->state.brokers->options.heartbeat_ns);
}

/* ---- Kafka's heartbeats ---- */

static void schedule_heartbeat(struct world *world, struct node *node, uint64_t wait_ns)
{
    channel_request_at(world, node, API_BROKER_HEARTBEAT, world->state.now_ns + wait_ns);
}

struct packet *heartbeat_build(struct world *world, struct node *node)
{
    const struct broker *broker = broker_of(world, node->state.id);
    if (broker->silenced || broker->closes) {
        schedule_heartbeat(world, node, world->state.brokers->options.heartbeat_ns);
        return NULL;
    }
    struct packet *request = controller_request_new(world, node, API_BROKER_HEARTBEAT, 0);
    if (!broker->lifecycle.is_registered) /* a registration must not unfence the broker */
        ((struct controller_message *)(void *)request->body)->applied = 0;
    return request;
}

static uint64_t wait_after_failure_ns(const struct world *world, struct lifecycle *lifecycle)
{
    const struct elector_options *options = &world->state.brokers->options;
    if (!broker_heartbeats_back_off(world->state.scenario))
        return options->heartbeat_ns;
    lifecycle->backoff_ns =
        min_u64(max_u64(2 * lifecycle->backoff_ns, FIRST_BACKOFF_NS), options->timeout_ns);
    return lifecycle->backoff_ns;
}

void heartbeat_complete(struct world *world, struct node *node,
                        const struct controller_message *reply)
{
    struct broker *broker = broker_of(world, node->state.id);
    struct lifecycle *lifecycle = &broker->lifecycle;
    if (!reply || !reply->registered) {
        channel_cancel_next_request(world, node, API_BROKER_HEARTBEAT);
        schedule_heartbeat(world, node, wait_after_failure_ns(world, lifecycle));
        return;
    }
    uint64_t wait_ns = world->state.brokers->options.heartbeat_ns;
    if (!lifecycle->is_registered)
        wait_ns = 0;
    else if (reply->stops && !lifecycle->has_shutdown_reply)
        wait_ns = SHUTDOWN_RETRY_NS;
    else if (reply->unfenced && !lifecycle->was_unfenced)
        wait_ns = random_phase_ns(world, node);
    lifecycle->backoff_ns = lifecycle->gave_up_ns = 0;
    lifecycle->is_registered = true;
    lifecycle->was_unfenced |= reply->unfenced;
    lifecycle->has_shutdown_reply = reply->stops;
    broker->closes |= broker->stops && reply->may_exit;
    schedule_heartbeat(world, node, wait_ns);
}

void lifecycle_exit_if_unregistered(struct world *world, struct node *node)
{
    struct lifecycle *lifecycle = &broker_of(world, node->state.id)->lifecycle;
    if (lifecycle->is_registered)
        return;
    if (!lifecycle->gave_up_ns)
        lifecycle->gave_up_ns = world->state.now_ns;
    node_panic(world, node->state.id, CRASH_UNREGISTERED);
}

/* ---- other brokers' heartbeats ---- */

void lifecycle_on_beat(struct world *world, struct node *node, uint64_t number)
{
    const struct brokers *brokers = world->state.brokers;
    const struct broker *broker = broker_of(world, node->state.id);
    if (number != 0 && number != node->state.incarnation)
        return;
    if (number != 0)
        broker_timer(world, node, BROKER_BEAT, world->state.now_ns + brokers->options.heartbeat_ns,
                     number);
    if (broker->silenced)
        return;
    struct packet *packet = controller_request_new(world, node, API_BROKER_HEARTBEAT, 0);
    for (uint32_t id = 1; id <= world->state.node_count; id++) {
        packet->label.to = id;
        if (brokers->rules->liveness == ELECTOR_BY_STREAM ? id != node->state.id
                                                          : id == broker->role_leader)
            controller_message_send(world, node, packet);
    }
    packet_free(world, packet);
}

/* ---- starting and stopping ---- */

void lifecycle_beat_now(struct world *world, struct node *node)
{
    if (!is_broker(world, node))
        return;
    if (world->state.brokers->is_kafka)
        schedule_heartbeat(world, node, 0);
    else
        broker_timer(world, node, BROKER_BEAT, world->state.now_ns, 0);
}

void lifecycle_start(struct world *world, struct node *node)
{
    const struct brokers *brokers = world->state.brokers;
    if (brokers->is_kafka) {
        schedule_heartbeat(world, node, 0);
        broker_timer(world, node, BROKER_REGISTRATION,
                     world->state.now_ns + broker_registration_ns(&world->state.brokers->options),
                     node->state.incarnation);
    } else if (brokers->options.heartbeat_ns > 0 &&
               brokers->rules->liveness != ELECTOR_BY_PRODUCE) {
        broker_timer(world, node, BROKER_BEAT, world->state.now_ns + random_phase_ns(world, node),
                     node->state.incarnation);
    }
}

/* Only the controller's reply or the timeout ends the wait. The node's Raft then has its own time
 * to resign. */
static void await_controlled_shutdown(struct world *world, struct node *node)
{
    struct broker *broker = broker_of(world, node->state.id);
    struct lifecycle *lifecycle = &broker->lifecycle;
    if (!broker->stops) {
        broker->closes = !lifecycle->was_unfenced && !broker_takes_part(world, node);
        lifecycle->stop_ns = world->state.now_ns;
        lifecycle->resigns_within_ns = node->stops_by_ns - world->state.now_ns;
        lifecycle_beat_now(world, node);
    }
    if (!broker->closes && world->state.now_ns >= lifecycle->stop_ns + SHUTDOWN_TIMEOUT_NS)
        broker->closes = broker->stop_timed_out = true;
    if (!broker->closes)
        node->stops_by_ns = world->state.now_ns + lifecycle->resigns_within_ns;
}

bool lifecycle_shut_down(struct world *world, struct node *node)
{
    struct broker *broker = broker_of(world, node->state.id);
    if (world->state.brokers->is_kafka)
        await_controlled_shutdown(world, node);
    else if (world->state.brokers->rules->liveness != ELECTOR_BY_HEARTBEAT ||
             !broker_takes_part(world, node))
        broker->closes = true;
    else if (world->state.now_ns >= node->stops_by_ns)
        broker->closes = broker->stop_timed_out = true;
    else
        lifecycle_beat_now(world, node);
    broker->stops |= !broker->closes;
    return !broker->closes;
}

void lifecycle_cancel_shutdown(struct world *world, struct node *node)
{
    struct broker *broker = broker_of(world, node->state.id);
    broker->stops = broker->closes = broker->stop_timed_out = false;
    for (size_t i = 0; world->state.brokers->rules->epochs && i < broker->held.count; i++)
        fetch_update_source(world, node, broker->held.items[i], false);
    fetch_update_fetchers(world, node);
}
