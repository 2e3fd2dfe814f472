/* One broker's copies of partitions: their logs, who leads, and what may be acknowledged. */
#include <string.h>

#include "sim/cluster/brokers/data_disk.h"
#include "sim/cluster/brokers/parts.h"

#define CHRONIK_WAIT_NS (30 * NS_PER_S)

/* ---- its log ---- */

void replica_reset(struct replica *replica)
{
    struct leadership *leadership = replica->leadership;
    packed_clear(&replica->log);
    *replica = (struct replica){.log = replica->log,
                                .partition = replica->partition,
                                .position = replica->position,
                                .leadership = leadership};
    if (leadership)
        *leadership = (struct leadership){.waiting = leadership->waiting,
                                          .waiting_room = leadership->waiting_room};
}

static uint64_t chain_before(const struct replica *replica, uint64_t offset)
{
    return offset > 0 ? replica_record_at(replica, offset - 1)->chain : 0;
}

void replica_append(struct replica *replica, uint32_t record, uint32_t epoch)
{
    uint64_t chain = chain_extend(chain_before(replica, replica->end++), record);
    struct replica_record *appended = packed_add(&replica->log, &replica_record_type);
    *appended = (struct replica_record){record, epoch, chain};
}

void replica_fill_gap(struct replica *replica, uint64_t offset, struct replica_record late)
{
    /* Append the later records again, because their hashes depend on this one. */
    size_t count = replica->end - offset;
    struct replica_record *tail = allocate(count, sizeof *tail);
    tail[0] = late;
    for (size_t i = 1; i < count; i++)
        tail[i] = *replica_record_at(replica, offset + i);
    packed_truncate(&replica->log, &replica_record_type, offset);
    replica->end = offset;
    for (size_t i = 0; i < count; i++)
        replica_append(replica, tail[i].record, tail[i].epoch);
    deallocate(tail);
}

void replica_truncate(struct world *world, struct node *node, uint32_t partition, uint64_t end)
{
    struct replica *replica = broker_replica(&world->state, node->state.id, partition);
    must(end < replica->end);
    packed_truncate(&replica->log, &replica_record_type, end);
    replica->end = end;
    replica->cache.synced = min_u64(replica->cache.synced, end);
    replica->cache.aged = min_u64(replica->cache.aged, end);
    if (replica->high_watermark > end)
        replica->high_watermark = end;
    world_emit(world, (struct record){.kind = RECORD_TRUNCATED,
                                      .node = node->state.id,
                                      .term = replica->epoch,
                                      .index = partition,
                                      .value = end});
}

