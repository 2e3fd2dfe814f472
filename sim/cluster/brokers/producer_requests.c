/* Produce requests on the network and at the broker. A Kafka broker does not read from a connection
 * until it has answered the previous request (SocketServer mutes the channel). It answers when all
 * partitions of the request are done (DelayedProduce). Chronik, a Kafka-compatible server, handles
 * requests concurrently, but still sends the answers in order (Chronik's integrated_server.rs).
 *
 * A request is one message on the network, but the trace lists each of its records. Over TCP, a
 * request or answer can go missing from a connection only through the action `drop`. The connection
 * is closed when the next request or answer arrives. */
#include "sim/cluster/brokers/data_disk.h"
#include "sim/cluster/brokers/producer.h"
#include "sim/cluster/world/node.h"

static struct event event_for_produce_request(const struct request *request, uint32_t broker,
                                              enum produce_answer what)
{
    return (struct event){.kind = EVENT_PRODUCE,
                          .input = (uint8_t)what,
                          .node = broker,
                          .number = request->first | (uint64_t)request->tries << 32};
}

/* Returns a pointer just past the producer's last request in flight to the broker. */
static const struct request *requests_end(const struct producer *producer, uint32_t broker)
{
    return producer->pipelines[broker].requests + producer->client.links[broker].requests;
}

struct request *pipeline_find_request(const struct producer *producer, const struct event *event)
{
    struct request *requests = producer->pipelines[event->node].requests;
    for (uint32_t i = 0; i < producer->client.links[event->node].requests; i++)
        if (requests[i].first == (uint32_t)event->number &&
            requests[i].tries == event->number >> 32)
            return &requests[i];
    return NULL;
}

/* Emits the trace event `message` once for each record of the produce request that begins with
 * record `first`. */
static void emit_for_each_record(struct world *world, uint32_t first, struct record message)
{
    message.message = RAFT_MSG_PRODUCE;
    for (uint32_t record = first; record; record = record_of(world, record)->with) {
        message.index = record_of(world, record)->partition;
        message.value = record;
        world_emit(world, message);
    }
}

void pipeline_transmit(struct world *world, const struct request *request, uint32_t broker,
                       enum produce_answer what)
{
    bool asks = what == ANSWER_REQUEST;
    if (asks)
        emit_for_each_record(world, request->first,
                             (struct record){.kind = RECORD_SENT, .peer = broker});
    const struct produced *first = record_of(world, request->first);
    struct client_message message = {
        .client = first->client,
        .label = {.kind = asks ? RAFT_MSG_PRODUCE : RAFT_MSG_PRODUCE_REPLY,
                  .from = asks ? RAFT_NONE : broker,
                  .to = asks ? broker : RAFT_NONE},
        .arrives = event_for_produce_request(request, broker, what),
        .fails = event_for_produce_request(request, broker, ANSWER_NOTHING)};
    if (what != ANSWER_NOTHING)
        message.lost = (struct record){.kind = RECORD_LOST,
                                       .message = message.label.kind,
                                       .node = message.label.from,
                                       .peer = message.label.to,
                                       .reject = !asks && first->answer != ANSWER_ACKED,
                                       .index = first->partition,
                                       .value = request->first};
    uint64_t key = chance_draw(network_client_of(world, first->client)->key, first->sequence);
    uint64_t tries = (uint64_t)request->tries + request->losses;
    link_send(world, &message, chance_draw(key, tries * 2 + asks), request->losses);
}

void pipeline_retransmit(struct world *world, const struct producer *producer,
                         struct request *request, uint32_t broker)
{
    request->losses++;
    if (request->stage == REQUEST_SENT)
        pipeline_transmit(world, request, broker, ANSWER_REQUEST);
    else
        pipeline_transmit(world, request, broker,
                          producer->pipelines[broker].broken ? ANSWER_NOTHING : ANSWER_ACKED);
}

/* Returns the stage that a request must reach before the broker reads the next one. */
static enum produce_stage stage_that_unblocks_next(const struct world *world)
{
    return world->state.brokers->rules->epochs ? REQUEST_ANSWERED : REQUEST_HANDLED;
}

/* Moves the request to `stage`, and wakes the request queued behind it if the broker may now read
 * that one. */
