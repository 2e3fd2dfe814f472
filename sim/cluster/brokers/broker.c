#include "sim/cluster/brokers/broker.h"

#include <string.h>

#include "sim/cluster/brokers/consumer.h"
#include "sim/cluster/brokers/controller_channel.h"
#include "sim/cluster/brokers/own_elector.h"
#include "sim/cluster/world/clock.h"
#include "sim/cluster/world/node.h"

/* ---- a run's memory ---- */

static void free_commands(struct brokers *brokers)
{
    for (size_t i = 0; i < brokers->command_count; i++) {
        deallocate(brokers->commands[i].changes);
        deallocate(brokers->commands[i].outcome);
    }
}

static void free_brokers(struct world *world)
{
    struct brokers *brokers = world->state.brokers;
    if (!brokers)
        return;
    for (uint32_t id = 1; id <= brokers->broker_room; id++) {
        struct broker *broker = &brokers->items[id];
        metadata_close(&broker->metadata);
        if (broker->elector)
            brokers->rules->close(broker->elector);
        fetch_free(brokers, id);
        channels_clear(world, id);
        deallocate(broker->held.items);
        deallocate(broker->busy);
        deallocate(broker->decided);
        data_disk_forget(world, id);
        deallocate(broker->disk.items);
        deallocate(broker->touched.items);
    }
    for (size_t i = 0; i < brokers->replica_room; i++)
        packed_close(&brokers->replicas[i].log);
    free_commands(brokers);
    elector_output_close(&brokers->output);
    if (brokers->own)
        own_elector_free(brokers->own);
    deallocate(brokers->parked.items);
    deallocate(brokers->items);
    packed_close(&brokers->records);
    deallocate(brokers->logged);
    deallocate(brokers->commands);
    arena_close(&brokers->arena);
    deallocate(brokers);
    world->state.brokers = NULL;
}

/* So that no broker ever looks at the partitions of all others. */
static void list_held(struct brokers *brokers)
{
    const struct metadata_layout *layout = brokers->layout;
    for (uint32_t id = 0; id <= brokers->broker_room; id++)
        brokers->items[id].positions = arena_alloc(&brokers->arena, layout->partition_count, 1);
    for (uint32_t partition = 0; partition < layout->partition_count; partition++)
        for (uint32_t position = 0; position < layout->stride; position++) {
            uint32_t id = metadata_replica(layout, partition, position);
            if (!id)
                break;
            struct replica *replica = replica_at(brokers, partition, position);
            replica->log = packed_in_arena(&brokers->arena, &replica_record_type);
            replica->partition = partition;
            replica->position = (uint8_t)position;
            replica_list_add(&brokers->items[id].held, replica);
            brokers->items[id].positions[partition] = (uint8_t)(position + 1);
        }
}

static struct brokers *new_brokers(const struct world *world)
{
    const struct scenario *scenario = world->state.scenario;
    struct brokers *brokers = allocate(1, sizeof *brokers);
    size_t ids = world->state.node_count + 1;
    size_t replicas = (size_t)scenario->layout.partition_count * scenario->layout.stride;
    *brokers = (struct brokers){
        .scenario = scenario->digest,
        .layout = &scenario->layout,
        .rules = scenario->elector,
        .options = scenario->elector_options,
        .is_kafka = scenario->elector == &elector_kraft && scenario->elector_options.heartbeat_ns,
        .heartbeat_timeout_ns = broker_heartbeat_timeout_ns(scenario),
        .items = allocate(ids, sizeof *brokers->items),
        .broker_room = world->state.node_count,
        .replica_room = replicas,
        .records = {.min_unpacked = records_to_keep_unpacked(&scenario->layout)},
    };
    brokers->replicas = arena_alloc(&brokers->arena, replicas, sizeof *brokers->replicas);
    brokers->stopped =
        arena_alloc(&brokers->arena, scenario->layout.partition_count, sizeof *brokers->stopped);
    brokers->clients =
        arena_alloc(&brokers->arena, scenario->client_count, sizeof(struct network_client *));
    for (uint32_t id = 1; id <= brokers->broker_room; id++) {
        struct broker *broker = &brokers->items[id];
        broker->channels = arena_alloc(&brokers->arena, CONTROLLER_APIS, sizeof *broker->channels);
        broker->fetchers = arena_alloc(&brokers->arena, ids, sizeof *broker->fetchers);
        broker->sessions = arena_alloc(&brokers->arena, ids, sizeof *broker->sessions);
        broker->peers = arena_alloc(&brokers->arena, ids, sizeof *broker->peers);
    }
    if (scenario_has_own_elector(scenario))
        brokers->own = own_elector_new(world->state.node_count);
    for (uint32_t i = 0; i < scenario->layout.topic_count; i++)
        brokers->flushes |= scenario->layout.topics[i].flushes;
    list_held(brokers);
    return brokers;
}

