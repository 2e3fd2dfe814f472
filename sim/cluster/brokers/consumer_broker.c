/* A broker answers a consumer: as the leader of its partitions (ReplicaManager, DelayedFetch), and
 * as the coordinator of its group (GroupMetadataManager). */
#include "sim/cluster/brokers/consumer.h"
#include "sim/cluster/world/node.h"

#define FETCH_WAIT_NS (500 * NS_PER_MS) /* fetch.max.wait.ms */
#define REBALANCE_DELAY_NS MS_TO_NS(DEFAULT_GROUP_REBALANCE_DELAY_MS)
#define WRITE_TIMEOUT_NS MS_TO_NS(DEFAULT_OFFSETS_COMMIT_MS)

static struct replica *replica_if_leader(const struct world *world, uint32_t broker,
                                         uint32_t partition)
{
    struct replica *replica = broker_replica(&world->state, broker, partition);
    return replica && replica->leads ? replica : NULL;
}

static void send_reply(struct world *world, struct consumer *consumer,
                       struct consumer_request *request, enum produce_answer answer)
{
    request->stage = STAGE_ANSWERED;
    request->answer = answer;
    request_transmit(world, consumer, request, answer);
}

/* Parks the request, which makes it wait at the broker for at most `wait_ns`. Returns true if that
 * wait is over. Later calls do not restart the wait. */
static bool park_and_check_timeout(struct world *world, const struct consumer *consumer,
                                   struct consumer_request *request, uint64_t wait_ns)
{
    if (request->stage != STAGE_PARKED) {
        request->stage = STAGE_PARKED;
        request->parked_until_ns = world->state.now_ns + wait_ns;
        queue_push(&world->queue, request->parked_until_ns,
                   make_request_event(consumer, request, ANSWER_DUE));
    }
    return world->state.now_ns >= request->parked_until_ns;
}

/* Makes the broker look at this request again now, if the request is parked or queued there. */
static void wake_request(struct world *world, const struct consumer *consumer,
                         const struct consumer_request *request, uint32_t broker)
{
    if (request->to == broker && (request->stage == STAGE_PARKED || request->stage == STAGE_QUEUED))
        queue_push(&world->queue, world->state.now_ns,
                   make_request_event(consumer, request, ANSWER_DUE));
}

/* Returns true if the consumer's fetch is waiting for records at this broker. Other requests on
 * that connection must then wait too, because a broker handles one request per connection at a
 * time. */
static bool has_parked_fetch(const struct consumer *consumer, uint32_t broker)
{
    const struct consumer_request *fetch = &consumer->sources[broker].fetch;
    return fetch->to && fetch->stage == STAGE_PARKED;
}

/* ---- the leader of partitions ---- */

/* Fills in the reply for one partition. Returns true if the reply has records or an error, so that
 * the fetch need not wait. */
static bool read_partition(const struct world *world, struct consumer_request *request,
                           struct assigned_partition *assigned)
{
    const struct replica *replica = replica_if_leader(world, request->to, assigned->partition);
    uint64_t from = assigned->position.offset, to = from;
    assigned->caught_up = false;
    assigned->reply.answer = ANSWER_ACKED;
    assigned->reply.record = 0;
    assigned->reply.position = assigned->position;
    if (!replica ||
        (world->state.brokers->rules->epochs && replica->epoch != assigned->known.epoch)) {
        assigned->reply.answer = ANSWER_NOT_LEADER;
        assigned->reply.hint = leader_reported_by(world, request->to, assigned->partition);
        return true;
    }
    if (request->api == API_VALIDATE) {
        to = min_u64(from, replica_epoch_end(replica, assigned->position.epoch));
    } else if (from > replica->end) {
        assigned->reply.answer = ANSWER_REFUSED;
        to = 0; /* auto.offset.reset=earliest */
    } else if (from < replica->high_watermark) {
        uint64_t count = replica->high_watermark - from;
        request->bytes = (uint32_t)min_u64(
            request->bytes + records_bytes(world, replica, from, &count), UINT32_MAX);
        to += count;
    }
    assigned->caught_up =
        request->api == API_FETCH && from <= replica->end && to >= replica->high_watermark;
    /* Find the last real record: Chronik, a Kafka-compatible server, fills gaps in its logs with
     * empty records. */
    for (uint64_t end = to; end > from && !assigned->reply.record; end--)
        assigned->reply.record = replica_record_at(replica, end - 1)->record;
    if (to != from)
        assigned->reply.position = (struct log_position){to, replica_epoch_before(replica, to)};
    return to != from;
}

