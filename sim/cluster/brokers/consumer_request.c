/* Implements a consumer's timer and sends its requests, like Kafka's ConsumerNetworkClient. */
#include "sim/cluster/brokers/consumer.h"

bool consumer_due_or_schedule(struct world *world, struct consumer *consumer, uint64_t at_ns)
{
    if (at_ns <= world->state.now_ns)
        return true;
    client_arm_timer(world, &consumer->timer_ns, at_ns,
                     (struct event){.kind = EVENT_CONSUME, .number = consumer->client.number});
    return false;
}

/* Builds a simulation event that refers to this request. */
struct event make_request_event(const struct consumer *consumer,
                                const struct consumer_request *request, enum produce_answer what)
{
    return (struct event){.kind = EVENT_CONSUME,
                          .input = (uint8_t)what,
                          .node = request->to,
                          .number = consumer->client.number | (uint64_t)request->number << 32};
}

/* Builds a trace event about this request or its reply. */
struct record make_request_trace_record(enum record_kind kind, const struct consumer *consumer,
                                        const struct consumer_request *request,
                                        enum produce_answer what)
{
    static const uint8_t messages[2][2] = {{RAFT_MSG_CONSUME, RAFT_MSG_CONSUME_REPLY},
                                           {RAFT_MSG_GROUP, RAFT_MSG_GROUP_REPLY}};
    bool reply = what != ANSWER_REQUEST, at_broker = reply != (kind == RECORD_DELIVERED);
    return (struct record){.kind = (uint8_t)kind,
                           .message = messages[request->api >= API_FIND_COORDINATOR][reply],
                           .node = at_broker ? request->to : RAFT_NONE,
                           .peer = at_broker ? RAFT_NONE : request->to,
                           .reject = reply && what != ANSWER_ACKED,
                           .index = consumer->client.number,
                           .value = request->number};
}

void request_transmit(struct world *world, struct consumer *consumer,
                      const struct consumer_request *request, enum produce_answer what)
{
    struct record sent = make_request_trace_record(RECORD_SENT, consumer, request, what);
    struct client_message message = {.client = consumer->client.number,
                                     .label = {.kind = sent.message,
                                               .from = sent.node,
                                               .to = sent.peer,
                                               .bytes = request->bytes},
                                     .arrives = make_request_event(consumer, request, what),
                                     .fails =
                                         make_request_event(consumer, request, ANSWER_NOTHING)};
    if (what != ANSWER_NOTHING) {
        world_emit(world, sent);
        message.lost = make_request_trace_record(RECORD_LOST, consumer, request, what);
    }
    link_send(world, &message, client_draw(&consumer->client), request->losses);
}

/* Starts a new consumer request of kind `api` in the slot `request`, and sends it to the broker. */
void request_send(struct world *world, struct consumer *consumer, struct consumer_request *request,
                  enum consumer_api api, uint32_t broker)
{
    if (api < API_JOIN)
        link_dial(world, &consumer->client, broker);
    *request = (struct consumer_request){
        .to = broker, .number = ++consumer->requests, .api = api, .sent_ns = world->state.now_ns};
    consumer->client.links[broker].requests += api < API_JOIN;
    consumer->client.links[broker].sent += api == API_FETCH;
    request_transmit(world, consumer, request, ANSWER_REQUEST);
}

void consumer_list_partition(struct world *world, struct consumer *consumer, size_t index)
{
    const struct assigned_partition *assigned = &consumer->partitions[index];
    struct consumer_source *source = &consumer->sources[assigned->known.leader];
    struct assigned_list *list = &source->lists[assigned->valid ? API_FETCH : API_VALIDATE];
    if (assigned->idle) {
        source->idle++;
        return;
    }
    list->items = arena_make_room(&world->state.brokers->arena, list->items, &list->room,
                                  list->count + 1, sizeof *list->items);
    list->items[list->count++] = index;
}

void request_end(struct consumer *consumer, struct consumer_request *request)
{
    consumer->client.links[request->to].requests -= request->api < API_JOIN;
    request->to = RAFT_NONE;
}
