#include "sim/explain/deliveries.h"

#include <stdlib.h>

#include "sim/cluster/brokers/producer.h"
#include "sim/explain/standstill.h"
#include "sim/observe/judge/partition_health.h"

#define RESOLUTION_NS (20 * NS_PER_MS)

/* The progress of one Kafka record. A partition's unacknowledged records form a linked list. */
struct pending_record {
    uint64_t sent_ns;
    uint32_t next; /* the number of the next record in the list; 0 if there is none yet */
    uint16_t broker, stage;
};

struct pending_queue {
    uint32_t oldest, newest; /* record numbers; oldest is 0 if the queue is empty */
    struct delivery now;
};

/* Returns the table entry of the Kafka record with this number. Grows the table if needed. */
static struct pending_record *get_or_add_pending_record(struct deliveries *all, uint64_t record)
{
    static const struct row_type type = {.size = sizeof(struct pending_record)};
    return packed_at_or_grow(&all->records, &type, record - 1);
}

/* Returns a bit mask of the followers that the leader is waiting for. These include replicas that
 * are about to join the ISR. */
static uint16_t followers_behind(const struct cluster_state *cluster, uint32_t broker,
                                 uint32_t partition)
{
    const struct replica *replica = broker_replica(cluster, broker, partition);
    if (!replica || !replica->leads || !replica->leadership->waiting_count)
        return 0;
    const struct world *world = world_of(cluster);
    const struct leadership *leader = replica->leadership;
    uint16_t behind = 0;
    for (uint16_t set = partition_known(world, broker, partition)->replicas; set;
         set &= (uint16_t)(set - 1)) {
        uint32_t position = (uint32_t)__builtin_ctz(set);
        if (position == replica->position ||
            leader->followers[position].end >= leader->waiting[leader->waiting_first].end)
            continue;
        if ((leader->isr | leader->asked_isr) & metadata_at(position) ||
            in_sync_awaits(world, replica, position))
            behind |= metadata_at(position);
    }
    return behind;
}

static bool waits_for_disk(const struct data_disk *disk, uint32_t record)
{
    for (size_t i = 0; i < disk->count; i++)
        if (disk->items[i].record == record)
            return true;
    return false;
}

/* Sets now->stage to what a stuck Kafka record is waiting for at its broker, such as the disk or a
 * follower. The broker is busy with the record `awaited`, which may be of the stuck record's
 * own partition. If that work waits for a follower that is in the ISR of both partitions, the stuck
 * record counts as waiting for the follower, not as queued. */
static void classify_wait_at_broker(const struct cluster_state *cluster, struct delivery *now,
                                    uint32_t awaited)
{
    bool is_storing = !node_is_paused(cluster->nodes[now->broker]) &&
                      waits_for_disk(&cluster->brokers->items[now->broker].disk, awaited);
    if (is_storing || !broker_runs(cluster, now->broker)) {
        now->stage = is_storing ? DELIVERY_STORING : DELIVERY_RECEIVED;
        return;
    }
    uint32_t busy_partition = produced_at(cluster->brokers, awaited)->partition;
    const struct metadata_layout *layout = &cluster->scenario->layout;
    const struct replica *own = broker_replica(cluster, now->broker, now->partition);
    uint16_t behind = followers_behind(cluster, now->broker, busy_partition);
    uint32_t follower = RAFT_NONE;
    if (busy_partition == now->partition)
        now->behind = behind;
    for (uint16_t set = behind; set; set &= (uint16_t)(set - 1)) {
        follower = metadata_replica(layout, busy_partition, (uint32_t)__builtin_ctz(set));
        if (own && own->leads)
            now->behind |= own->leadership->isr & metadata_bit(layout, now->partition, follower);
    }
    if (now->behind) {
        now->stage = DELIVERY_REPLICATING;
    } else if (busy_partition == now->partition) {
        now->stage = DELIVERY_RECEIVED;
    } else {
        now->stage = DELIVERY_QUEUED;
        now->ahead = busy_partition;
        now->follower = follower;
    }
}

