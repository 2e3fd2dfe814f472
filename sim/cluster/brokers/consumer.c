/* A consumer's poll loop: it validates its position with each new leader, and then fetches
 * (ClassicKafkaConsumer, OffsetFetcher and AbstractFetch of Kafka's clients). */
#include "sim/cluster/brokers/consumer.h"

#define JOIN_TIMEOUT_NS (305 * NS_PER_S) /* max.poll.interval.ms and JOIN_GROUP_TIMEOUT_LAPSE */
/* Wait before repeating a refused fetch. Kafka does not wait, but without network latency the
 * simulation would then loop for ever at one instant. */
#define REFETCH_NS (10 * NS_PER_MS)

/* ---- positions ---- */

/* Marks whether the consumer's offset in the partition is validated, and updates the count of
 * unvalidated partitions. */
static void set_position_valid(struct consumer *consumer, struct assigned_partition *assigned,
                               bool valid)
{
    consumer->invalid = consumer->invalid + assigned->valid - valid;
    assigned->valid = valid;
}

/* Updates the partition's known leader, and returns true if it changed. An update without a leader
 * is ignored. A new leader's log may end earlier, so the position needs validation
 * (SubscriptionState.maybeValidatePosition). */
static bool update_leader(const struct world *world, struct consumer *consumer,
                          struct assigned_partition *assigned, struct leader_and_epoch news)
{
    if (!news.leader || news.epoch < assigned->known.epoch ||
        (news.epoch == assigned->known.epoch && news.leader == assigned->known.leader))
        return false;
    assigned->known = news;
    raft_set_add(&consumer->client.brokers, news.leader);
    assigned->request = 0;
    assigned->caught_up = assigned->idle = false;
    if (world->state.brokers->rules->epochs && assigned->position.offset > 0)
        set_position_valid(consumer, assigned, false);
    return true;
}

static void group_partitions_by_leader(struct world *world, struct consumer *consumer)
{
    for (uint32_t broker = 0; broker <= world->state.node_count; broker++) {
        struct consumer_source *source = &consumer->sources[broker];
        source->lists[API_FETCH].count = source->lists[API_VALIDATE].count = source->idle = 0;
    }
    for (uint32_t i = 0; i < consumer->client.topic->count; i++)
        consumer_list_partition(world, consumer, i);
}

/* ---- the poll loop ---- */

/* Sends a request of kind `api` to a leader, unless such a request is in flight or backing off.
 * API_FETCH covers the partitions whose offset is validated; API_VALIDATE covers the others. */
static void send_leader_request(struct world *world, struct consumer *consumer, uint32_t broker,
                                enum consumer_api api)
{
    struct consumer_source *source = &consumer->sources[broker];
    struct consumer_request *request = api == API_FETCH ? &source->fetch : &source->validate;
    uint64_t ready_ns = max_u64(request->retry_ns, consumer->client.links[broker].retry_ns);
    if (request->to || !consumer_due_or_schedule(world, consumer, ready_ns))
        return;
    const struct assigned_list *list = &source->lists[api];
    if (list->count > 0 || (api == API_FETCH && source->idle > 0))
        request_send(world, consumer, request, api, broker);
    for (size_t i = 0; i < list->count; i++)
        consumer->partitions[list->items[i]].request = request->number;
}

static uint64_t request_deadline_ns(const struct world *world, const struct consumer *consumer,
                                    const struct consumer_request *request)
{
    const struct group_member *member = &consumer->member;
    uint64_t timeout_ns = consumer->client.plan->timeout_ns;
    if (request->api < API_JOIN)
        return link_deadline_ns(world, &consumer->client, request->to, request->sent_ns);
    if (request->api == API_JOIN && member->connected)
        return request->sent_ns + JOIN_TIMEOUT_NS;
    return min_u64(request->sent_ns + min_u64(timeout_ns, member->dial_ns),
                   member_has_joined(member) ? member->session_ends_ns : NS_MAX);
}

/* Closes the connection that carries this request, and fails the request. Group requests use a
 * separate connection, whose loss makes the consumer forget its coordinator. */
static void close_connection(struct world *world, struct consumer *consumer,
                             struct consumer_request *request)
{
    if (request->api < API_JOIN) {
        link_close(world, &consumer->client, request->to);
        return;
    }
    request_end(consumer, request);
    member_on_reply(world, consumer, ANSWER_NOTHING);
}

static void poll_soon(struct world *world, struct consumer *consumer)
{
    consumer_due_or_schedule(world, consumer, world->state.now_ns + 1);
}

/* Closes the request's connection if the request has timed out. If it is still in flight, schedules
 * a poll for its deadline. */
static void disconnect_if_timed_out(struct world *world, struct consumer *consumer,
                                    struct consumer_request *request)
{
    if (!request->to ||
        !consumer_due_or_schedule(world, consumer, request_deadline_ns(world, consumer, request)))
        return;
    close_connection(world, consumer, request);
    poll_soon(world, consumer);
}