/* The next run of the same plan finds its memory as large as the last one left it. */
static void reset(struct world *world)
{
    struct brokers *brokers = world->state.brokers;
    for (size_t i = 0; i < brokers->replica_room; i++)
        replica_reset(&brokers->replicas[i]);
    free_commands(brokers);
    memset(brokers->stopped, 0, brokers->layout->partition_count * sizeof *brokers->stopped);
    packed_clear(&brokers->records);
    brokers->command_count = brokers->logged_count = 0;
    brokers->parked.first = brokers->parked.end = 0;
    brokers->parked.planned = false;
    brokers->applied = 0;
    if (brokers->own)
        own_elector_forget_run(brokers->own);
    for (uint32_t id = 1; id <= brokers->broker_room; id++) {
        brokers->items[id].silenced = 0;
        brokers->items[id].lifecycle = (struct lifecycle){0};
        brokers->items[id].clean = false;
        data_disk_forget(world, id);
        brokers->items[id].disk.writes = 0;
        fetch_clear_state(brokers, id);
        fetch_reset_sequence_numbers(brokers, id);
    }
}

static void brokers_open(struct world *world)
{
    const struct scenario *scenario = world->state.scenario;
    struct brokers *brokers = world->state.brokers;
    if (brokers && (brokers->layout != &scenario->layout || brokers->scenario != scenario->digest ||
                    brokers->broker_room != world->state.node_count))
        free_brokers(world);
    if (scenario->layout.partition_count == 0)
        return;
    if (!world->state.brokers)
        world->state.brokers = new_brokers(world);
    else
        reset(world);
    producers_open(world);
    consumers_open(world);
}

/* ---- its life ---- */

static uint64_t log_end(const void *cluster, uint32_t broker, uint32_t partition)
{
    return broker_replica(cluster, broker, partition)->end;
}

static void broker_start(struct world *world, struct node *node)
{
    struct brokers *brokers = world->state.brokers;
    struct broker *broker = broker_of(world, node->state.id);
    metadata_open(&broker->metadata, brokers->layout);
    struct elector_config config = {
        .rules = brokers->rules,
        .options = brokers->options,
        .id = node->state.id,
        .metadata = &broker->metadata,
        .seed = rng_key(world->seed, RNG_ELECTOR, node->state.id, node->state.incarnation),
        .has_unknown_uptime = brokers->is_kafka,
        .log_end = log_end,
        .host = &world->state,
    };
    broker->elector = brokers->rules->open(broker->elector, &config);
    broker->role_leads = broker->sweeping = broker->knows_any = false;
    broker->role_leader = RAFT_NONE;
    broker->role_term = 0;
    broker->busy_count = broker->decided_count = 0;
    broker->sources_changed = broker->stops = broker->closes = broker->stop_timed_out = false;
    /* A supervisor's restart cures nothing until the broker has registered. */
    bool is_supervised = world->state.scenario->restarts_exited;
    broker->lifecycle =
        (struct lifecycle){.gave_up_ns = is_supervised ? broker->lifecycle.gave_up_ns : 0};
    channels_clear(world, node->state.id);
    broker->dropped_index = broker->proposes_ns = 0;
    broker->deadline_own_ns = UINT64_MAX;
    broker_tell(world, node, (struct elector_input){.kind = ELECTOR_START});
    if (!is_broker(world, node))
        return;
    lifecycle_start(world, node);
    if (!brokers->rules->epochs)
        return;
    fetch_resend_lost(world, node);
    in_sync_start(world, node);
}

/* What it knew of Raft's metadata is gone with the process; its logs are not. Those that it closed
 * are on disk. */
