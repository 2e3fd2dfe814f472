/* A producer's records: those of a partition go to its leader in order, and again after a failure,
 * until they are acknowledged or too old (RecordAccumulator and Sender of Kafka's clients). */
#include "sim/cluster/brokers/producer.h"

#include <stdlib.h>

#include "sim/cluster/brokers/data_disk.h"
#include "sim/cluster/world/node.h"

static void backlogs_disconnect(struct world *world, uint32_t number, uint32_t broker);
static bool backlogs_take_listed(struct world *world, uint32_t number);

static void producer_open(struct world *world, uint32_t number)
{
    static const struct client_hooks hooks = {backlogs_disconnect, backlogs_take_listed};
    struct producer *producer = producer_of(world, number);
    network_client_open(world, &producer->client, number, &hooks);
    const struct metadata_topic *topic = producer->client.topic;
    if (!producer->backlogs)
        producer->backlogs =
            arena_take(&world->state.brokers->arena, topic->count, sizeof *producer->backlogs);
    producer->sequence = 0;
    for (uint32_t i = 0; i < topic->count; i++)
        producer->backlogs[i] = (struct record_queue){.timer_ns = NS_MAX};
}

/* Sizes matter only to TCP and to limits of bandwidth. Chronik's logs may hold empty records. */
static uint64_t common_bytes(const struct scenario *scenario)
{
    uint64_t least = scenario->elector->epochs ? UINT64_MAX : 0, most = 0;
    if (!scenario->tcp && !scenario->any_bandwidth)
        return 0;
    for (uint32_t i = 0; i < scenario->client_count; i++) {
        if (scenario->clients[i].kind != CLIENT_PRODUCES)
            continue;
        least = min_u64(least, scenario->clients[i].bytes);
        most = max_u64(most, scenario->clients[i].bytes);
    }
    return least >= most ? most : UINT64_MAX;
}

void producers_open(struct world *world)
{
    struct brokers *brokers = world->state.brokers;
    if (!brokers->producers) {
        brokers->producer_count = world->state.scenario->client_count;
        brokers->producers = allocate(brokers->producer_count, sizeof *brokers->producers);
        brokers->record_bytes = common_bytes(world->state.scenario);
    }
    for (uint32_t number = 1; number <= brokers->producer_count; number++)
        if (world->state.scenario->clients[number - 1].kind == CLIENT_PRODUCES)
            producer_open(world, number);
}

void producers_free(struct world *world)
{
    free(world->state.brokers->producers);
}

static struct produced *record_of(const struct world *world, uint32_t record)
{
    return produced_at(world->state.brokers, record);
}

static struct record_queue *backlog_of(const struct producer *producer, uint32_t partition)
{
    return &producer->backlogs[partition - producer->client.topic->first];
}

uint64_t records_bytes(const struct world *world, const struct replica *replica, uint64_t offset,
                       uint64_t *count)
{
    enum { BYTES_MAX = 1 << 20 }; /* replica.fetch.max.bytes; the first record may be larger */
    uint64_t each = world->state.brokers->record_bytes, bytes = 0;
    if (each <= BYTES_MAX && *count * each <= BYTES_MAX)
        return *count * each;
    for (uint64_t i = 0; i < *count; i++) {
        /* A follower of Chronik fills a gap in its log with empty records, and may lead later. */
        uint32_t record = replica_record_at(replica, offset + i)->record;
        uint64_t size =
            record ? producer_of(world, record_of(world, record)->client)->client.plan->bytes : 0;
        if (i > 0 && bytes + size > BYTES_MAX)
            *count = i;
        else
            bytes += size;
    }
    return bytes;
}

/* ---- a record and its answer on their way ---- */

/* Sends the record (ANSWER_REQUEST) or the broker's answer to its latest try. */
static void carry(struct world *world, uint32_t record, uint32_t broker, enum produce_answer what)
{
    const struct produced *produced = record_of(world, record);
    const struct producer *producer = producer_of(world, produced->client);
    bool request = what == ANSWER_REQUEST;
    struct raft_message label = {.kind = request ? RAFT_MSG_PRODUCE : RAFT_MSG_PRODUCE_REPLY,
                                 .from = request ? RAFT_NONE : broker,
                                 .to = request ? broker : RAFT_NONE};
    struct event event = {.kind = EVENT_PRODUCE,
                          .input = (uint8_t)what,
                          .node = broker,
                          .number = record | (uint64_t)produced->tries << 32};
    struct client_message message = {
        .client = produced->client, .label = label, .arrives = event, .fails = event};
    message.fails.input = ANSWER_NOTHING;
    if (what != ANSWER_NOTHING) {
        message.lost = (struct record){.kind = RECORD_SENT,
                                       .message = label.kind,
                                       .node = label.from,
                                       .peer = label.to,
                                       .reject = !request && what != ANSWER_ACKED,
                                       .index = produced->partition,
                                       .value = record};
        world_emit(world, message.lost);
        message.lost.kind = RECORD_LOST;
    }
    uint64_t key = chance_draw(producer->client.key, produced->sequence);
    link_carry(world, &message, chance_draw(key, (uint64_t)produced->tries * 2 + request),
               backlog_of(producer, produced->partition)->losses);
}