/* Returns where the partition's oldest unacknowledged Kafka record is waiting now. */
static struct delivery current_delivery(struct deliveries *all, const struct cluster_state *cluster,
                                        uint32_t partition)
{
    struct delivery now = {.from_ns = cluster->now_ns, .partition = partition};
    uint32_t oldest = all->pending[partition].oldest;
    if (!oldest)
        return now;
    struct pending_record *record = get_or_add_pending_record(all, oldest);
    /* A rejection no longer holds a record up once that broker has stopped. */
    if (record->stage == DELIVERY_REFUSED && !cluster->nodes[record->broker]->running)
        record->stage = DELIVERY_UNSENT;
    now.client = produced_at(cluster->brokers, oldest)->client;
    now.sent_ns = record->sent_ns;
    now.broker = record->broker;
    now.stage = record->stage;
    struct blockage blockage = producer_blockage(world_of(cluster), oldest);
    if (blockage.buffer_full)
        now.stage = DELIVERY_BLOCKED;
    if (!blockage.request)
        return now;
    now.broker = (uint16_t)blockage.broker;
    now.sent_ns = blockage.request->sent_ns;
    /* A paused broker reads no request, although the network delivers it. */
    bool is_up = cluster->nodes[now.broker]->running;
    bool is_paused = is_up && !broker_runs(cluster, now.broker);
    if (blockage.request->stage > REQUEST_HANDLED)
        now.stage = DELIVERY_REPLIED;
    else if (blockage.request->stage < REQUEST_HANDLED)
        now.stage = is_paused ? DELIVERY_RECEIVED : DELIVERY_SENT;
    else if (!is_up)
        now.stage = DELIVERY_RECEIVED;
    else
        classify_wait_at_broker(cluster, &now, blockage.request->awaited);
    return now;
}

/* Checks where the partition's oldest unacknowledged Kafka record is waiting now, such as in the
 * producer or at the broker's disk. If that place has changed, or a record has just been
 * `acknowledged`, stores the wait that just ended, unless it was shorter than RESOLUTION_NS. */
static void update_delivery_stage(struct deliveries *all, const struct cluster_state *cluster,
                                  uint32_t partition, bool acknowledged)
{
    struct delivery *last = &all->pending[partition].now;
    struct delivery now = current_delivery(all, cluster, partition);
    if (!acknowledged && is_same_delivery_stage(last, &now)) {
        now.from_ns = last->from_ns;
    } else if (last->stage && cluster->now_ns - last->from_ns >= RESOLUTION_NS) {
        last->to_ns = cluster->now_ns;
        all->items = make_room(all->items, &all->room, all->count + 1, sizeof *all->items);
        all->items[all->count++] = *last;
    }
    *last = now;
}

static void enqueue_pending_record(struct deliveries *all, struct pending_queue *queue,
                                   uint32_t record)
{
    get_or_add_pending_record(all, record)->stage = DELIVERY_UNSENT;
    if (queue->oldest)
        get_or_add_pending_record(all, queue->newest)->next = record;
    else
        queue->oldest = record;
    queue->newest = record;
}

/* Removes an acknowledged or expired Kafka record from its partition's queue. An expired record's
 * request may still be in flight and hold up the producer's next record. So the next record
 * inherits the expired record's broker, send time and stage, unless it was sent at least as
 * recently. */
static void dequeue_finished_record(struct deliveries *all, const struct cluster_state *cluster,
                                    const struct record *outcome)
{
    struct pending_queue *queue = &all->pending[outcome->index];
    struct pending_record done = *get_or_add_pending_record(all, outcome->value);
    uint32_t next = produced_at(cluster->brokers, outcome->value)->next;
    if (outcome->kind == RECORD_PRODUCE_GIVEN_UP && next &&
        get_or_add_pending_record(all, next)->sent_ns < done.sent_ns) {
        done.next = get_or_add_pending_record(all, next)->next;
        *get_or_add_pending_record(all, next) = done;
    }
    get_or_add_pending_record(all, outcome->value)->stage = DELIVERY_NONE;
    while (queue->oldest && !get_or_add_pending_record(all, queue->oldest)->stage)
        queue->oldest = get_or_add_pending_record(all, queue->oldest)->next;
}

/* Updates where a Kafka record is waiting, after its produce request or reply was sent or
 * delivered. Sending a request also stores the broker and the time; messages of other brokers are
 * ignored. */
static void update_stage_from_message(struct pending_record *pending, const struct record *message)
{
    bool request = message->message == RAFT_MSG_PRODUCE, sent = message->kind == RECORD_SENT;
    uint16_t broker = (uint16_t)(request == sent ? message->peer : message->node);
    if (request && sent) {
        pending->broker = broker;
        pending->sent_ns = message->at_ns;
    }
    if (!pending->stage || broker != pending->broker)
        return;
    if (request)
        pending->stage = sent ? DELIVERY_SENT : DELIVERY_RECEIVED;
    /* at DELIVERY_SENT, a reply is for an earlier attempt */
    else if (pending->stage != DELIVERY_SENT)
        pending->stage = sent || !message->reject ? DELIVERY_REPLIED : DELIVERY_REFUSED;
}

/* Enqueues, advances or dequeues the Kafka record that the trace event is about. Then rechecks
 * where its partition's oldest record is waiting. */
static void observe_produce_event(void *state, const struct cluster_state *cluster,
                                  const struct record *record)
{
    struct deliveries *all = state;
    if (record->kind == RECORD_SENT || record->kind == RECORD_DELIVERED)
        update_stage_from_message(get_or_add_pending_record(all, record->value), record);
    else if (record->kind != RECORD_PRODUCED)
        dequeue_finished_record(all, cluster, record);
    else if (produced_at(cluster->brokers, record->value)->acks != ACKS_NONE)
        enqueue_pending_record(all, &all->pending[record->index], (uint32_t)record->value);
    update_delivery_stage(all, cluster, (uint32_t)record->index, record->kind == RECORD_ACKED);
}