static void broker_stop(struct world *world, struct node *node)
{
    struct brokers *brokers = world->state.brokers;
    struct broker *broker = broker_of(world, node->state.id);
    broker->timer++;
    broker->sweep++;
    broker->decided_count = 0;
    bool closed = broker->closes;
    /* An earlier unclean shutdown counts until the controller has registered the broker again. */
    const struct metadata_broker *self = &broker->metadata.brokers[node->state.id];
    broker->clean = closed && (broker->clean || self->incarnation == node->state.incarnation);
    for (size_t i = 0; i < broker->held.count; i++) {
        struct replica *replica = broker->held.items[i];
        if (replica->leads)
            replica_resign(world, node, broker->held.items[i]->partition);
        if (replica->leadership)
            replica->leadership->listed = false;
        replica->source = RAFT_NONE;
        if (closed)
            replica->cache.synced = replica->cache.aged = replica->end;
    }
    fetch_clear_state(brokers, node->state.id);
    data_disk_forget(world, node->state.id);
    producers_reset(world, node->state.id);
    consumers_reset_connections(world, node->state.id);
}

static void broker_wipe(struct world *world, uint32_t id)
{
    struct broker *broker = broker_of(world, id);
    broker->clean = false;
    for (size_t i = 0; i < broker->held.count; i++)
        replica_reset(broker->held.items[i]);
}

/* ---- events ---- */

static void elector_due(struct world *world, struct node *node, uint64_t number)
{
    struct broker *broker = broker_of(world, node->state.id);
    if (number != broker->timer)
        return;
    if (clock_own(world, node) < broker->deadline_own_ns) {
        broker_timer(world, node, BROKER_ELECTOR, clock_when(world, node, broker->deadline_own_ns),
                     number);
        return;
    }
    broker->deadline_own_ns = UINT64_MAX;
    broker_tell(world, node, (struct elector_input){.kind = ELECTOR_TIMEOUT});
}

/* A timeout fences one broker, and sets the next deadline. */
static void run_overdue_timers(struct world *world, struct node *node, uint64_t number)
{
    const struct broker *broker = broker_of(world, node->state.id);
    elector_due(world, node, number);
    while (broker->deadline_own_ns <= clock_own(world, node))
        elector_due(world, node, broker->timer);
}

/* In the order in which they were decided: each builds on those before it. A node that was slow may
 * come to its later events first. */
static void propose_next(struct world *world, struct node *node)
{
    struct broker *broker = broker_of(world, node->state.id);
    if (broker->decided_count == 0 || world->state.now_ns < broker->proposes_ns)
        return; /* the timer was for a command that has been dropped */
    uint64_t id = broker->decided[broker->decided_first++];
    broker->decided_count--;
    /* Shifting the queue for every command would take quadratic time. */
    if (broker->decided_first >= broker->decided_count) {
        memmove(broker->decided, broker->decided + broker->decided_first,
                broker->decided_count * sizeof id);
        broker->decided_first = 0;
    }
    broker_propose(world, node, id);
}

static void happen(struct world *world, struct node *node, const struct event *event)
{
    switch ((enum broker_timer)event->input) {
    case BROKER_ELECTOR:
        elector_due(world, node, event->number);
        break;
    case BROKER_OVERDUE:
        run_overdue_timers(world, node, event->number);
        break;
    case BROKER_BEAT:
        lifecycle_on_beat(world, node, event->number);
        break;
    case BROKER_SWEEP:
        if (event->number == broker_of(world, node->state.id)->sweep)
            replicate_sweep(world, node);
        break;
    case BROKER_PROPOSE:
        propose_next(world, node);
        break;
    case BROKER_FETCH:
        if (event->number == node->state.incarnation)
            fetch_resend_lost(world, node);
        break;
    case BROKER_PARKED:
        fetch_answer_if_expired(world, node, (uint32_t)event->number);
        break;
    case BROKER_WRITTEN:
        data_disk_written(world, node, event->number);
        break;
    case BROKER_LAG:
        if (event->number == node->state.incarnation)
            in_sync_check_lag(world, node);
        break;
    case BROKER_CHANNEL:
        channel_on_timer(world, node, (enum controller_api)event->number);
        break;
    case BROKER_REGISTRATION:
        if (event->number == node->state.incarnation)
            lifecycle_exit_if_unregistered(world, node);
        break;
    }
}