/* Runs one iteration of the consumer's poll(). After a leader change, the consumer must validate
 * its offset with the new leader. It puts that off while its group coordinator is unknown, as in
 * Kafka's updateAssignmentMetadataIfNeeded. Such a partition stalls, while the other partitions are
 * still fetched. */
static void poll_once(struct world *world, struct consumer *consumer)
{
    struct group_member *member = &consumer->member;
    if (consumer->sources[RAFT_NONE].lists[API_VALIDATE].count > 0 ||
        consumer_due_or_schedule(world, consumer, consumer->client.refresh.stale_ns))
        request_metadata_refresh(world, &consumer->client);
    member_poll(world, consumer);
    disconnect_if_timed_out(world, consumer, &member->find);
    disconnect_if_timed_out(world, consumer, &member->request);
    for (uint32_t broker = 1; broker <= world->state.node_count; broker++) {
        if (consumer->invalid > 0 && !consumer->blocked)
            send_leader_request(world, consumer, broker, API_VALIDATE);
        if (member_has_joined(member))
            send_leader_request(world, consumer, broker, API_FETCH);
        disconnect_if_timed_out(world, consumer, &consumer->sources[broker].validate);
        disconnect_if_timed_out(world, consumer, &consumer->sources[broker].fetch);
    }
}

/* ---- answers ---- */

/* Handles a NOT_LEADER reply by requesting fresh metadata. If the reply names a newer leader,
 * adopts it. Only a fetch reply can do so (KIP-951). Otherwise backs off. */
static void on_not_leader(struct world *world, struct consumer *consumer,
                          struct consumer_request *request, struct assigned_partition *assigned)
{
    bool fetch = request->api == API_FETCH;
    request_metadata_refresh(world, &consumer->client);
    if (fetch && assigned->reply.hint.epoch > assigned->known.epoch &&
        update_leader(world, consumer, assigned, assigned->reply.hint))
        return;
    request->retry_ns = world->state.now_ns + (fetch ? REFETCH_NS : RETRY_BACKOFF_NS);
}

/* Moves the partition's position to the end of its reply. Returns true if records arrived. */
static bool advance_position(struct world *world, struct consumer *consumer,
                             struct assigned_partition *assigned)
{
    assigned->position = assigned->reply.position;
    assigned->idle = assigned->caught_up;
    set_position_valid(consumer, assigned, assigned->reply.answer == ANSWER_ACKED);
    if (!assigned->reply.record)
        return false;
    world_emit(world, (struct record){.kind = RECORD_CONSUMED,
                                      .node = assigned->known.leader,
                                      .index = consumer->client.number,
                                      .value = assigned->reply.record});
    assigned->reply.record = 0;
    return true;
}

/* Applies the replies in partition order. If records arrived, the next fetch is sent before any
 * other request, as in Kafka's poll(). */
static void apply_partition_replies(struct world *world, struct consumer *consumer,
                                    struct consumer_request *request, uint32_t broker)
{
    struct assigned_list *list = &consumer->sources[broker].lists[request->api];
    size_t count = list->count;
    bool received = false;
    for (size_t i = 1; i < count; i++)
        if (list->items[i - 1] > list->items[i])
            stable_sort(list->items, count, sizeof *list->items, compare_numbers);
    list->count = 0; /* the loop refills the list in place */
    for (size_t i = 0; i < count; i++) {
        struct assigned_partition *each = &consumer->partitions[list->items[i]];
        if (each->request == request->number && each->reply.answer == ANSWER_NOT_LEADER)
            on_not_leader(world, consumer, request, each);
        else if (each->request == request->number)
            received |= advance_position(world, consumer, each);
        consumer_list_partition(world, consumer, list->items[i]);
    }
    if (received)
        send_leader_request(world, consumer, broker, API_FETCH);
}

/* Traces the reply's delivery, ends the request, and passes the reply to the handler for its
 * API. */
static void dispatch_broker_reply(struct world *world, struct consumer *consumer,
                                  struct consumer_request *request)
{
    uint32_t broker = request->to;
    world_emit(world,
               make_request_trace_record(RECORD_DELIVERED, consumer, request, request->answer));
    request_end(consumer, request);
    if (request->api >= API_JOIN)
        member_on_reply(world, consumer, request->answer);
    else if (request->api == API_FIND_COORDINATOR)
        member_on_coordinator_found(world, consumer);
    else if (member_has_joined(&consumer->member))
        apply_partition_replies(world, consumer, request, broker);
}

/* Handles an event of one request: serves it at the broker, retransmits a lost message, or lets the
 * consumer handle a reset or reply and poll again. */
