/* Queues a producer's records and sends each partition's records to its leader in order. It retries
 * them until they are acknowledged or expire (Kafka's RecordAccumulator and Sender). */
#include "sim/cluster/brokers/producer.h"

#define BLOCK_MAX_NS (60 * NS_PER_S) /* max.block.ms */

enum { REQUEST_BYTES_MAX = 1 << 20 }; /* max.request.size */

static void on_broker_disconnected(struct world *world, uint32_t number, uint32_t broker);
static bool apply_new_metadata(struct world *world, uint32_t number);
static void wake_sender(struct world *world, uint32_t number);

static void producer_open(struct world *world, uint32_t number)
{
    static const struct client_hooks hooks = {on_broker_disconnected, apply_new_metadata,
                                              wake_sender};
    struct producer *producer = producer_of(world, number);
    network_client_open(world, &producer->client, number, &hooks);
    const struct metadata_topic *topic = producer->client.topic;
    const struct client_plan *plan = producer->client.plan;
    struct arena *arena = &world->state.brokers->arena;
    size_t pipelines = (size_t)world->state.node_count + 1;
    if (!producer->backlogs) {
        producer->backlogs = arena_alloc(arena, topic->count, sizeof *producer->backlogs);
        producer->pipelines = arena_alloc(arena, pipelines, sizeof *producer->pipelines);
    }
    producer->sequence = 0;
    producer->woke_ns = 0;
    producer->changed = producer->overdue = (struct raft_set){0};
    producer->free_batches = (uint32_t)max_u64(1, plan->buffer_bytes / batch_buffer_bytes(plan));
    producer->blocked = (struct blocked_records){.timer_ns = NS_MAX};
    for (size_t i = 0; i < pipelines; i++)
        producer->pipelines[i] = (struct pipeline){
            .timer_ns = NS_MAX,
            .delayed = {.expires_ns = NS_MAX,
                        .timer_ns = NS_MAX,
                        .unread = producer->pipelines[i].delayed.unread,
                        .unread_room = producer->pipelines[i].delayed.unread_room}};
    for (uint32_t i = 0; i < topic->count; i++)
        producer->backlogs[i] = (struct record_queue){.timer_ns = NS_MAX};
}

/* Returns the record size in bytes if all records have the same size, or UINT64_MAX if sizes
 * differ. Returns 0 if sizes do not matter, because neither TCP nor bandwidth is simulated. */
static uint64_t uniform_record_bytes(const struct scenario *scenario)
{
    /* A server without leader epochs may add empty records to its logs, so `least` starts at 0. */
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
        brokers->producers =
            arena_alloc(&brokers->arena, brokers->producer_count, sizeof *brokers->producers);
        brokers->record_bytes = uniform_record_bytes(world->state.scenario);
    }
    for (uint32_t number = 1; number <= brokers->producer_count; number++)
        if (world->state.scenario->clients[number - 1].kind == CLIENT_PRODUCES)
            producer_open(world, number);
}