static void broker_event(struct world *world, struct event *event)
{
    if (event->kind == EVENT_PRODUCE) {
        producer_event(world, event);
        return;
    }
    if (event->kind == EVENT_CONSUME) {
        consumer_handle_event(world, event);
        return;
    }
    if (event->kind == EVENT_METADATA) {
        handle_metadata_event(world, event);
        return;
    }
    if (event->kind == EVENT_CLIENT) {
        producer_tick(world, (uint32_t)event->number);
        return;
    }
    if (!event->node)
        fetch_take_parked(world, event);
    struct node *node = &world->nodes[event->node];
    if (!node->state.running || node_defers(world, node, event))
        return;
    world->state.events++;
    happen(world, node, event);
}

/* A controller hears of a broker, or of what the leader of a partition wants changed. */
static void hear(struct world *world, struct node *node, const struct packet *packet)
{
    if (world->state.brokers->rules->liveness == ELECTOR_BY_STREAM)
        broker_tell(world, node,
                    (struct elector_input){.kind = ELECTOR_STREAM,
                                           .broker = packet->label.from,
                                           .partition = ELECTOR_ALL});
    else
        controller_serve(world, node, packet);
}

void broker_receive(struct world *world, struct node *node, const struct packet *packet)
{
    static void (*const receivers[RAFT_MSG_KINDS])(struct world *, struct node *,
                                                   const struct packet *) = {
        [RAFT_MSG_BROKER_HEARTBEAT] = hear,
        [RAFT_MSG_ALTER_PARTITION] = hear,
        [RAFT_MSG_ALTER_PARTITION_REPLY] = channel_on_reply,
        [RAFT_MSG_BROKER_HEARTBEAT_REPLY] = channel_on_reply,
        [RAFT_MSG_BROKER_VERSIONS] = controller_serve_versions,
        [RAFT_MSG_BROKER_VERSIONS_REPLY] = channel_on_reply,
        [RAFT_MSG_FETCH] = fetch_serve,
        [RAFT_MSG_FETCH_REPLY] = fetch_answered,
        [RAFT_MSG_REPLICATE] = replicate_receive,
        [RAFT_MSG_REPLICATE_REPLY] = replicate_receive};
    world->state.events++;
    receivers[packet->label.kind](world, node, packet);
}

static void broker_disconnected(struct world *world, struct node *node, uint32_t peer,
                                uint64_t kinds)
{
    if (kinds & RAFT_MSG_BIT(FETCH))
        fetch_on_disconnect(world, node, peer);
    else
        channels_on_disconnect(world, node, peer, kinds);
}

/* ---- what is so, and what actions do ---- */

void broker_silence(struct world *world, uint32_t id)
{
    broker_of(world, id)->silenced++;
}

void broker_unsilence(struct world *world, uint32_t id)
{
    must(broker_of(world, id)->silenced > 0);
    broker_of(world, id)->silenced--;
}

void partition_stop(struct world *world, uint32_t partition)
{
    world->state.brokers->stopped[partition]++;
}

void partition_resume(struct world *world, uint32_t partition)
{
    must(world->state.brokers->stopped[partition] > 0);
    world->state.brokers->stopped[partition]--;
}

void partition_ask(struct world *world, struct elector_input input)
{
    uint32_t leader = cluster_leader(&world->state);
    if (leader)
        broker_tell(world, &world->nodes[leader], input);
}

const struct broker_hooks broker_hooks = {
    .open = brokers_open,
    .close = free_brokers,
    .start = broker_start,
    .stop = broker_stop,
    .resume = controller_order_inbox,
    .wipe = broker_wipe,
    .apply = broker_apply,
    .role = broker_role,
    .dropped = broker_dropped,
    .leaves = lifecycle_shut_down,
    .stays = lifecycle_cancel_shutdown,
    .disconnected = broker_disconnected,
    .disk_changed = broker_disk_changed,
    .lose_cache = broker_lose_cache,
    .receive = broker_receive,
    .event = broker_event,
    .obstacle = broker_obstacle,
    .partition_leader = partition_leader,
    .partition_followers = partition_followers,
};