static void on_request_event(struct world *world, struct consumer *consumer,
                             struct consumer_request *request, struct event *event)
{
    if (event->input == ANSWER_REQUEST || event->input == ANSWER_DUE) {
        consumer_serve(world, consumer, request, event);
    } else if (event->input == ANSWER_LOST) {
        request->losses++;
        request_transmit(world, consumer, request,
                         request->stage == STAGE_ANSWERED ? request->answer : ANSWER_REQUEST);
    } else if (event->input == ANSWER_NOTHING) {
        close_connection(world, consumer, request);
        poll_once(world, consumer);
    } else {
        dispatch_broker_reply(world, consumer, request);
        if (consumer->client.refresh.to)
            send_waiting_metadata_request(world, &consumer->client);
        poll_once(world, consumer);
    }
}

void consumer_handle_event(struct world *world, struct event *event)
{
    struct consumer *consumer = consumer_of(world, (uint32_t)event->number);
    uint64_t until_ns = world->state.scenario->clients[consumer->client.number - 1].until_ns;
    if (until_ns && world->state.now_ns >= until_ns)
        return;
    if (event->node) {
        struct consumer_requests all = requests_to_broker(consumer, event->node);
        for (size_t i = 0; i < countof(all.items); i++)
            if (all.items[i]->to && all.items[i]->number == event->number >> 32)
                on_request_event(world, consumer, all.items[i], event);
    } else if (consumer->timer_ns == world->state.now_ns) {
        consumer->timer_ns = NS_MAX;
        poll_once(world, consumer);
    }
}

/* ---- hooks of the network client ---- */

/* Ends consumer `number`'s requests on its closed connection to the broker, and schedules a poll.
 * Requests other than fetches back off. Group requests have their own connection, and continue. */
static void on_disconnected(struct world *world, uint32_t number, uint32_t broker)
{
    struct consumer *consumer = consumer_of(world, number);
    struct consumer_requests all = requests_to_broker(consumer, broker);
    for (size_t i = 0; i < countof(all.items); i++) {
        struct consumer_request *request = all.items[i];
        if (request->to != broker || request->api >= API_JOIN)
            continue;
        request_end(consumer, request);
        if (request->api != API_FETCH)
            request->retry_ns = world->state.now_ns + RETRY_BACKOFF_NS;
    }
    poll_soon(world, consumer);
}

/* Applies a metadata reply to the consumer's partitions. Returns true if a known leader changed. */
static bool apply_new_metadata(struct world *world, uint32_t number)
{
    struct consumer *consumer = consumer_of(world, number);
    bool news = false, unprocessed = consumer->client.refresh.unprocessed;
    consumer->client.refresh.unprocessed = false;
    for (uint32_t i = 0; unprocessed && i < consumer->client.topic->count; i++)
        news |=
            update_leader(world, consumer, &consumer->partitions[i], consumer->client.listed[i]);
    if (news)
        group_partitions_by_leader(world, consumer);
    poll_soon(world, consumer);
    return news;
}

/* ---- setup for a run ---- */

/* Resets consumer `number` for a new run, and schedules its first poll. */
static void consumer_open(struct world *world, uint32_t number)
{
    static const struct client_hooks hooks = {on_disconnected, apply_new_metadata, NULL};
    struct consumer *consumer = consumer_of(world, number);
    struct arena *arena = &world->state.brokers->arena;
    size_t sources = (size_t)world->state.node_count + 1;
    network_client_open(world, &consumer->client, number, &hooks);
    const struct metadata_topic *topic = consumer->client.topic;
    if (!consumer->sources) {
        consumer->sources = arena_alloc(arena, sources, sizeof *consumer->sources);
        consumer->partitions = arena_alloc(arena, topic->count, sizeof *consumer->partitions);
    }
    *consumer = (struct consumer){.client = consumer->client,
                                  .partitions = consumer->partitions,
                                  .sources = consumer->sources,
                                  .invalid = topic->count,
                                  .timer_ns = NS_MAX,
                                  .member = {.next_step = API_JOIN}};
    for (size_t i = 0; i < sources; i++)
        consumer->sources[i].fetch = consumer->sources[i].validate = (struct consumer_request){0};
    for (uint32_t i = 0; i < topic->count; i++)
        consumer->partitions[i] = (struct assigned_partition){.partition = topic->first + i};
    group_partitions_by_leader(world, consumer);
    /* Poll 1 ns after the client's start time, so that faults that begin at that time come
     * first. */
    consumer_due_or_schedule(world, consumer, consumer->client.plan->from_ns + 1);
}

/* Prepares the simulated consumers for a new run. Does nothing in a run on real processes. */
void consumers_open(struct world *world)
{
    const struct scenario *scenario = world->state.scenario;
    struct brokers *brokers = world->state.brokers;
    if (scenario->consumer_count == 0 || world->processes)
        return;
    if (!brokers->consumers)
        brokers->consumers =
            arena_alloc(&brokers->arena, scenario->client_count, sizeof *brokers->consumers);
    for (uint32_t number = 1; number <= scenario->client_count; number++)
        if (scenario->clients[number - 1].kind == CLIENT_CONSUMES)
            consumer_open(world, number);
    consumers_watch(world);
}