uint64_t records_bytes(const struct world *world, const struct replica *replica, uint64_t offset,
                       uint64_t *count)
{
    enum { BYTES_MAX = DEFAULT_REPLICA_FETCH_BYTES }; /* the first record may be larger */
    uint64_t each = world->state.brokers->record_bytes, bytes = 0;
    if (each <= BYTES_MAX && *count * each <= BYTES_MAX)
        return *count * each;
    for (uint64_t i = 0; i < *count; i++) {
        /* Record 0 is an empty record. A follower in Chronik, a Kafka-compatible server, fills gaps
         * in its log with such records, and may become the leader later. */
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

/* Returns a producer timer event. If `broker` is not 0, the timer is for the request timeout or
 * reconnect back-off of that broker. Otherwise `backlog` is a partition's index, and the timer is
 * for the expiry or retry of that partition's records. If `backlog` is BLOCKED_TIMER, the timer is
 * for the records that wait for buffer space. */
static struct event timer_event(const struct producer *producer, uint32_t broker, uint64_t backlog)
{
    return (struct event){.kind = EVENT_PRODUCE,
                          .input = ANSWER_DUE,
                          .node = broker,
                          .number = producer->client.number | backlog << 32};
}

/* ---- the backlog of a partition ---- */

/* Stores the record's outcome, and emits a trace event for it unless the record has acks=0. */
static void set_and_trace_record_outcome(struct world *world, uint32_t record,
                                         enum request_result result, uint32_t broker)
{
    struct produced *produced = record_of(world, record);
    bool ok = result == REQUEST_OK;
    produced->outcome = ok ? PRODUCE_ACKED : PRODUCE_UNKNOWN;
    if (produced->acks == ACKS_NONE)
        return;
    if (!ok)
        world_emit(world, (struct record){.kind = RECORD_REQUEST_FAILED,
                                          .peer = broker,
                                          .index = produced->client,
                                          .value = record,
                                          .detail = (uint8_t)result});
    world_emit(world, (struct record){.kind = ok ? RECORD_ACKED : RECORD_PRODUCE_GIVEN_UP,
                                      .node = ok ? broker : RAFT_NONE,
                                      .index = produced->partition,
                                      .value = record});
}

static uint32_t first_unsent_record(const struct world *world, uint32_t record)
{
    while (record && record_of(world, record)->broker)
        record = record_of(world, record)->next;
    return record;
}

/* Removes the partition's oldest queued record and sets its outcome. If it was the last record of
 * its batch, the batch's buffer space is freed. */
static void finish_oldest_record(struct world *world, struct producer *producer,
                                 struct record_queue *backlog, enum request_result result,
                                 uint32_t broker)
{
    uint32_t record = backlog->oldest, next = record_of(world, record)->next;
    backlog->oldest = next;
    if (backlog->unsent == record)
        backlog->unsent = first_unsent_record(world, next);
    if (!next)
        backlog->batch_room = 0;
    producer->free_batches += !next || record_of(world, next)->opens_batch;
    if (!next || result == REQUEST_OK)
        backlog->last_error = REQUEST_OK;
    set_and_trace_record_outcome(world, record, result, broker);
}

static uint64_t oldest_record_expiry_ns(const struct world *world, const struct producer *producer,
                                        const struct record_queue *backlog)
{
    if (!backlog->oldest)
        return NS_MAX;
    const struct produced *oldest = record_of(world, backlog->oldest);
    return oldest->first_ns + oldest->blocked_ms * NS_PER_MS + producer->client.plan->give_up_ns;
}

static void add_to_ready_list(struct pipeline *pipeline, struct record_queue *backlog)
{
    *(pipeline->first_ready ? &pipeline->last_ready->next_ready : &pipeline->first_ready) = backlog;
    pipeline->last_ready = backlog;
    backlog->next_ready = NULL;
    backlog->ready = true;
}

static void remove_from_ready_list(struct pipeline *pipeline, struct record_queue *backlog)
{
    struct record_queue **link = &pipeline->first_ready, *before = NULL;
    for (; *link != backlog; link = &before->next_ready)
        before = *link;
    *link = backlog->next_ready;
    if (pipeline->last_ready == backlog)
        pipeline->last_ready = before;
    backlog->ready = false;
}

/* Returns true if the partition's next batch is a retry, and an older batch is still in flight. The
 * retry must then wait, to keep the order. */
static bool is_retry_behind_older_batch(const struct world *world,
                                        const struct record_queue *backlog)
{
    return backlog->unsent != backlog->oldest && record_of(world, backlog->unsent)->tries > 0;
}

/* Returns true if the partition has unsent records, a known leader and no back-off. A retry that
 * waits for an older batch normally makes the partition not ready. With acks=all (an idempotent
 * producer), the partition stays in the ready list instead, where it blocks the broker's other
 * partitions (Kafka's shouldStopDrainBatchesForPartition). */
static bool is_ready_to_send(const struct world *world, const struct producer *producer,
                             const struct record_queue *backlog)
{
    return backlog->unsent && backlog->known.leader && backlog->retry_ns <= world->state.now_ns &&
           (producer->client.plan->acks == ACKS_ALL ||
            !is_retry_behind_older_batch(world, backlog));
}

/* Updates whether the partition is listed as ready to send, and rearms its timer. Call it after
 * each change to the partition's queue. */
static void reschedule_backlog(struct world *world, struct producer *producer,
                               struct record_queue *backlog)
{
    uint32_t leader = backlog->known.leader;
    bool ready = is_ready_to_send(world, producer, backlog);
    if (ready || backlog->ready)
        raft_set_add(&producer->changed, leader);
    if (ready && !backlog->ready)
        add_to_ready_list(&producer->pipelines[leader], backlog);
    else if (!ready && backlog->ready)
        remove_from_ready_list(&producer->pipelines[leader], backlog);
    if (backlog->unsent && !leader)
        request_metadata_refresh(world, &producer->client);
    uint64_t due_ns = oldest_record_expiry_ns(world, producer, backlog);
    if (backlog->retry_ns > world->state.now_ns)
        due_ns = min_u64(due_ns, backlog->retry_ns);
    if (due_ns < backlog->timer_ns)
        client_arm_timer(
            world, &backlog->timer_ns, due_ns,
            timer_event(producer, RAFT_NONE, (uint64_t)(backlog - producer->backlogs)));
}

/* Updates the partition's known leader, and returns true if it changed. An older epoch is ignored.
 * A new leader is tried at once, without back-off (KIP-951). */
static bool update_leader(struct producer *producer, struct record_queue *backlog,
                          struct leader_and_epoch news)
{
    if (news.epoch < backlog->known.epoch ||
        (news.epoch == backlog->known.epoch && news.leader == backlog->known.leader))
        return false;
    if (backlog->ready) {
        remove_from_ready_list(&producer->pipelines[backlog->known.leader], backlog);
        raft_set_add(&producer->changed, backlog->known.leader);
    }
    if (news.leader)
        raft_set_add(&producer->client.brokers, news.leader);
    backlog->known = news;
    backlog->retry_ns = 0;
    return true;
}

/* ---- the buffer (BufferPool) ---- */

static uint32_t record_bytes(const struct producer *producer)
{
    return (uint32_t)producer->client.plan->bytes + RECORD_HEADER_BYTES;
}

/* Adds the record to its backlog. Returns false if it needs a new batch and the buffer is full. */
static bool try_append_record(struct world *world, struct producer *producer, uint32_t record)
{
    struct produced *produced = record_of(world, record);
    struct record_queue *backlog = backlog_of(producer, produced->partition);
    if (backlog->batch_room < record_bytes(producer)) {
        if (producer->free_batches == 0)
            return false;
        producer->free_batches--;
        produced->opens_batch = true;
        backlog->newest_batch = record;
        backlog->batch_room =
            (uint32_t)batch_buffer_bytes(producer->client.plan) - BATCH_HEADER_BYTES;
    }
    backlog->batch_room -= record_bytes(producer);
    produced->blocked_ms = (uint32_t)((world->state.now_ns - produced->first_ns) / NS_PER_MS);
    produced->next = 0;
    produced->after = backlog->oldest ? backlog->newest : 0;
    *(backlog->oldest ? &record_of(world, backlog->newest)->next : &backlog->oldest) = record;
    backlog->newest = record;
    if (!backlog->unsent)
        backlog->unsent = record;
    /* KafkaProducer.doSend wakes the sender for a new batch, or if several batches are queued. */
    if (record == backlog->newest_batch || backlog->unsent < backlog->newest_batch)
        producer->woke_ns = world->state.now_ns;
    reschedule_backlog(world, producer, backlog);
    return true;
}

/* Moves waiting records into the producer's buffer until it is full. Fails a record whose send()
 * has blocked for BLOCK_MAX_NS. */
static void append_blocked_records(struct world *world, struct producer *producer)
{
    struct blocked_records *blocked = &producer->blocked;
    while (blocked->oldest) {
        uint32_t record = blocked->oldest, next = record_of(world, record)->next;
        if (!try_append_record(world, producer, record)) {
            blocked->ever = true;
            if (world->state.now_ns < blocked->since_ns + BLOCK_MAX_NS) {
                client_arm_timer(world, &blocked->timer_ns, blocked->since_ns + BLOCK_MAX_NS,
                                 timer_event(producer, RAFT_NONE, BLOCKED_TIMER));
                return;
            }
            record_of(world, record)->next = 0;
            set_and_trace_record_outcome(world, record, REQUEST_BUFFER_FULL, RAFT_NONE);
        }
        blocked->oldest = next;
        blocked->since_ns = world->state.now_ns;
    }
}

/* ---- requests ---- */

/* Adds the backlog's next batch to the request that ends with *last. Returns the batch's size. With
 * acks=0, the batch's records count as acknowledged at once. */
static uint64_t add_batch_to_request(struct world *world, struct producer *producer,
                                     struct record_queue *backlog, uint32_t *last)
{
    uint64_t bytes = BATCH_HEADER_BYTES;
    uint32_t record = backlog->unsent;
    do {
        if (*last)
            record_of(world, *last)->with = record;
        struct produced *produced = record_of(world, record);
        produced->tries++;
        produced->broker = (uint16_t)backlog->known.leader;
        if (record == backlog->oldest)
            produced->after = 0;
        bytes += record_bytes(producer);
        *last = record;
        record = produced->next;
    } while (record && !record_of(world, record)->opens_batch);
    if (!record)
        backlog->batch_room = 0;
    backlog->unsent = first_unsent_record(world, record);
    while (producer->client.plan->acks == ACKS_NONE && backlog->oldest != record)
        finish_oldest_record(world, producer, backlog, REQUEST_OK, backlog->known.leader);
    return bytes;
}

/* Sends a produce request with one batch from each ready partition, as far as they fit (Kafka's
 * drainBatchesForOneNode). */
static void send_request(struct world *world, struct producer *producer, uint32_t broker)
{
    struct pipeline *pipeline = &producer->pipelines[broker];
    struct broker_link *link = &producer->client.links[broker];
    struct record_queue *backlog, *end = pipeline->last_ready;
    uint32_t first = pipeline->first_ready->unsent, last = 0;
    uint64_t bytes = 0;
    do {
        backlog = pipeline->first_ready;
        remove_from_ready_list(pipeline, backlog);
        bytes += add_batch_to_request(world, producer, backlog, &last);
        if (is_ready_to_send(world, producer, backlog))
            add_to_ready_list(pipeline, backlog);
    } while (backlog != end && !is_retry_behind_older_batch(world, pipeline->first_ready) &&
             bytes + batch_buffer_bytes(producer->client.plan) <= REQUEST_BYTES_MAX);
    struct request request = {.first = first,
                              .tries = record_of(world, first)->tries,
                              .awaited = first,
                              .sent_ns = world->state.now_ns};
    producer->woke_ns = world->state.now_ns;
    link_dial(world, &producer->client, broker);
    if (producer->client.plan->acks != ACKS_NONE) {
        pipeline->requests[link->requests++] = request;
        link->sent++;
    }
    pipeline_transmit(world, &request, broker, ANSWER_REQUEST);
}

/* Returns true if another request may be sent. After a disconnect, the first request stands in for
 * the connection attempt, and the other requests wait until that attempt succeeds. */
static bool can_send_request(const struct network_client *client, uint32_t broker)
{
    const struct broker_link *link = &client->links[broker];
    return link->failures > 0 ? link->requests == 0
                              : link->requests + (client->refresh.to == broker) < REQUESTS_MAX;
}

static uint64_t oldest_request_deadline_ns(const struct world *world,
                                           const struct producer *producer, uint32_t broker)
{
    uint64_t sent_ns = producer->pipelines[broker].requests[0].sent_ns;
    return producer->client.links[broker].requests
               ? link_deadline_ns(world, &producer->client, broker, sent_ns)
               : NS_MAX;
}

static uint64_t sleep_end_ns(const struct producer *producer)
{
    return producer->woke_ns + producer->client.plan->timeout_ns;
}

/* Returns true if the sender cannot be asleep. It polls while a metadata request waits for a
 * connection, and while a broker could take a batch that must wait for an older one. */
static bool is_sender_polling(const struct world *world, const struct producer *producer)
{
    const struct network_client *client = &producer->client;
    for (uint32_t broker = 1; broker <= world->state.node_count; broker++)
        if (producer->pipelines[broker].first_ready && client->links[broker].greeted &&
            can_send_request(client, broker))
            return true;
    return client->refresh.to && !client->links[client->refresh.to].greeted;
}

/* Sends produce requests to the broker while batches are ready and the connection allows it. Then
 * arms the timer for the request timeout or the end of the reconnect back-off. */
static void send_ready_batches(struct world *world, struct producer *producer, uint32_t broker)
{
    struct pipeline *pipeline = &producer->pipelines[broker];
    uint64_t due_ns = producer->client.links[broker].retry_ns;
    if (due_ns <= world->state.now_ns) {
        while (pipeline->first_ready && can_send_request(&producer->client, broker) &&
               !is_retry_behind_older_batch(world, pipeline->first_ready))
            send_request(world, producer, broker);
        due_ns = raft_set_has(&producer->overdue, broker)
                     ? sleep_end_ns(producer)
                     : oldest_request_deadline_ns(world, producer, broker);
    }
    if (due_ns < pipeline->timer_ns)
        client_arm_timer(world, &pipeline->timer_ns, due_ns, timer_event(producer, broker, 0));
}

/* Sends every request that may be sent now. */
static void send_all_ready_batches(struct world *world, struct producer *producer)
{
    for (uint32_t broker; (broker = raft_set_next(&producer->changed, 0));) {
        raft_set_remove(&producer->changed, broker);
        send_ready_batches(world, producer, broker);
        append_blocked_records(world, producer);
    }
}

/* If the sender is awake, closes the connections whose requests have timed out. Then sends what is
 * ready. Call it at the end of each producer event. */
static void run_sender(struct world *world, struct producer *producer)
{
    uint64_t now_ns = world->state.now_ns;
    append_blocked_records(world, producer);
    for (uint32_t broker;
         producer->woke_ns == now_ns && (broker = raft_set_next(&producer->overdue, 0));) {
        raft_set_remove(&producer->overdue, broker);
        raft_set_add(&producer->changed, broker);
        if (oldest_request_deadline_ns(world, producer, broker) <= now_ns)
            link_close(world, &producer->client, broker);
    }
    send_all_ready_batches(world, producer);
}

static void wake_sender(struct world *world, uint32_t number)
{
    producer_of(world, number)->woke_ns = world->state.now_ns;
    run_sender(world, producer_of(world, number));
}

/* Returns what an unacknowledged record is waiting for: a request in flight, or buffer space. */
struct blockage producer_blockage(const struct world *world, uint32_t record)
{
    const struct produced produced = *record_of(world, record);
    const struct producer *producer = producer_of(world, produced.client);
    const struct record_queue *backlog = backlog_of(producer, produced.partition);
    uint32_t broker = produced.broker;
    if (producer->blocked.oldest && record >= producer->blocked.oldest)
        return (struct blockage){.buffer_full = true};
    if (!broker && backlog->ready) {
        const struct record_queue *head = producer->pipelines[backlog->known.leader].first_ready;
        broker = head->unsent && is_retry_behind_older_batch(world, head)
                     ? record_of(world, head->oldest)->broker
                     : backlog->known.leader;
    }
    if (producer->client.links[broker].requests == 0)
        return (struct blockage){0};
    return (struct blockage){.request = producer->pipelines[broker].requests, .broker = broker};
}

/* ---- answers ---- */

/* Queues the record for a retry, or gives it up if it has used all its retries (Sender.canRetry).
 * The partition backs off only if the broker had accepted the connection; a failed dial has its own
 * back-off. A NOT_LEADER answer also triggers a metadata refresh. */
static void queue_record_for_retry(struct world *world, struct producer *producer, uint32_t record,
                                   uint32_t broker, enum request_result error)
{
    const struct produced *produced = record_of(world, record);
    struct record_queue *backlog = backlog_of(producer, produced->partition);
    if (!backlog->unsent || record < backlog->unsent)
        backlog->unsent = record;
    if (error != REQUEST_REJECTED) /* which only follows from an earlier record's error */
        backlog->last_error = (uint8_t)error;
    if (record == backlog->oldest && produced->attempts > producer->client.plan->retries) {
        finish_oldest_record(world, producer, backlog, error, broker);
    } else {
        world_emit(world, (struct record){.kind = RECORD_RETRIED,
                                          .peer = broker,
                                          .index = produced->client,
                                          .value = record,
                                          .detail = (uint8_t)error});
        if (record == backlog->oldest && backlog->known.leader == broker &&
            producer->client.links[broker].greeted)
            backlog->retry_ns =
                world->state.now_ns +
                client_backoff_ns(&producer->client, RETRY_BACKOFF_NS, ++backlog->failures);
    }
    if (error != REQUEST_NOT_LEADER)
        return;
    if (backlog->hinted.leader && backlog->hinted.epoch > backlog->known.epoch)
        update_leader(producer, backlog, backlog->hinted);
    request_metadata_refresh(world, &producer->client);
}

/* Returns the error that ended an attempt at this broker. */
static enum request_result error_of_attempt(const struct producer *producer, uint32_t broker,
                                            enum produce_answer answer)
{
    if (answer == ANSWER_NOTHING)
        return producer->pipelines[broker].timed_out ? REQUEST_TIMEOUT : REQUEST_NO_CONNECTION;
    if (answer == ANSWER_NOT_LEADER)
        return REQUEST_NOT_LEADER;
    if (answer == ANSWER_TOO_FEW)
        return REQUEST_TOO_FEW_REPLICAS;
    return answer == ANSWER_TIMED_OUT ? REQUEST_TIMEOUT : REQUEST_REJECTED;
}

/* Handles the end of one attempt to send a record. After a refusal or a lost connection, the record
 * is queued for a retry. An acknowledgement completes the record and the partition's earlier
 * records, because a broker stores records in order. */
static void finish_send_attempt(struct world *world, struct producer *producer, uint32_t record,
                                enum produce_answer answer)
{
    struct produced *produced = record_of(world, record);
    struct record_queue *backlog = backlog_of(producer, produced->partition);
    uint32_t broker = produced->broker;
    bool pending = produced->outcome == PRODUCE_PENDING;
    produced->with = produced->broker = 0;
    produced->answer = ANSWER_REQUEST;
    if (answer != ANSWER_NOTHING)
        world_emit(world, (struct record){.kind = RECORD_DELIVERED,
                                          .message = RAFT_MSG_PRODUCE_REPLY,
                                          .peer = broker,
                                          .reject = answer != ANSWER_ACKED,
                                          .index = produced->partition,
                                          .value = record});
    if (answer == ANSWER_ACKED) {
        while (backlog->oldest && backlog->oldest <= record)
            finish_oldest_record(world, producer, backlog, REQUEST_OK, broker);
        backlog->failures = 0;
    } else if (pending) {
        queue_record_for_retry(world, producer, record, broker,
                               error_of_attempt(producer, broker, answer));
    }
    reschedule_backlog(world, producer, backlog);
}

/* Removes the oldest request in flight to the broker. Unless the request was `answered`, its
 * pending records are queued for a retry. */
static void complete_request(struct world *world, struct producer *producer, uint32_t broker,
                             bool answered)
{
    struct request *requests = producer->pipelines[broker].requests;
    bool was_sent = producer->client.links[broker].greeted && !requests[0].found_closed;
    for (uint32_t record = requests[0].first, next; record; record = next) {
        struct produced *produced = record_of(world, record);
        if (was_sent && produced->attempts < UINT16_MAX)
            produced->attempts++;
        next = produced->with;
        finish_send_attempt(world, producer, record, answered ? produced->answer : ANSWER_NOTHING);
    }
    uint32_t count = --producer->client.links[broker].requests;
    memmove(requests, requests + 1, count * sizeof *requests);
    if (count == 0)
        producer->pipelines[broker].broken = false;
    raft_set_add(&producer->changed, broker);
}

static void fail_all_requests(struct world *world, struct producer *producer, uint32_t broker)
{
    struct broker_link *link = &producer->client.links[broker];
    struct pipeline *pipeline = &producer->pipelines[broker];
    uint64_t deadline_ns = pipeline->requests[0].sent_ns + producer->client.plan->timeout_ns;
    pipeline->timed_out = link->greeted && deadline_ns <= world->state.now_ns;
    while (link->requests > 0)
        complete_request(world, producer, broker, false);
    while (link->answered < link->sent)
        link_count_answer(world, &producer->client, broker);
}

/* Fails producer `number`'s requests to the broker, and sends what can now be sent. */
static void on_broker_disconnected(struct world *world, uint32_t number, uint32_t broker)
{
    struct producer *producer = producer_of(world, number);
    pipeline_on_close(world, producer, broker);
    fail_all_requests(world, producer, broker);
    wake_sender(world, number);
}

/* If the connection to the partition's old leader is not ready yet, fails the requests on it, which
 * queues their records again. A real producer would not have sent those records yet, so they can
 * still go to the new leader. */
static void requeue_if_dialing_old_leader(struct world *world, struct producer *producer,
                                          const struct record_queue *backlog)
{
    uint32_t broker = backlog->oldest ? record_of(world, backlog->oldest)->broker : RAFT_NONE;
    if (broker && broker != backlog->known.leader && !producer->client.links[broker].greeted)
        fail_all_requests(world, producer, broker);
}

/* Applies a metadata reply to the producer's partitions, and sends what can now be sent. Returns
 * true if a known leader changed. */
static bool apply_new_metadata(struct world *world, uint32_t number)
{
    struct producer *producer = producer_of(world, number);
    struct refresh *refresh = &producer->client.refresh;
    bool news = false, unprocessed = refresh->unprocessed;
    refresh->unprocessed = false;
    raft_set_add(&producer->changed, refresh->to);
    refresh->to = RAFT_NONE;
    for (uint32_t i = 0, count = producer->client.topic->count; i < count; i++) {
        struct record_queue *backlog = &producer->backlogs[i];
        if (unprocessed && update_leader(producer, backlog, producer->client.listed[i])) {
            news = true;
            requeue_if_dialing_old_leader(world, producer, backlog);
        }
        if (backlog->unsent && !backlog->ready)
            reschedule_backlog(world, producer, backlog);
    }
    wake_sender(world, number);
    return news;
}

/* ---- events ---- */

void producer_tick(struct world *world, uint32_t number)
{
    struct brokers *brokers = world->state.brokers;
    struct producer *producer = producer_of(world, number);
    struct blocked_records *blocked = &producer->blocked;
    uint32_t sequence = producer->sequence++;
    uint32_t partition = producer->client.topic->first + sequence % producer->client.topic->count;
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
    if (!blocked->oldest)
        blocked->since_ns = world->state.now_ns;
    *(blocked->oldest ? &record_of(world, blocked->newest)->next : &blocked->oldest) = record;
    blocked->newest = record;
    if (world->state.now_ns >= producer->client.refresh.stale_ns)
        request_metadata_refresh(world, &producer->client);
    run_sender(world, producer);
}

/* If the timer is due now, clears it and returns true. Returns false for an outdated timer
 * event. */
static bool clear_timer_if_due(const struct world *world, uint64_t *timer_ns)
{
    if (*timer_ns != world->state.now_ns)
        return false;
    *timer_ns = NS_MAX;
    return true;
}

/* Notes a request to the broker that has timed out. Returns true if the sender notices it now. */
static bool on_connection_timer(const struct world *world, struct producer *producer,
                                uint32_t broker)
{
    uint64_t now_ns = world->state.now_ns;
    clear_timer_if_due(world, &producer->pipelines[broker].timer_ns);
    raft_set_add(&producer->changed, broker);
    if (oldest_request_deadline_ns(world, producer, broker) > now_ns)
        return false;
    raft_set_add(&producer->overdue, broker);
    return sleep_end_ns(producer) <= now_ns || !producer->client.links[broker].greeted ||
           is_sender_polling(world, producer);
}

/* Returns why the partition's oldest record has expired. A record that was never sent has waited
 * for those before it, and so has their error. */
static enum request_result error_at_expiry(const struct record_queue *backlog)
{
    if (!backlog->known.leader)
        return REQUEST_NO_LEADER;
    return backlog->last_error == REQUEST_OK ? REQUEST_TIMEOUT : backlog->last_error;
}

/* Gives up the partition's expired records. Returns true if the sender wakes, because a batch has
 * expired or a back-off has ended. */
static bool on_backlog_timer(struct world *world, struct producer *producer,
                             struct record_queue *backlog)
{
    bool wakes = backlog->retry_ns == world->state.now_ns;
    while (oldest_record_expiry_ns(world, producer, backlog) <= world->state.now_ns) {
        wakes |= record_of(world, backlog->oldest)->opens_batch;
        finish_oldest_record(world, producer, backlog, error_at_expiry(backlog), RAFT_NONE);
    }
    reschedule_backlog(world, producer, backlog);
    return wakes;
}

/* Handles an event from timer_event, and then runs the sender. */
static void on_producer_timer(struct world *world, struct producer *producer, uint32_t broker,
                              uint64_t index)
{
    bool wakes = false;
    if (broker)
        wakes = on_connection_timer(world, producer, broker);
    else if (index == BLOCKED_TIMER)
        clear_timer_if_due(world, &producer->blocked.timer_ns);
    else if (clear_timer_if_due(world, &producer->backlogs[index].timer_ns))
        wakes = on_backlog_timer(world, producer, &producer->backlogs[index]);
    if (wakes)
        producer->woke_ns = world->state.now_ns;
    run_sender(world, producer);
}

/* Handles a produce reply, a lost message or a connection reset, and then runs the sender. Requests
 * complete in order; over TCP, a reply out of order closes the connection. */
static void on_reply_or_connection_failure(struct world *world, struct producer *producer,
                                           const struct event *event)
{
    uint32_t broker = event->node;
    const struct broker_link *link = &producer->client.links[broker];
    struct request *request = pipeline_find_request(producer, event);
    if (event->input == ANSWER_NOTHING) {
        if (request ||
            (producer->client.plan->acks == ACKS_NONE && link->retry_ns <= world->state.now_ns))
            link_close(world, &producer->client, broker);
    } else if (request && event->input == ANSWER_LOST) {
        pipeline_retransmit(world, producer, request, broker);
    } else if (request && world->state.tcp && request != producer->pipelines[broker].requests) {
        link_close(world, &producer->client, broker);
    } else if (request) {
        producer->woke_ns = world->state.now_ns;
        request->stage = REQUEST_RETURNED;
        while (link->requests && producer->pipelines[broker].requests[0].stage == REQUEST_RETURNED)
            complete_request(world, producer, broker, true);
        if (producer->client.refresh.wanted)
            send_waiting_metadata_request(world, &producer->client);
    }
    run_sender(world, producer);
}

void producer_event(struct world *world, struct event *event)
{
    uint32_t number = (uint32_t)event->number;
    struct producer *producer =
        producer_of(world, event->input == ANSWER_DUE ? number : record_of(world, number)->client);
    if (event->input == ANSWER_REQUEST)
        pipeline_on_request_arrival(world, producer, event);
    else if (event->input == ANSWER_DUE && event->number >> 32 == BROKER_TIMER)
        pipeline_on_broker_timer(world, producer, event);
    else if (event->input == ANSWER_DUE)
        on_producer_timer(world, producer, event->node, event->number >> 32);
    else
        on_reply_or_connection_failure(world, producer, event);
}
