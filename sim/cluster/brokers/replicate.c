/* How partitions are replicated in Chronik: the leader pushes, and followers take what comes. */
#include "sim/cluster/brokers/parts.h"
#include "sim/cluster/world/net.h"

#define SWEEP_NS (500 * NS_PER_MS)
enum { BATCH_MAX = 500 }; /* records in one message */

/* The body of a batch, which its records follow, or of the reply. The label has: term, the leader
 * epoch; index, the offset where the records begin, or a log's end; log_term, the epoch before it;
 * commit, the high watermark. */
struct broker_body {
    uint32_t partition, count;
};

/* ---- writes that wait for followers ---- */

static void schedule_sweep(struct world *world, struct node *node)
{
    struct broker *broker = broker_of(world, node->state.id);
    if (broker->sweeping || broker->busy_count == 0)
        return;
    broker->sweeping = true;
    broker_timer(world, node, BROKER_SWEEP, world->state.now_ns + SWEEP_NS, ++broker->sweep);
}

static void list_if_writes_wait(struct world *world, struct node *node,
                                const struct replica *replica)
{
    struct broker *broker = broker_of(world, node->state.id);
    if (replica->leadership->listed || replica->leadership->waiting_count == 0)
        return;
    replica->leadership->listed = true;
    broker->busy =
        make_room(broker->busy, &broker->busy_room, broker->busy_count + 1, sizeof *broker->busy);
    broker->busy[broker->busy_count++] = replica->partition;
    schedule_sweep(world, node);
}

void replicate_sweep(struct world *world, struct node *node)
{
    struct broker *broker = broker_of(world, node->state.id);
    size_t kept = 0;
    for (size_t i = 0; i < broker->busy_count; i++) {
        struct leadership *leadership =
            broker_replica(&world->state, node->state.id, broker->busy[i])->leadership;
        leadership->listed = leadership->waiting_count > 0;
        if (leadership->listed)
            broker->busy[kept++] = broker->busy[i];
    }
    broker->busy_count = kept;
    for (size_t i = 0; i < kept; i++)
        replica_expire(world, node, broker->busy[i]);
    broker->sweeping = false;
    schedule_sweep(world, node);
}

/* ---- the leader ---- */

static void send_records(struct world *world, struct node *node, uint32_t partition,
                         uint32_t position)
{
    const struct replica *replica = broker_replica(&world->state, node->state.id, partition);
    struct follower *follower = &replica->leadership->followers[position];
    uint64_t begin = follower->sent, count = replica->end - begin;
    if (count > BATCH_MAX)
        count = BATCH_MAX;
    struct {
        struct broker_body body;
        struct replica_record records[BATCH_MAX];
    } full;
    uint64_t payload = records_bytes(world, replica, begin, &count);
    full.body = (struct broker_body){.partition = partition, .count = (uint32_t)count};
    for (uint64_t i = 0; i < count; i++)
        full.records[i] = *replica_record_at(replica, begin + i);
    struct raft_message label = broker_label(
        node, metadata_replica(world->state.brokers->layout, partition, position),
        RAFT_MSG_REPLICATE, (uint32_t)(sizeof full.body + count * sizeof *full.records));
    label.term = replica->epoch;
    label.bytes += (uint32_t)payload;
    label.index = begin;
    label.log_term = replica_epoch_before(replica, begin);
    label.commit = replica->high_watermark;
    label.entry_count = (uint32_t)count;
    follower->sent = begin + count;
    net_send(world, &label, &full);
}

void replicate(struct world *world, struct node *node, uint32_t partition)
{
    const struct metadata_layout *layout = world->state.brokers->layout;
    const struct replica *replica = broker_replica(&world->state, node->state.id, partition);
    uint32_t count = metadata_topic(layout, partition)->replication_factor;
    for (uint32_t position = 0; position < count; position++)
        if (metadata_replica(layout, partition, position) != node->state.id &&
            replica->leadership->followers[position].sent < replica->end)
            send_records(world, node, partition, position);
    list_if_writes_wait(world, node, replica);
}

static void take_answer(struct world *world, struct node *node, uint32_t partition,
                        const struct raft_message *label)
{
    struct replica *replica = broker_replica(&world->state, node->state.id, partition);
    uint32_t position =
        (uint32_t)__builtin_ctz(metadata_bit(world->state.brokers->layout, partition, label->from));
    struct follower *follower = &replica->leadership->followers[position];
    if (label->index > follower->end)
        follower->end = label->index;
    if (follower->sent < follower->end)
        follower->sent = follower->end;
    replica_advance(world, node, replica);
}

/* ---- a follower ---- */

static void answer(struct world *world, struct node *node, const struct raft_message *asked,
                   const struct broker_body *asked_body)
{
    struct broker_body body = {.partition = asked_body->partition};
    struct raft_message label =
        broker_label(node, asked->from, RAFT_MSG_REPLICATE_REPLY, sizeof body);
    label.term = asked->term;
    label.index = asked->index + asked_body->count;
    net_send(world, &label, &body);
}

/* Chronik's followers store what comes, from whom it comes, at the offset that it names; but what
 * is of a partition that they have not heard of is lost (its I27). */
static void follow(struct world *world, struct node *node, const struct packet *packet)
{
    const struct raft_message *label = &packet->label;
    const struct broker_body *body = (const void *)packet->body;
    const struct replica_record *records = (const void *)(body + 1);
    struct replica *replica = broker_replica(&world->state, node->state.id, body->partition);
    if (!partition_known(world, node->state.id, body->partition)->assigned)
        return;
    while (replica->end < label->index)
        replica_append(replica, 0, (uint32_t)label->term);
    for (uint32_t i = 0; i < body->count; i++)
        if (label->index + i == replica->end)
            replica_append(replica, records[i].record, records[i].epoch);
        else if (!replica_record_at(replica, label->index + i)->record)
            replica_fill_gap(replica, label->index + i, records[i]);
    if (replica->end > replica->high_watermark && !replica->leads)
        replica->high_watermark = replica->end;
    answer(world, node, label, body);
    if (world->state.brokers->rules->liveness == ELECTOR_BY_STREAM)
        broker_tell(world, node,
                    (struct elector_input){.kind = ELECTOR_STREAM,
                                           .broker = label->from,
                                           .partition = body->partition});
}

void replicate_receive(struct world *world, struct node *node, const struct packet *packet)
{
    const struct broker_body *body = (const void *)packet->body;
    const struct raft_message *label = &packet->label;
    const struct replica *replica = broker_replica(&world->state, node->state.id, body->partition);
    must(replica != NULL);
    if (label->kind != RAFT_MSG_REPLICATE_REPLY)
        follow(world, node, packet);
    else if (replica->leads && label->term == replica->epoch)
        take_answer(world, node, body->partition, label);
}