/* Answers a fetch or offset validation, or parks a fetch that has nothing to return yet. Answering
 * a fetch wakes the requests that are queued behind it. */
static void serve_fetch_or_validation(struct world *world, struct consumer *consumer,
                                      struct consumer_request *request)
{
    const struct consumer_source *source = &consumer->sources[request->to];
    bool ready = request->api == API_VALIDATE;
    const struct assigned_list *list = &source->lists[request->api];
    for (size_t i = 0; i < list->count; i++)
        if (consumer->partitions[list->items[i]].request == request->number)
            ready |= read_partition(world, request, &consumer->partitions[list->items[i]]);
    if (!ready && !park_and_check_timeout(world, consumer, request, FETCH_WAIT_NS))
        return;
    send_reply(world, consumer, request, ANSWER_ACKED);
    if (request->api != API_FETCH)
        return;
    link_count_answer(world, &consumer->client, request->to);
    wake_request(world, consumer, &source->validate, request->to);
    wake_request(world, consumer, &consumer->member.find, request->to);
}

/* ---- the coordinator ---- */

static void drop_member_if_expired(struct coordinated_group *group, uint64_t now_ns)
{
    group->has_member &= now_ns < group->session_ends_ns;
}

/* Writes a group assignment or offset commit with acks=all. If the write is refused or times out,
 * the consumer is told to find its coordinator again (COORDINATOR_NOT_AVAILABLE). */
static void serve_group_write(struct world *world, struct consumer *consumer,
                              struct consumer_request *request, struct replica *offsets)
{
    struct coordinated_group *group = &consumer->group;
    if (request->stage != STAGE_PARKED)
        group->written = replica_write_empty(world, &world->nodes[request->to], offsets);
    if (group->written && offsets->high_watermark >= group->written)
        send_reply(world, consumer, request, ANSWER_ACKED);
    else if (!group->written || park_and_check_timeout(world, consumer, request, WRITE_TIMEOUT_NS))
        send_reply(world, consumer, request, ANSWER_NOT_LEADER);
}

/* Serves a JoinGroup, SyncGroup, heartbeat or offset commit at the group coordinator. If the
 * brokers use leader epochs, as Kafka's do, SyncGroup and offset commits are written to the offsets
 * partition, and wait for replication. Otherwise they are answered at once. */
static void serve_group_request(struct world *world, struct consumer *consumer,
                                struct consumer_request *request)
{
    struct coordinated_group *group = &consumer->group;
    struct replica *offsets =
        replica_if_leader(world, request->to, consumer->client.plan->coordinator_partition);
    if (!offsets) {
        send_reply(world, consumer, request, ANSWER_NOT_LEADER);
        return;
    }
    drop_member_if_expired(group, world->state.now_ns);
    group->session_ends_ns = world->state.now_ns + SESSION_NS;
    if (request->api == API_JOIN && !group->has_member) {
        if (!park_and_check_timeout(world, consumer, request, REBALANCE_DELAY_NS))
            return;
        group->has_member = true;
    }
    bool writes = request->api == API_SYNC || request->api == API_COMMIT;
    if (group->has_member && writes && world->state.brokers->rules->epochs)
        serve_group_write(world, consumer, request, offsets);
    else
        send_reply(world, consumer, request, group->has_member ? ANSWER_ACKED : ANSWER_REFUSED);
}

/* ---- events ---- */

/* Delivers the request to its broker, and returns true if the broker reads it now. A broker that is
 * down or starting resets the connection. The connection counts as ready only once the broker reads
 * the request, because a paused broker cannot finish Kafka's ApiVersions handshake. */
static bool receive_request(struct world *world, struct consumer *consumer,
                            const struct consumer_request *request, struct event *event)
{
    struct node *node = &world->nodes[request->to];
    if (!node->state.running || broker_is_starting(world, &consumer->client, request->to)) {
        struct record lost =
            make_request_trace_record(RECORD_LOST, consumer, request, ANSWER_REQUEST);
        lost.detail = LOSS_DOWN;
        world_emit(world, lost);
        request_transmit(world, consumer, request, ANSWER_NOTHING);
        return false;
    }
    if (request->api < API_JOIN)
        link_mark_connected(world, &consumer->client, request->to);
    else
        consumer->member.dial_ns = NS_MAX;
    if (node_defers(world, node, event))
        return false;
    if (request->api < API_JOIN)
        consumer->client.links[request->to].greeted = true;
    else
        consumer->member.connected = true;
    world_emit(world,
               make_request_trace_record(RECORD_DELIVERED, consumer, request, ANSWER_REQUEST));
    return true;
}

