/* Copies the partition state of real brokers, and the Kafka records of real producers, into the
 * simulator's structures, so that the same checks and metrics can read them. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/cluster/brokers/broker.h"
#include "sim/live/driver/parts.h"

/* Records that a broker began or ceased to lead a partition, and emits `record`. Does nothing if
 * the replica is already in that state. */
static void update_partition_leadership(struct world *world, struct record record)
{
    struct replica *replica = broker_replica(&world->state, record.node, (uint32_t)record.index);
    bool leads = record.kind == RECORD_PARTITION_LED;
    if (!replica || (leads == replica->leads && (!leads || replica->epoch == record.term)))
        return;
    replica->leads = leads;
    replica->epoch = record.term ? (uint32_t)record.term : replica->epoch;
    world_emit(world, record);
}

/* Applies a RECORD_PARTITION_CHANGED event. The event gives the ISR by broker id, but the metadata
 * stores it by position among the replicas. */
static void apply_partition_change(struct world *world, struct record record)
{
    struct brokers *brokers = world->state.brokers;
    uint32_t partition = (uint32_t)record.index;
    uint16_t isr = 0;
    for (uint32_t id = 1; id <= world->state.node_count; id++)
        if (record.value >> (id - 1) & 1)
            isr |= metadata_bit(brokers->layout, partition, id);
    for (uint32_t id = 1; id <= world->state.node_count; id++)
        brokers->items[id].metadata.partitions[partition] =
            (struct metadata_partition){.leader_epoch = (uint32_t)record.term,
                                        .leader = (uint16_t)record.peer,
                                        .isr = isr,
                                        .replicas = metadata_all(brokers->layout, partition),
                                        .assigned = true,
                                        .has_isr = true};
    record.value = 0;
    world_emit(world, record);
}

void partitions_apply_record(struct live *live, struct record record)
{
    if (!live->world->state.brokers)
        return;
    if (record.kind == RECORD_PARTITION_LED || record.kind == RECORD_PARTITION_LEFT)
        update_partition_leadership(live->world, record);
    else if (record.kind == RECORD_PARTITION_CHANGED)
        apply_partition_change(live->world, record);
    else
        world_emit(live->world, record);
}

void partitions_set_produce_outcome(struct live *live, uint64_t number, enum call_outcome outcome)
{
    struct brokers *brokers = live->world->state.brokers;
    if (number < 1 || number > brokers->records.count)
        return;
    struct produced *produced = produced_at(brokers, number);
    if (produced->outcome != PRODUCE_PENDING)
        return;
    produced->outcome = outcome == CALL_OK ? PRODUCE_ACKED : PRODUCE_UNKNOWN;
    /* Kafka's producer gives a queued record up at its delivery timeout. */
    enum request_result error = outcome == CALL_REFUSED ? REQUEST_REJECTED : REQUEST_TIMEOUT;
    if (outcome != CALL_OK)
        world_emit(live->world, (struct record){.kind = RECORD_REQUEST_FAILED,
                                                .index = produced->client,
                                                .value = number,
                                                .detail = (uint8_t)error});
    world_emit(live->world,
               (struct record){.kind = outcome == CALL_OK ? RECORD_ACKED : RECORD_PRODUCE_GIVEN_UP,
                               .index = produced->partition,
                               .value = number});
}

void partitions_handle_consumed(struct live *live, const char *words)
{
    const struct cluster_state *cluster = &live->world->state;
    char *rest;
    uint64_t number = strtoull(words, &rest, 10), client = strtoull(rest, NULL, 10);
    if (client >= 1 && client <= cluster->scenario->client_count &&
        cluster->scenario->clients[client - 1].kind == CLIENT_CONSUMES && number >= 1 &&
        number <= cluster->brokers->records.count)
        world_emit(live->world,
                   (struct record){.kind = RECORD_CONSUMED, .index = client, .value = number});
}

static bool send_to_clients(struct live *live, const char *line)
{
    return lab_send(live->lab, live->world->state.node_count + 1, line, strlen(line));
}

void partitions_start_clients(struct live *live)
{
    if (live->world->state.brokers)
        send_to_clients(live, "begin\n");
}

void partitions_read_leader_logs(struct live *live)
{
    const struct cluster_state *cluster = &live->world->state;
    for (uint32_t i = 0; i < cluster->scenario->layout.partition_count && !live->facts.failed;
         i++) {
        struct write_ids ids = {0};
        uint32_t leader = partition_leader(cluster, i);
        if (leader && !live->plan.server->system->read_partition(&live->deployment, leader, i, &ids,
                                                                 &live->facts.failure))
            live_fail(live, leader);
        for (size_t k = 0; k < ids.count; k++) {
            struct replica *replica = broker_replica(cluster, leader, i);
            must(ids.items[k] <= cluster->brokers->records.count);
            *(struct replica_record *)packed_add(&replica->log, &replica_record_type) =
                (struct replica_record){.record = ids.items[k]};
            replica->end++;
        }
        free(ids.items);
    }
}