static void store_metadata_request(struct deliveries *all, struct metadata_request request)
{
    all->lookups =
        make_room(all->lookups, &all->lookup_room, all->lookup_count + 1, sizeof request);
    all->lookups[all->lookup_count++] = request;
}

/* Tracks each producer's latest metadata request, and stores those that were slow or timed out. */
static void track_metadata_request(void *state, const struct cluster_state *cluster,
                                   const struct record *record)
{
    struct deliveries *all = state;
    if (cluster->scenario->clients[record->index - 1].kind != CLIENT_PRODUCES)
        return;
    struct metadata_request last = all->lookups[record->index - 1];
    if (record->kind == RECORD_DELIVERED && record->message == RAFT_MSG_METADATA_REPLY) {
        all->lookups[record->index - 1].broker = 0;
        last.to_ns = record->at_ns;
        if (last.broker == record->peer && last.to_ns - last.from_ns >= LONG_WAIT_NS)
            store_metadata_request(all, last);
    }
    if (record->kind != RECORD_SENT || record->message != RAFT_MSG_METADATA ||
        record->value == last.number)
        return;
    all->lookups[record->index - 1] = (struct metadata_request){
        record->at_ns, 0, record->value, (uint32_t)record->index, record->peer, false};
    if (!last.broker)
        return;
    /* A client gives up on a request by closing its connection. */
    const struct network_client *client = cluster->brokers->clients[record->index - 1];
    last.to_ns = client->links[last.broker].closed_ns;
    last.timed_out = last.to_ns >= last.from_ns + client->plan->timeout_ns;
    if (last.timed_out)
        store_metadata_request(all, last);
}

/* Rechecks where each partition's oldest unacknowledged Kafka record is waiting. Polling is needed
 * because no trace event reports a follower's progress. Polls less often when there are many
 * partitions. */
static void poll_partitions(void *state, const struct cluster_state *cluster,
                            const struct record *record)
{
    struct deliveries *all = state;
    uint32_t count = cluster->scenario->layout.partition_count;
    if (record->kind != RECORD_END && cluster->now_ns < all->next_poll_ns)
        return;
    all->next_poll_ns = cluster->now_ns + count * NS_PER_MS / 50;
    for (uint32_t partition = 0; partition < count; partition++) {
        if (record->kind == RECORD_END)
            all->pending[partition].oldest = 0;
        if (all->pending[partition].now.stage)
            update_delivery_stage(all, cluster, partition, false);
    }
}

void deliveries_open(struct deliveries *all, const struct cluster_state *cluster)
{
    all->pending = allocate(cluster->scenario->layout.partition_count, sizeof *all->pending);
    cluster_subscribe(
        cluster,
        KINDS(RECORD_PRODUCED, RECORD_SENT, RECORD_DELIVERED, RECORD_ACKED,
              RECORD_PRODUCE_GIVEN_UP),
        (struct subscription){.observe = observe_produce_event,
                              .state = all,
                              .messages = RAFT_MSG_BIT(PRODUCE) | RAFT_MSG_BIT(PRODUCE_REPLY)});
    cluster_subscribe(cluster, KINDS(RECORD_SENT, RECORD_END),
                      (struct subscription){.observe = poll_partitions, .state = all});
    all->lookup_count = all->lookup_room = cluster->scenario->client_count;
    all->lookups = allocate(all->lookup_room, sizeof *all->lookups);
    cluster_subscribe(
        cluster, KINDS(RECORD_SENT, RECORD_DELIVERED),
        (struct subscription){.observe = track_metadata_request,
                              .state = all,
                              .messages = RAFT_MSG_BIT(METADATA) | RAFT_MSG_BIT(METADATA_REPLY)});
}

void deliveries_close(struct deliveries *all)
{
    free(all->items);
    free(all->pending);
    free(all->lookups);
    packed_close(&all->records);
}

const struct metadata_request *find_slow_metadata_request(const struct deliveries *all,
                                                          const struct delivery *stuck)
{
    bool lacks_leader = stuck->stage == DELIVERY_UNSENT || stuck->stage == DELIVERY_SENT ||
                        stuck->stage == DELIVERY_REFUSED;
    for (size_t i = 0; i < all->lookup_count; i++) {
        const struct metadata_request *one = &all->lookups[i];
        if (one->client == stuck->client && one->to_ns > stuck->from_ns &&
            one->to_ns <= stuck->to_ns &&
            (lacks_leader || (one->timed_out && one->from_ns >= stuck->from_ns)))
            return one;
    }
    return NULL;
}