static void arrive(struct world *world, struct event *event)
{
    struct node *node = &world->nodes[event->node];
    uint32_t record = (uint32_t)event->number;
    const struct produced *produced = record_of(world, record);
    struct record message = {
        .message = RAFT_MSG_PRODUCE, .index = produced->partition, .value = record};
    if (!node->state.running) {
        message.kind = RECORD_LOST;
        message.peer = node->state.id;
        message.detail = LOSS_DOWN;
        world_emit(world, message);
        producer_answer(world, record, node->state.id, ANSWER_NOTHING);
        return;
    }
    link_accept(network_client_of(world, produced->client), event->node);
    if (node_defers(world, node, event))
        return;
    message.kind = RECORD_DELIVERED;
    message.node = node->state.id;
    world_emit(world, message);
    world->state.events++;
    if (!data_disk_holds(world, node, record, NULL))
        replica_produce(world, node, record);
}

/* With acks 0 a broker answers nothing, and closes the connection if it refuses a record. */
void producer_answer(struct world *world, uint32_t record, uint32_t broker,
                     enum produce_answer answer)
{
    const struct produced *produced = record_of(world, record);
    if (produced->acks == ACKS_NONE && answer == ANSWER_ACKED)
        return;
    if (answer == ANSWER_NOT_LEADER)
        backlog_of(producer_of(world, produced->client), produced->partition)->hinted =
            leader_told(world, broker, produced->partition);
    carry(world, record, broker, produced->acks == ACKS_NONE ? ANSWER_NOTHING : answer);
}

void producers_reset(struct world *world, uint32_t broker)
{
    for (uint32_t number = 1; number <= world->state.brokers->producer_count; number++) {
        struct producer *producer = producer_of(world, number);
        if (!producer->client.links || !producer->client.links[broker].connected)
            continue;
        refresh_reset(world, &producer->client, broker);
        for (uint32_t i = 0; i < producer->client.topic->count; i++)
            if (producer->backlogs[i].to == broker && producer->backlogs[i].request_count > 0)
                carry(world, producer->backlogs[i].sent, broker, ANSWER_NOTHING);
    }
}

/* ---- the backlog of a partition ---- */

/* The oldest record leaves the backlog. */
static void finish(struct world *world, struct record_queue *backlog, enum produce_outcome outcome,
                   uint32_t broker)
{
    uint32_t record = backlog->oldest;
    struct produced *produced = record_of(world, record);
    produced->outcome = (uint8_t)outcome;
    backlog->oldest = produced->next;
    if (backlog->unsent == record)
        backlog->unsent = produced->next;
    if (produced->acks != ACKS_NONE)
        world_emit(world,
                   (struct record){.kind = outcome == PRODUCE_ACKED ? RECORD_ACKED
                                                                    : RECORD_PRODUCE_GIVEN_UP,
                                   .node = broker,
                                   .index = produced->partition,
                                   .value = record});
}

/* One request takes all records that wait. */
static void send_request(struct world *world, struct producer *producer,
                         struct record_queue *backlog)
{
    backlog->to = backlog->known.leader;
    do {
        uint32_t record = backlog->unsent;
        struct produced *produced = record_of(world, record);
        produced->tries++;
        produced->after = record == backlog->oldest ? 0 : backlog->sent;
        backlog->sent = record;
        backlog->unsent = produced->next;
        carry(world, record, backlog->to, ANSWER_REQUEST);
    } while (backlog->unsent && !backlog->retries);
    if (producer->client.plan->acks == ACKS_NONE) {
        while (backlog->oldest)
            finish(world, backlog, PRODUCE_ACKED, backlog->to);
        return;
    }
    backlog->requests[backlog->request_count++] =
        (struct request){.last = backlog->sent, .sent_ns = world->state.now_ns};
    producer->client.links[backlog->to].requests++;
}

/* When the next request may leave; NS_MAX: not before an answer comes. A new leader gets nothing
 * while the old one has requests, because records must not overtake each other. */
static uint64_t ready_ns(const struct producer *producer, const struct record_queue *backlog)
{
    uint32_t leader = backlog->known.leader;
    bool waits = backlog->request_count > 0 && (backlog->retries || backlog->to != leader ||
                                                backlog->request_count == REQUESTS_MAX);
    if (!backlog->unsent || !leader || waits)
        return NS_MAX;
    return max_u64(backlog->retry_ns, producer->client.links[leader].retry_ns);
}