/* ---- hooks ---- */

/* Sends a producer's next Kafka record. The producer cycles through the partitions of its topic. */
static void produce_next_record(struct world *world, struct event *event)
{
    struct live *live = world->processes->self;
    struct brokers *brokers = world->state.brokers;
    uint32_t client = (uint32_t)event->number,
             sequence = (uint32_t)world->clients[client - 1].ticks;
    const struct client_plan *plan = &world->state.scenario->clients[client - 1];
    if (plan->kind != CLIENT_PRODUCES)
        return; /* a real consumer polls by itself */
    const struct metadata_topic *topic = &brokers->layout->topics[plan->topic];
    uint32_t partition = topic->first + sequence % topic->count;
    uint32_t number = produced_add(
        brokers,
        (struct produced){.partition = partition,
                          .client = client,
                          .sequence = sequence,
                          .tries = 1,
                          .acks = (uint8_t)plan->acks,
                          .outcome = plan->acks == ACKS_NONE ? PRODUCE_ACKED : PRODUCE_PENDING,
                          .first_ns = world->state.now_ns});
    world_emit(world,
               (struct record){.kind = RECORD_PRODUCED, .index = partition, .value = number});
    world_emit(world, (struct record){.kind = RECORD_SENT,
                                      .message = RAFT_MSG_PRODUCE,
                                      .index = partition,
                                      .value = number});
    char line[80];
    snprintf(line, sizeof line, "write %u %u %" PRIu64 " %u\n", number, partition, plan->bytes,
             client);
    if (!send_to_clients(live, line))
        partitions_set_produce_outcome(live, number, CALL_REFUSED);
}

/* Logs show only what the active controller committed, so every node holds that metadata from the
 * start of the run, and keeps it across restarts. */
static void open_brokers(struct world *world)
{
    broker_hooks.open(world);
    struct brokers *brokers = world->state.brokers;
    for (uint32_t id = 1; brokers && id <= world->state.scenario->node_count; id++)
        metadata_open(&brokers->items[id].metadata, brokers->layout);
}

static void end_partition_leaderships(struct world *world, struct node *node)
{
    const struct replica_list *held = &world->state.brokers->items[node->state.id].held;
    for (size_t i = 0; i < held->count; i++)
        update_partition_leadership(world, (struct record){.kind = RECORD_PARTITION_LEFT,
                                                           .node = node->state.id,
                                                           .index = held->items[i]->partition});
}

/* Real brokers react to the following events by themselves, and their logs report the result. */

static void ignore_node_event(struct world *world, struct node *node)
{
    (void)world, (void)node;
}

static void ignore_wipe(struct world *world, uint32_t id)
{
    (void)world, (void)id;
}

static void ignore_applied_entries(struct world *world, struct node *node, uint64_t from,
                                   uint64_t to, bool discarded)
{
    (void)world, (void)node, (void)from, (void)to, (void)discarded;
}

static void ignore_dropped_command(struct world *world, struct node *node, uint64_t command)
{
    (void)world, (void)node, (void)command;
}

static void ignore_disconnect(struct world *world, struct node *node, uint32_t peer, uint64_t kinds)
{
    (void)world, (void)node, (void)peer, (void)kinds;
}

static void ignore_cache_loss(struct world *world, uint32_t id, enum cache_loss loss)
{
    (void)world, (void)id, (void)loss;
}

static void ignore_packet(struct world *world, struct node *node, const struct packet *packet)
{
    (void)world, (void)node, (void)packet;
}

/* A real broker performs its own controlled shutdown after SIGTERM. */
static bool never_delay_shutdown(struct world *world, struct node *node)
{
    (void)world, (void)node;
    return false;
}

/* `live` refuses a scenario that waits for the health of real brokers. */
static enum health_status assume_healthy(const struct cluster_state *cluster, uint32_t id)
{
    (void)cluster, (void)id;
    return HEALTH_GOOD;
}

struct broker_hooks partitions_hooks(void)
{
    /* The world calls these without a check. tests/unit/test_live_actions.c fails if one is
     * NULL. */
    return (struct broker_hooks){.open = open_brokers,
                                 .close = broker_hooks.close,
                                 .start = ignore_node_event,
                                 .stop = end_partition_leaderships,
                                 .resume = ignore_node_event,
                                 .wipe = ignore_wipe,
                                 .apply = ignore_applied_entries,
                                 .role = ignore_node_event,
                                 .dropped = ignore_dropped_command,
                                 .leaves = never_delay_shutdown,
                                 .stays = ignore_node_event,
                                 .disconnected = ignore_disconnect,
                                 .disk_changed = ignore_node_event,
                                 .lose_cache = ignore_cache_loss,
                                 .receive = ignore_packet,
                                 .event = produce_next_record,
                                 .obstacle = assume_healthy,
                                 .partition_leader = broker_hooks.partition_leader,
                                 .partition_followers = broker_hooks.partition_followers};
}