uint64_t replica_epoch_end(const struct replica *replica, uint32_t epoch)
{
    uint64_t low = 0, high = replica->end;
    if (replica_epoch_before(replica, high) <= epoch)
        return high;
    if (replica_epoch_before(replica, replica->log.first + (high > replica->log.first)) <= epoch)
        low = replica->log.first; /* most often no old page has to be unpacked */
    while (low < high) {
        uint64_t middle = low + (high - low) / 2;
        if (replica_record_at(replica, middle)->epoch <= epoch)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

/* ---- who leads ---- */

/* A re-elected leader still knows its followers' offsets (Replica.resetReplicaState). */
static void open_leadership(struct brokers *brokers, struct replica *replica, uint64_t now_ns,
                            const struct metadata_partition *known, bool is_reelected)
{
    const uint32_t stride = brokers->layout->stride;
    if (!replica->leadership)
        replica->leadership = arena_alloc(
            &brokers->arena, 1, sizeof *replica->leadership + stride * sizeof(struct follower));
    struct leadership *leadership = replica->leadership;
    *leadership = (struct leadership){.start = replica->end,
                                      .waiting = leadership->waiting,
                                      .waiting_first = leadership->waiting_first,
                                      .waiting_count = leadership->waiting_count,
                                      .waiting_room = leadership->waiting_room,
                                      .partition_epoch = known->partition_epoch,
                                      .isr = known->isr,
                                      .listed = leadership->listed};
    for (uint32_t i = 0; i < stride; i++) {
        struct follower *follower = &leadership->followers[i];
        bool stays = is_reelected && known->replicas & metadata_at(i);
        *follower = (struct follower){.end = stays ? follower->end : 0,
                                      .incarnation = stays ? follower->incarnation : 0,
                                      .sent = replica->end,
                                      .caught_up_ns = known->isr & metadata_at(i) ? now_ns : 0,
                                      .position = (uint8_t)i};
    }
}

/* Leads from now on, in this epoch. A leader that stays goes on with what clients wait for
 * (Partition.makeLeader). */
static void replica_lead(struct world *world, struct node *node, uint32_t partition, uint32_t epoch)
{
    struct replica *replica = broker_replica(&world->state, node->state.id, partition);
    must(replica != NULL);
    bool is_reelected = replica->leads && epoch == replica->epoch + 1;
    replica->leads = true;
    replica->epoch = epoch;
    replica->leader = (uint16_t)node->state.id;
    open_leadership(world->state.brokers, replica, world->state.now_ns,
                    partition_known(world, node->state.id, partition), is_reelected);
    world_emit(world, (struct record){.kind = RECORD_PARTITION_LED,
                                      .node = node->state.id,
                                      .term = epoch,
                                      .index = partition,
                                      .value = replica->end});
    if (!world->state.brokers->rules->epochs) {
        replica->high_watermark = replica->end;
        return;
    }
    replica_advance(world, node, replica);
}

void replica_resign(struct world *world, struct node *node, uint32_t partition)
{
    struct replica *replica = broker_replica(&world->state, node->state.id, partition);
    struct leadership *leadership = replica->leadership;
    must(replica->leads);
    replica->leads = false;
    world_emit(world, (struct record){.kind = RECORD_PARTITION_LEFT,
                                      .node = node->state.id,
                                      .term = replica->epoch,
                                      .index = partition,
                                      .value = replica->end});
    for (size_t i = 0; node->state.running && i < leadership->waiting_count; i++)
        producer_answer(world, leadership->waiting[leadership->waiting_first + i].record,
                        node->state.id, ANSWER_NOT_LEADER);
    leadership->waiting_count = leadership->waiting_first = 0;
}

/* A broker that must register leads only as the process that is registered, and not while it is
 * fenced (BrokerRegistration). */
static bool may_lead(const struct world *world, const struct node *node)
{
    return world->state.brokers->rules->liveness != ELECTOR_BY_HEARTBEAT ||
           broker_takes_part(world, node);
}

void replica_set_isr(struct world *world, struct node *node, uint32_t partition, uint16_t isr,
                     uint32_t partition_epoch)
{
    struct replica *replica = broker_replica(&world->state, node->state.id, partition);
    struct leadership *leadership = replica->leadership;
    if (partition_epoch <= leadership->partition_epoch)
        return;
    leadership->partition_epoch = partition_epoch;
    leadership->isr = isr;
    leadership->asked_isr = leadership->wanted_isr = 0;
    replica_advance(world, node, replica);
    fetch_list_candidates(world, node, replica);
}

/* The log of a partition that a reassignment took from this broker is of no more use: if the
 * partition comes back, it is fetched from its beginning. A broker that has not registered as it
 * now runs may be reading metadata of the time before it got the partition. */
static void review_log(struct world *world, struct node *node, uint32_t partition)
{
    struct replica *replica = broker_replica(&world->state, node->state.id, partition);
    uint16_t replicas = partition_known(world, node->state.id, partition)->replicas;
    bool holds = replicas & metadata_bit(world->state.brokers->layout, partition, node->state.id);
    if (!holds) {
        replica->stray = replica->stray || may_lead(world, node);
        return;
    }
    if (replica->stray && replica->end > 0)
        replica_truncate(world, node, partition, 0);
    replica->stray = false;
}

void replica_follow_metadata(struct world *world, struct node *node, struct replica *replica)
{
    uint32_t partition = replica->partition;
    const struct metadata_partition *known = partition_known(world, node->state.id, partition);
    if (known->reassignment)
        review_log(world, node, partition);
    bool leads = known->assigned && known->leader == node->state.id && may_lead(world, node);
    bool same = replica->leads &&
                (!world->state.brokers->rules->epochs || replica->epoch == known->leader_epoch);
    if (leads && same) {
        replica->epoch = known->leader_epoch;
        if (world->state.brokers->rules->epochs)
            replica_set_isr(world, node, partition, known->isr, known->partition_epoch);
        else
            replica_advance(world, node, replica);
        return;
    }
    uint32_t epoch = replica->epoch;
    bool leads_on = leads && world->state.brokers->rules->epochs && known->leader_epoch > epoch;
    if (replica->leads && known->assigned && !leads_on)
        replica_resign(world, node, partition);
    if (leads && known->leader_epoch >= replica->epoch)
        replica_lead(world, node, partition, known->leader_epoch);
    else if (known->leader_epoch > replica->epoch) {
        replica->epoch = known->leader_epoch;
        replica->leader = known->leader;
    }
    if (world->state.brokers->rules->epochs)
        fetch_update_source(world, node, replica, replica->epoch != epoch);
}

/* ---- what may be acknowledged ---- */

/* The replicas in sync, and those that are asked to be: all must hold what is acknowledged. */
static uint16_t maximal_isr(const struct replica *replica)
{
    return replica->leadership->isr | replica->leadership->asked_isr;
}

/* For acks=all: min.insync.replicas, or all of fewer replicas. */
static inline bool enough_in_sync(const struct world *world, const struct node *node,
                                  const struct replica *replica)
{
    uint32_t count = metadata_count(replica->leadership->isr), partition = replica->partition;
    return count >= metadata_topic(world->state.brokers->layout, partition)->min_insync ||
           count >= metadata_count(partition_known(world, node->state.id, partition)->replicas);
}

static void set_high_watermark(struct world *world, struct node *node, struct replica *replica,
                               uint64_t offset)
{
    replica->high_watermark = offset;
    world_emit(world, (struct record){.kind = RECORD_HIGH_WATERMARK,
                                      .node = node->state.id,
                                      .term = replica->epoch,
                                      .index = replica->partition,
                                      .value = offset});
    if (world->state.brokers->rules->epochs)
        fetch_queue_for_followers(world, node, replica, false);
}

static void acknowledge(struct world *world, struct node *node, uint32_t partition, uint32_t record)
{
    producer_answer(world, record, node->state.id, ANSWER_ACKED);
    if (world->state.brokers->rules->liveness == ELECTOR_BY_PRODUCE)
        broker_tell(world, node,
                    (struct elector_input){.kind = ELECTOR_PRODUCED,
                                           .broker = node->state.id,
                                           .partition = partition});
}

static void answer_waiting(struct world *world, struct node *node, const struct replica *replica)
{
    struct leadership *leadership = replica->leadership;
    uint64_t end = replica->high_watermark;
    while (leadership->waiting_count > 0 &&
           leadership->waiting[leadership->waiting_first].end <= end) {
        uint32_t record = leadership->waiting[leadership->waiting_first++].record;
        leadership->waiting_count--;
        acknowledge(world, node, replica->partition, record);
    }
    if (leadership->waiting_count == 0)
        leadership->waiting_first = 0;
}

/* The least end of the replicas in sync, and of those about to join: if the high watermark ran
 * ahead of a joiner, it could never reach it under load (Partition.maybeIncrementLeaderHW). */
static uint64_t least_end(const struct world *world, const struct node *node,
                          const struct replica *replica)
{
    uint32_t partition = replica->partition;
    uint16_t isr = maximal_isr(replica), own = metadata_at(replica->position);
    uint64_t end = replica->end;
    for (uint16_t set =
             partition_known(world, node->state.id, partition)->replicas & (uint16_t)~own;
         set; set &= (uint16_t)(set - 1)) {
        uint32_t position = (uint32_t)__builtin_ctz(set);
        uint64_t theirs = replica->leadership->followers[position].end;
        if (theirs < end &&
            (isr & metadata_at(position) || in_sync_awaits(world, replica, position)))
            end = theirs;
    }
    return end;
}

/* Chronik counts followers, and never itself. */
static uint64_t chronik_end(const struct world *world, const struct replica *replica)
{
    uint32_t replicas =
        metadata_topic(world->state.brokers->layout, replica->partition)->replication_factor;
    uint32_t quorum = replicas > CHRONIK_QUORUM ? CHRONIK_QUORUM : replicas - 1;
    uint64_t best = replica->high_watermark;
    for (uint64_t end = replica->end; end > best; end--) {
        uint32_t count = 0;
        for (uint32_t i = 0; i < replicas; i++)
            count += replica->leadership->followers[i].end >= end;
        if (count >= quorum)
            return end;
    }
    return best;
}

/* The high watermark stands still while too few replicas are in sync (KAFKA-15583). */
void replica_advance(struct world *world, struct node *node, struct replica *replica)
{
    if (replica->end == 0)
        return;
    uint64_t end;
    if (world->state.brokers->rules->epochs) {
        if (!enough_in_sync(world, node, replica))
            return;
        end = least_end(world, node, replica);
    } else {
        end = chronik_end(world, replica);
    }
    if (end > replica->high_watermark)
        set_high_watermark(world, node, replica, end);
    answer_waiting(world, node, replica);
}

/* ---- a client's record ---- */

/* Where the record ends in the log; 0: it is not there. A client's records ascend along a log, so
 * the search stops at an older one. */
static uint64_t find_record(const struct world *world, const struct replica *replica,
                            uint32_t record)
{
    const struct brokers *brokers = world->state.brokers;
    uint32_t client = produced_at(brokers, record)->client;
    for (uint64_t end = replica->end; end > 0; end--) {
        uint32_t other = replica_record_at(replica, end - 1)->record;
        if (other == record)
            return end;
        if (other && other < record && produced_at(brokers, other)->client == client)
            break;
    }
    return 0;
}

static void await(const struct world *world, const struct replica *replica, uint64_t end,
                  uint32_t record)
{
    struct leadership *leadership = replica->leadership;
    if (leadership->waiting_first > leadership->waiting_count) { /* under load it is never empty */
        memcpy(leadership->waiting, leadership->waiting + leadership->waiting_first,
               leadership->waiting_count * sizeof *leadership->waiting);
        leadership->waiting_first = 0;
    }
    size_t count = leadership->waiting_first + leadership->waiting_count, at = count;
    leadership->waiting =
        arena_make_room(&world->state.brokers->arena, leadership->waiting,
                        &leadership->waiting_room, count + 1, sizeof *leadership->waiting);
    for (; at > leadership->waiting_first && leadership->waiting[at - 1].end > end; at--)
        leadership->waiting[at] = leadership->waiting[at - 1];
    leadership->waiting[at] = (struct waiting){end, record, world->state.now_ns + CHRONIK_WAIT_NS};
    leadership->waiting_count++;
}

/* Is it this broker's to take? Chronik's brokers that know no leader think that they lead. */
static bool takes(struct world *world, struct node *node, const struct replica *replica)
{
    if (replica->leads || !world->state.brokers->rules->local_fallback)
        return replica->leads;
    const struct metadata_partition *known =
        partition_known(world, node->state.id, replica->partition);
    if (known->leader == 0)
        replica_lead(world, node, replica->partition, known->leader_epoch);
    return replica->leads;
}

static void append_as_leader(struct world *world, struct node *node, struct replica *replica,
                             uint32_t record)
{
    fetch_credit_followers(world, node, replica);
    page_cache_prepare_append(replica, world->state.now_ns);
    replica_append(replica, record, replica->epoch);
    page_cache_flush(world, replica, replica->partition);
}

/* What was stored at an earlier try is not stored again (idempotent producers). */
static uint64_t store(struct world *world, struct node *node, struct replica *replica,
                      uint32_t record)
{
    const struct produced *produced = produced_at(world->state.brokers, record);
    uint32_t partition = produced->partition;
    uint64_t end = produced->tries > 1 ? find_record(world, replica, record) : 0;
    if (end)
        return end;
    append_as_leader(world, node, replica, record);
    world_emit(world, (struct record){.kind = RECORD_APPENDED,
                                      .node = node->state.id,
                                      .term = replica->epoch,
                                      .index = partition,
                                      .value = replica->end - 1});
    return replica->end;
}

void replica_produce(struct world *world, struct node *node, uint32_t record)
{
    struct produced produced = *produced_at(world->state.brokers, record);
    uint32_t partition = produced.partition;
    struct replica *replica = broker_replica(&world->state, node->state.id, partition);
    if (!replica || !takes(world, node, replica)) {
        producer_answer(world, record, node->state.id, ANSWER_NOT_LEADER);
        return;
    }
    bool overtakes = produced.after && produced.acks != ACKS_NONE &&
                     !find_record(world, replica, produced.after);
    bool needs_isr = world->state.brokers->rules->epochs && produced.acks == ACKS_ALL;
    bool too_few = needs_isr && !enough_in_sync(world, node, replica);
    if (overtakes || too_few) {
        producer_answer(world, record, node->state.id, too_few ? ANSWER_TOO_FEW : ANSWER_REFUSED);
        return;
    }
    uint64_t end = store(world, node, replica, record);
    if (needs_isr)
        producer_await_replication(world, &produced, node->state.id);
    if (produced.acks == ACKS_ALL)
        await(world, replica, end, record);
    else if (!world->state.brokers->rules->epochs && end > replica->high_watermark)
        set_high_watermark(world, node, replica, end);
    replica_advance(world, node, replica);
    if (produced.acks != ACKS_ALL)
        acknowledge(world, node, partition, record);
    if (world->state.brokers->rules->epochs)
        fetch_queue_for_followers(world, node, replica, true);
    else
        replicate(world, node, partition);
}

uint64_t replica_write_empty(struct world *world, struct node *node, struct replica *replica)
{
    if (!enough_in_sync(world, node, replica))
        return 0;
    append_as_leader(world, node, replica, 0);
    replica_advance(world, node, replica);
    fetch_queue_for_followers(world, node, replica, true);
    fetch_wake(world, node);
    return replica->end;
}

void replica_expire(struct world *world, struct node *node, uint32_t partition)
{
    struct leadership *leadership =
        broker_replica(&world->state, node->state.id, partition)->leadership;
    while (leadership->waiting_count > 0 &&
           leadership->waiting[leadership->waiting_first].expires_ns <= world->state.now_ns) {
        uint32_t record = leadership->waiting[leadership->waiting_first++].record;
        leadership->waiting_count--;
        producer_answer(world, record, node->state.id, ANSWER_ACKED);
    }
}