static uint64_t timeout_ns(const struct producer *producer, const struct record_queue *backlog)
{
    return backlog->request_count
               ? link_deadline_ns(&producer->client, backlog->to, backlog->requests[0].sent_ns)
               : NS_MAX;
}

static uint64_t expiry_ns(const struct world *world, const struct producer *producer,
                          const struct record_queue *backlog)
{
    return backlog->oldest
               ? record_of(world, backlog->oldest)->first_ns + producer->client.plan->give_up_ns
               : NS_MAX;
}

/* Sends what may be sent, and sets the timer. Each change of a backlog ends with this. */
static void drain(struct world *world, struct producer *producer, struct record_queue *backlog)
{
    uint64_t due_ns = ready_ns(producer, backlog);
    if (due_ns <= world->state.now_ns) {
        send_request(world, producer, backlog);
        due_ns = NS_MAX;
    } else if (backlog->unsent && !backlog->known.leader) {
        refresh_want(world, &producer->client);
    }
    due_ns = min_u64(due_ns, timeout_ns(producer, backlog));
    due_ns = min_u64(due_ns, expiry_ns(world, producer, backlog));
    if (due_ns < backlog->timer_ns)
        client_arm(world, &backlog->timer_ns, due_ns,
                   (struct event){.kind = EVENT_PRODUCE,
                                  .input = ANSWER_DUE,
                                  .number = producer->client.number |
                                            (uint64_t)(backlog - producer->backlogs) << 32});
}

/* All requests in flight count as failed: the producer begins again with the oldest record. */
static void rewind_backlog(struct producer *producer, struct record_queue *backlog)
{
    producer->client.links[backlog->to].requests -= backlog->request_count;
    backlog->request_count = 0;
    backlog->unsent = backlog->oldest;
    backlog->retries = true;
}

static void back_off(const struct world *world, struct producer *producer,
                     struct record_queue *backlog)
{
    backlog->losses = 0;
    backlog->retry_ns = world->state.now_ns +
                        client_backoff_ns(&producer->client, RETRY_BACKOFF_NS, ++backlog->failures);
}

/* News of an older epoch is ignored. A new leader is tried at once (KIP-951). */
static bool learn(struct record_queue *backlog, struct leader_news news)
{
    if (news.epoch < backlog->known.epoch ||
        (news.epoch == backlog->known.epoch && news.leader == backlog->known.leader))
        return false;
    backlog->known = news;
    backlog->retry_ns = 0;
    return true;
}

/* A dial that fails is no try of the records: only the connection backs off. */
static void backlogs_disconnect(struct world *world, uint32_t number, uint32_t broker)
{
    struct producer *producer = producer_of(world, number);
    for (uint32_t i = 0; producer->client.links[broker].requests > 0; i++) {
        struct record_queue *backlog = &producer->backlogs[i];
        if (backlog->to != broker || backlog->request_count == 0)
            continue;
        rewind_backlog(producer, backlog);
        if (producer->client.links[broker].connected && backlog->known.leader == broker)
            back_off(world, producer, backlog);
        drain(world, producer, backlog);
    }
}

static bool backlogs_take_listed(struct world *world, uint32_t number)
{
    struct producer *producer = producer_of(world, number);
    bool news = false, unread = producer->client.refresh.unread;
    producer->client.refresh.unread = false;
    for (struct record_queue *backlog = producer->backlogs,
                             *end = backlog + producer->client.topic->count;
         backlog < end; backlog++) {
        news |= unread && learn(backlog, producer->client.listed[backlog - producer->backlogs]);
        if (backlog->oldest || backlog->request_count > 0)
            drain(world, producer, backlog);
    }
    return news;
}

/* ---- events ---- */

void producer_tick(struct world *world, uint32_t number)
{
    struct brokers *brokers = world->state.brokers;
    struct producer *producer = producer_of(world, number);
    uint32_t sequence = producer->sequence++;
    uint32_t partition = producer->client.topic->first + sequence % producer->client.topic->count;
    struct record_queue *backlog = backlog_of(producer, partition);
    if (brokers->stopped[partition])
        return;
    prefetch_partitions(world, partition);
    uint32_t record =
        produced_add(brokers, (struct produced){.partition = partition,
                                                .client = number,
                                                .sequence = sequence,
                                                .acks = (uint8_t)producer->client.plan->acks,
                                                .first_ns = world->state.now_ns});
    world_emit(world,
               (struct record){.kind = RECORD_PRODUCED, .index = partition, .value = record});
    *(backlog->oldest ? &record_of(world, backlog->newest)->next : &backlog->oldest) = record;
    backlog->newest = record;
    if (!backlog->unsent)
        backlog->unsent = record;
    if (world->state.now_ns >= producer->client.refresh.stale_ns)
        refresh_want(world, &producer->client);
    drain(world, producer, backlog);
}