static void set_request_stage(struct world *world, const struct producer *producer, uint32_t broker,
                              struct request *request, enum produce_stage stage)
{
    const struct request *next = request + 1;
    request->stage = stage;
    request->losses = 0;
    if (stage == stage_that_unblocks_next(world) && next < requests_end(producer, broker) &&
        next->stage == REQUEST_QUEUED)
        queue_push(&world->queue, world->state.now_ns,
                   event_for_produce_request(next, broker, ANSWER_REQUEST));
}

/* Hands the record to its replica, or queues it for the disk. */
static void handle_record(struct world *world, struct node *node, uint32_t record)
{
    world_emit(world, (struct record){.kind = RECORD_DELIVERED,
                                      .message = RAFT_MSG_PRODUCE,
                                      .node = node->state.id,
                                      .index = record_of(world, record)->partition,
                                      .value = record});
    world->state.events++;
    if (!data_disk_try_defer_write(world, node, record, NULL))
        replica_produce(world, node, record);
}

/* Handles each record of the request, from record `first` on. Then answers the followers' fetches
 * that waited for records. */
static void handle_produce_request(struct world *world, struct node *node, uint32_t first)
{
    for (uint32_t record = first; record && node->state.running;
         record = record_of(world, record)->with) {
        record_of(world, record)->answer = ANSWER_DUE;
        handle_record(world, node, record);
    }
    fetch_wake(world, node);
}

static void cancel_delayed_produce(struct delayed_produce *delayed)
{
    delayed->expires_ns = NS_MAX;
    delayed->unread_count = 0;
}

void pipeline_on_request_arrival(struct world *world, struct producer *producer,
                                 struct event *event)
{
    /* The producer does not track requests with acks=0, which get no answer, so a temporary struct
     * stands in for them. */
    struct node *node = &world->nodes[event->node];
    const struct pipeline *pipeline = &producer->pipelines[event->node];
    struct request unkept = {.first = (uint32_t)event->number, .tries = 1};
    struct request *request =
        producer->client.plan->acks == ACKS_NONE ? &unkept : pipeline_find_request(producer, event);
    if (!request)
        return;
    if (!node->state.running || pipeline->broken ||
        broker_is_starting(world, &producer->client, event->node)) {
        request->found_closed = !node->unpowered;
        emit_for_each_record(
            world, request->first,
            (struct record){.kind = RECORD_LOST, .peer = event->node, .detail = LOSS_DOWN});
        pipeline_transmit(world, request, event->node, ANSWER_NOTHING);
        return;
    }
    link_mark_connected(world, &producer->client, event->node);
    request->stage = REQUEST_ARRIVED;
    if (request != &unkept && request != pipeline->requests &&
        request[-1].stage < stage_that_unblocks_next(world)) {
        request->stage = REQUEST_QUEUED;
        if (world->state.tcp && request[-1].stage == REQUEST_SENT)
            pipeline_transmit(world, request, event->node, ANSWER_NOTHING);
        return;
    }
    if (node_defers(world, node, event))
        return;
    producer->client.links[event->node].greeted = true;
    cancel_delayed_produce(&producer->pipelines[event->node].delayed);
    if (request != &unkept)
        set_request_stage(world, producer, event->node, request, REQUEST_HANDLED);
    handle_produce_request(world, node, request->first);
}

static void arm_broker_timer(struct world *world, const struct producer *producer, uint32_t broker)
{
    struct delayed_produce *delayed = &producer->pipelines[broker].delayed;
    if (delayed->expires_ns < delayed->timer_ns)
        client_arm_timer(
            world, &delayed->timer_ns, delayed->expires_ns,
            (struct event){.kind = EVENT_PRODUCE,
                           .input = ANSWER_DUE,
                           .node = broker,
                           .number = producer->client.number | (uint64_t)BROKER_TIMER << 32});
}

void producer_await_replication(struct world *world, const struct produced *produced,
                                uint32_t broker)
{
    const struct producer *producer = producer_of(world, produced->client);
    if (produced->broker != broker || produced->answer != ANSWER_DUE)
        return;
    producer->pipelines[broker].delayed.expires_ns =
        world->state.now_ns + producer->client.plan->timeout_ns;
    arm_broker_timer(world, producer, broker);
}

/* Returns the request that the broker is handling, or NULL. */
static const struct request *handled_request(const struct producer *producer, uint32_t broker)
{
    for (const struct request *request = producer->pipelines[broker].requests;
         request < requests_end(producer, broker); request++)
        if (request->stage == REQUEST_HANDLED)
            return request;
    return NULL;
}