void consumer_serve(struct world *world, struct consumer *consumer,
                    struct consumer_request *request, struct event *event)
{
    bool arrives = event->input == ANSWER_REQUEST;
    if (request->stage == STAGE_ANSWERED || arrives != (request->stage == STAGE_SENT))
        return;
    if (arrives ? !receive_request(world, consumer, request, event)
                : node_defers(world, &world->nodes[request->to], event))
        return;
    world->state.events++;
    if (request->api >= API_JOIN) {
        serve_group_request(world, consumer, request);
    } else if (arrives && has_parked_fetch(consumer, request->to)) {
        request->stage = STAGE_QUEUED;
    } else if (request->api == API_FIND_COORDINATOR) {
        consumer->member.named =
            leader_reported_by(world, request->to, consumer->client.plan->coordinator_partition)
                .leader;
        send_reply(world, consumer, request, ANSWER_ACKED);
    } else {
        serve_fetch_or_validation(world, consumer, request);
    }
}

/* Makes fetches visit the partition again, beginning with the one in flight. */
static void mark_partition_changed(struct world *world, struct consumer *consumer, size_t index)
{
    struct assigned_partition *assigned = &consumer->partitions[index];
    struct consumer_source *source = &consumer->sources[assigned->known.leader];
    assigned->caught_up = false;
    if (!assigned->idle)
        return;
    assigned->idle = false;
    assigned->request = source->fetch.number;
    source->idle--;
    consumer_list_partition(world, consumer, index);
}

/* Wakes the requests that are parked on a changed partition. If the partition holds a group's
 * offsets, its leader is the group's coordinator. A change of leader then restarts the group's
 * session timeout. */
static void on_partition_change(void *state, const struct cluster_state *cluster,
                                const struct record *record)
{
    struct world *world = state;
    for (uint32_t number = 1; number <= cluster->scenario->client_count; number++) {
        struct consumer *consumer = consumer_of(world, number);
        if (!consumer->sources)
            continue;
        uint64_t index = record->index - consumer->client.topic->first;
        if (index < consumer->client.topic->count) {
            mark_partition_changed(world, consumer, index);
            wake_request(world, consumer, &consumer->sources[record->node].fetch, record->node);
        }
        if (record->index != consumer->client.plan->coordinator_partition)
            continue;
        wake_request(world, consumer, &consumer->member.request, record->node);
        if (record->kind == RECORD_PARTITION_LEFT)
            drop_member_if_expired(&consumer->group, cluster->now_ns);
        if (record->kind == RECORD_PARTITION_LED)
            consumer->group.session_ends_ns = cluster->now_ns + SESSION_NS;
    }
}

void consumers_watch(struct world *world)
{
    cluster_subscribe(&world->state,
                      KINDS(RECORD_HIGH_WATERMARK, RECORD_PARTITION_LED, RECORD_PARTITION_LEFT),
                      (struct subscription){.observe = on_partition_change, .state = world});
}

/* Resets the consumer's connections to a stopped broker. A reset is noticed only when a request
 * fails. So if the connection to the coordinator is idle, the consumer sends a heartbeat at
 * once. */
static void reset_connections(struct world *world, struct consumer *consumer, uint32_t broker)
{
    struct consumer_requests all = requests_to_broker(consumer, broker);
    link_send_reset(world, &consumer->client, broker);
    for (size_t i = 0; i < countof(all.items); i++) {
        if (all.items[i]->to != broker)
            continue;
        all.items[i]->stage = STAGE_SENT;
        all.items[i]->bytes = 0;
        request_transmit(world, consumer, all.items[i], ANSWER_NOTHING);
    }
    if (consumer->member.coordinator == broker && world->nodes[broker].unpowered == 0) {
        consumer->member.heartbeat_ns = world->state.now_ns + 1;
        consumer_due_or_schedule(world, consumer, consumer->member.heartbeat_ns);
    }
}

void consumers_reset_connections(struct world *world, uint32_t broker)
{
    uint32_t count = world->state.brokers->consumers ? world->state.scenario->client_count : 0;
    for (uint32_t number = 1; number <= count; number++)
        if (consumer_of(world, number)->sources)
            reset_connections(world, consumer_of(world, number), broker);
}