static void on_due(struct world *world, const struct event *event)
{
    struct producer *producer = producer_of(world, (uint32_t)event->number);
    struct record_queue *backlog = &producer->backlogs[event->number >> 32];
    if (backlog->timer_ns != world->state.now_ns)
        return;
    while (expiry_ns(world, producer, backlog) <= world->state.now_ns)
        finish(world, backlog, PRODUCE_UNKNOWN, RAFT_NONE);
    if (timeout_ns(producer, backlog) <= world->state.now_ns)
        link_close(world, &producer->client, backlog->to);
    backlog->timer_ns = NS_MAX;
    drain(world, producer, backlog);
}

/* A broker stores records in order, so it holds the earlier ones too. */
static void on_acked(struct world *world, struct producer *producer, struct record_queue *backlog,
                     const struct event *event)
{
    uint32_t record = (uint32_t)event->number;
    while (backlog->oldest && backlog->oldest <= record)
        finish(world, backlog, PRODUCE_ACKED, event->node);
    while (backlog->request_count > 0 && backlog->requests[0].last <= record) {
        producer->client.links[backlog->to].requests--;
        backlog->request_count--;
        for (uint32_t i = 0; i < backlog->request_count; i++)
            backlog->requests[i] = backlog->requests[i + 1];
        backlog->failures = backlog->losses = 0;
        backlog->retries = false;
    }
}

/* Only a broker that does not lead makes the producer doubt its metadata. */
static void on_refused(struct world *world, struct producer *producer, struct record_queue *backlog,
                       enum produce_answer answer)
{
    rewind_backlog(producer, backlog);
    if (backlog->known.leader == backlog->to)
        back_off(world, producer, backlog);
    if (answer != ANSWER_NOT_LEADER)
        return;
    if (backlog->hinted.leader && backlog->hinted.epoch > backlog->known.epoch)
        learn(backlog, backlog->hinted);
    refresh_want(world, &producer->client);
}

/* A retransmission is no new request: the timeout of the old one runs on. */
static void on_lost(struct world *world, struct producer *producer, struct record_queue *backlog)
{
    uint64_t sent_ns = backlog->requests[0].sent_ns;
    rewind_backlog(producer, backlog);
    backlog->losses++;
    if (backlog->unsent && backlog->known.leader == backlog->to) {
        send_request(world, producer, backlog);
        backlog->requests[0].sent_ns = sent_ns;
    }
}

/* Is the event about a request that is still in flight? With acks 0: about an open connection? */
static bool is_current(const struct world *world, const struct producer *producer,
                       const struct record_queue *backlog, const struct event *event)
{
    uint32_t record = (uint32_t)event->number;
    const struct produced *produced = record_of(world, record);
    if (produced->acks == ACKS_NONE)
        return event->input == ANSWER_NOTHING &&
               producer->client.links[event->node].retry_ns <= world->state.now_ns;
    return backlog->request_count > 0 && backlog->to == event->node && record <= backlog->sent &&
           produced->outcome != PRODUCE_ACKED && produced->tries == event->number >> 32;
}

static void on_answer(struct world *world, const struct event *event)
{
    uint32_t record = (uint32_t)event->number;
    const struct produced *produced = record_of(world, record);
    struct producer *producer = producer_of(world, produced->client);
    struct record_queue *backlog = backlog_of(producer, produced->partition);
    enum produce_answer answer = event->input;
    if (answer != ANSWER_NOTHING && answer != ANSWER_LOST)
        world_emit(world, (struct record){.kind = RECORD_DELIVERED,
                                          .message = RAFT_MSG_PRODUCE_REPLY,
                                          .peer = event->node,
                                          .reject = answer != ANSWER_ACKED,
                                          .index = produced->partition,
                                          .value = record});
    if (answer == ANSWER_ACKED)
        on_acked(world, producer, backlog, event);
    else if (!is_current(world, producer, backlog, event))
        return;
    else if (answer == ANSWER_NOTHING)
        link_close(world, &producer->client, event->node);
    else if (answer == ANSWER_LOST)
        on_lost(world, producer, backlog);
    else
        on_refused(world, producer, backlog, answer);
    drain(world, producer, backlog);
}

void producer_event(struct world *world, struct event *event)
{
    if (event->input == ANSWER_REQUEST)
        arrive(world, event);
    else if (event->input == ANSWER_DUE)
        on_due(world, event);
    else
        on_answer(world, event);
}