void pipeline_on_broker_timer(struct world *world, struct producer *producer, struct event *event)
{
    uint32_t broker = event->node;
    struct node *node = &world->nodes[broker];
    struct delayed_produce *delayed = &producer->pipelines[broker].delayed;
    if (delayed->timer_ns <= world->state.now_ns)
        delayed->timer_ns = NS_MAX;
    if (delayed->expires_ns > world->state.now_ns) {
        arm_broker_timer(world, producer, broker);
        return;
    }
    if (node_defers(world, node, event))
        return;
    const struct request *request = handled_request(producer, broker);
    for (uint32_t record = request ? request->awaited : 0; record;
         record = record_of(world, record)->with)
        producer_answer(world, record, broker, ANSWER_TIMED_OUT);
    for (size_t i = 0; i < delayed->unread_count; i++)
        if (record_of(world, delayed->unread[i])->outcome == PRODUCE_PENDING)
            handle_record(world, node, delayed->unread[i]);
    cancel_delayed_produce(delayed);
    fetch_wake(world, node);
}

void pipeline_on_close(struct world *world, const struct producer *producer, uint32_t broker)
{
    struct delayed_produce *delayed = &producer->pipelines[broker].delayed;
    const struct request *request = handled_request(producer, broker);
    if (!request || request + 1 == requests_end(producer, broker) ||
        request[1].stage != REQUEST_QUEUED)
        return;
    for (uint32_t record = request[1].first; record; record = record_of(world, record)->with) {
        delayed->unread =
            arena_make_room(&world->state.brokers->arena, delayed->unread, &delayed->unread_room,
                            delayed->unread_count + 1, sizeof *delayed->unread);
        delayed->unread[delayed->unread_count++] = record;
    }
}

/* Sends the broker's replies in request order, up to the first request with an undecided record. */
static void answer_finished_requests(struct world *world, struct producer *producer,
                                     uint32_t broker)
{
    struct request *request = producer->pipelines[broker].requests;
    while (request->stage > REQUEST_HANDLED)
        request++;
    for (; request < requests_end(producer, broker) && request->stage == REQUEST_HANDLED;
         request++) {
        while (request->awaited) {
            const struct produced *produced = record_of(world, request->awaited);
            if (produced->answer == ANSWER_REQUEST || produced->answer == ANSWER_DUE)
                return;
            request->awaited = produced->with;
        }
        cancel_delayed_produce(&producer->pipelines[broker].delayed);
        pipeline_transmit(world, request, broker, ANSWER_ACKED);
        link_count_answer(world, &producer->client, broker);
        set_request_stage(world, producer, broker, request, REQUEST_ANSWERED);
    }
}

void producer_answer(struct world *world, uint32_t record, uint32_t broker,
                     enum produce_answer answer)
{
    /* The result is traced now, because the safety rules must check the broker's state at this
     * moment. */
    struct produced *produced = record_of(world, record);
    struct producer *producer = producer_of(world, produced->client);
    if (produced->acks == ACKS_NONE && answer != ANSWER_ACKED)
        pipeline_transmit(world, &(struct request){.first = record, .tries = 1}, broker,
                          ANSWER_NOTHING);
    if (produced->acks == ACKS_NONE || produced->broker != broker || produced->answer != ANSWER_DUE)
        return;
    produced->answer = (uint8_t)answer;
    if (answer == ANSWER_NOT_LEADER)
        backlog_of(producer, produced->partition)->hinted =
            leader_reported_by(world, broker, produced->partition);
    world_emit(world, (struct record){.kind = RECORD_SENT,
                                      .message = RAFT_MSG_PRODUCE_REPLY,
                                      .node = broker,
                                      .reject = answer != ANSWER_ACKED,
                                      .index = produced->partition,
                                      .value = record});
    answer_finished_requests(world, producer, broker);
}

void producers_reset(struct world *world, uint32_t broker)
{
    for (uint32_t number = 1; number <= world->state.brokers->producer_count; number++) {
        struct producer *producer = producer_of(world, number);
        if (!producer->client.links)
            continue;
        cancel_delayed_produce(&producer->pipelines[broker].delayed);
        link_send_reset(world, &producer->client, broker);
        struct pipeline *pipeline = &producer->pipelines[broker];
        uint32_t count = producer->client.links[broker].requests;
        if (count == 0 || !producer->client.links[broker].connected)
            continue;
        pipeline->broken = true;
        pipeline_transmit(world, &pipeline->requests[count - 1], broker, ANSWER_NOTHING);
    }
}
