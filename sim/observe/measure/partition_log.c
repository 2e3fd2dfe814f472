#include "sim/observe/measure/partition_log.h"

#include <string.h>

#include "sim/cluster/brokers/state.h"

/* One record that a client had acknowledged. */
struct acked {
    uint32_t record;  /* 0: it has been counted as lost */
    uint32_t offset;  /* where it was seen last */
    uint32_t highest; /* of its own offset and those before it */
};

/* The first record that a leader stored at an offset. */
struct stored {
    uint32_t record; /* 0: none */
    uint16_t broker;
    uint16_t reported; /* a conflict with it has been counted */
};

static const struct row_type acked_type = {.size = sizeof(struct acked)};
static const struct row_type stored_type = {.size = sizeof(struct stored)};
static const struct row_type offset_type = {.size = sizeof(uint32_t)};

static struct acked *acked_at(const struct partition_log *log, uint64_t position)
{
    return packed_at(&log->acked, &acked_type, position);
}

static uint32_t *offset_of(struct partition_logs *logs, uint32_t record)
{
    return packed_at_or_grow(&logs->offsets, &offset_type, record - 1);
}

/* Nearly always where it was seen last. A log that another leader wrote may have it elsewhere, but
 * followers store a record at the offset that a leader gave it. */
static bool holds(struct partition_logs *logs, const struct replica *replica, struct acked *acked)
{
    if (acked->offset < replica->end &&
        replica_record_at(replica, acked->offset)->record == acked->record)
        return true;
    uint64_t least = max_u64(*offset_of(logs, acked->record), 1);
    for (uint64_t end = replica->end; end >= least; end--) {
        if (replica_record_at(replica, end - 1)->record != acked->record)
            continue;
        acked->offset = (uint32_t)(end - 1);
        return true;
    }
    return false;
}

/* Up to where two logs are the same: chains are equal up to there and nowhere after. */
static uint64_t common_end(const struct replica *a, const struct replica *b)
{
    uint64_t low = 0, high = a->end < b->end ? a->end : b->end;
    uint64_t recent = max_u64(a->log.first, b->log.first); /* spares the packed pages */
    if (recent < high && replica_record_at(a, recent)->chain == replica_record_at(b, recent)->chain)
        low = recent;
    while (low < high) {
        uint64_t middle = low + (high - low) / 2;
        if (replica_record_at(a, middle)->chain == replica_record_at(b, middle)->chain)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

/* Keeps one entry for each takeover, also if the losses of several partitions alternate. */
static void count_lost(struct partition_logs *logs, const struct cluster_state *cluster,
                       uint32_t record, struct records_lost lost)
{
    lost.acks_1 = produced_at(brokers_of(cluster), record)->acks == ACKS_LEADER;
    lost.sent_ns = produced_at(brokers_of(cluster), record)->first_ns;
    struct partition_log *log = &logs->items[lost.partition];
    struct records_lost *last = log->current_loss ? &logs->losses[log->current_loss - 1] : NULL;
    logs->tally.now[COUNT_LOST]++;
    log->lost++;
    if (last && last->from == lost.from && last->to == lost.to) {
        last->count++;
        last->first_count += lost.at_ns == last->at_ns;
        last->last_ns = lost.at_ns;
        last->sent_ns = min_u64(last->sent_ns, lost.sent_ns);
        last->acks_1 &= lost.acks_1;
        return;
    }
    lost.count = lost.first_count = 1;
    lost.last_ns = lost.at_ns;
    logs->losses =
        make_room(logs->losses, &logs->loss_room, logs->loss_count + 1, sizeof *logs->losses);
    logs->losses[logs->loss_count++] = lost;
    log->current_loss = logs->loss_count;
}

/* Counts what is acknowledged, reaches beyond `safe`, and is not in the replica: each once. */
static void look_for_lost(struct partition_logs *logs, const struct cluster_state *cluster,
                          const struct replica *replica, uint64_t safe, struct records_lost lost)
{
    struct partition_log *log = &logs->items[lost.partition];
    for (uint64_t i = log->acked.count; i > 0; i--) {
        struct acked *acked = acked_at(log, i - 1);
        if (acked->highest < safe)
            return;
        if (acked->record && !holds(logs, replica, acked)) {
            count_lost(logs, cluster, acked->record, lost);
            acked->record = 0;
        }
        if (!acked->record && i == log->acked.count)
            packed_truncate(&log->acked, &acked_type, i - 1);
    }
}

static void taken_over(struct partition_logs *logs, const struct cluster_state *cluster,
                       const struct record *record)
{
    uint32_t partition = (uint32_t)record->index;
    struct last_leader *last = &logs->leaders[partition];
    if (last->id && record->term < last->epoch)
        return;
    const struct replica *now = broker_replica(cluster, record->node, partition);
    if (last->id && last->id != record->node)
        logs->items[partition].current_loss = 0;
    if (last->id && logs->items[partition].acked.count > 0)
        look_for_lost(logs, cluster, now,
                      common_end(broker_replica(cluster, last->id, partition), now),
                      (struct records_lost){.at_ns = cluster->now_ns,
                                            .partition = partition,
                                            .from = last->id,
                                            .to = (uint16_t)record->node});
    *last = (struct last_leader){(uint32_t)record->term, (uint16_t)record->node};
}

/* The leader's log. A leader that lost power has lost its end, but until another one takes over,
 * the records live on in the longest log that continues it. */
static const struct replica *best_replica(const struct cluster_state *cluster, uint32_t partition,
                                          uint32_t leader)
{
    const struct replica *last = broker_replica(cluster, leader, partition), *best = last;
    for (uint32_t i = 0; !last->leads && i < cluster->scenario->layout.stride; i++) {
        const struct replica *other = replica_at(brokers_of(cluster), partition, i);
        if (other->end > best->end && common_end(last, other) == last->end)
            best = other;
    }
    return best;
}

/* A leader that is none any more may have said so. */
static void acknowledged(struct partition_logs *logs, const struct cluster_state *cluster,
                         const struct record *record)
{
    uint32_t number = (uint32_t)record->value;
    struct partition_log *log = &logs->items[record->index];
    struct acked acked = {.record = number, .offset = *offset_of(logs, number) - 1};
    logs->tally.now[COUNT_ACKED]++;
    logs->tally.now[COUNT_WAITED_NS] +=
        cluster->now_ns - produced_at(brokers_of(cluster), number)->first_ns;
    if (!cluster_knows(cluster, KNOWS_REPLICAS))
        return;
    uint16_t leader = logs->leaders[record->index].id;
    must(leader != 0);
    if (!holds(logs, best_replica(cluster, (uint32_t)record->index, leader), &acked)) {
        count_lost(logs, cluster, number,
                   (struct records_lost){.at_ns = cluster->now_ns,
                                         .partition = (uint32_t)record->index,
                                         .from = (uint16_t)record->node,
                                         .to = leader});
        return;
    }
    uint32_t highest = log->acked.count ? acked_at(log, log->acked.count - 1)->highest : 0;
    acked.highest = acked.offset > highest ? acked.offset : highest;
    *(struct acked *)packed_add(&log->acked, &acked_type) = acked;
}

/* Two brokers stored different records at one offset, each as the leader. */
static void stored(struct partition_logs *logs, const struct cluster_state *cluster,
                   const struct record *record)
{
    const struct replica *replica = broker_replica(cluster, record->node, (uint32_t)record->index);
    uint32_t number = replica_record_at(replica, record->value)->record;
    uint32_t *least = offset_of(logs, number);
    if (!*least || record->value < *least)
        *least = (uint32_t)record->value + 1;
    struct stored *first =
        packed_at_or_grow(&logs->items[record->index].stored, &stored_type, record->value);
    if (!first->record)
        *first = (struct stored){.record = number, .broker = (uint16_t)record->node};
    if (first->reported || first->record == number || first->broker == record->node)
        return;
    first->reported = true;
    logs->tally.now[COUNT_CONFLICTING]++;
}

void partition_logs_observe(void *state, const struct cluster_state *cluster,
                            const struct record *record)
{
    struct partition_logs *logs = state;
    if (record->kind == RECORD_APPENDED)
        stored(logs, cluster, record);
    else if (record->kind == RECORD_ACKED)
        acknowledged(logs, cluster, record);
    else if (record->kind == RECORD_PARTITION_LED)
        taken_over(logs, cluster, record);
    else
        logs->tally.now[COUNT_UNKNOWN]++;
}

void partition_logs_finish(void *state, const struct cluster_state *cluster)
{
    struct partition_logs *logs = state;
    for (uint32_t partition = 0; partition < logs->partition_count; partition++) {
        struct partition_log *log = &logs->items[partition];
        uint16_t leader = logs->leaders[partition].id;
        if (log->acked.count > 0)
            look_for_lost(logs, cluster, best_replica(cluster, partition, leader), 0,
                          (struct records_lost){.at_ns = cluster->now_ns,
                                                .partition = partition,
                                                .from = leader,
                                                .to = leader});
    }
}

/* Up to where the brokers that are not gone hold the log of the partition's last leader. */
static uint64_t surviving_end(const struct cluster_state *cluster, uint32_t partition,
                              uint32_t leader, const struct raft_set *gone)
{
    const struct replica *last = best_replica(cluster, partition, leader);
    uint64_t end = 0;
    for (uint32_t id = 1; id <= cluster->node_count; id++) {
        const struct replica *other =
            raft_set_has(gone, id) ? NULL : broker_replica(cluster, id, partition);
        if (other)
            end = max_u64(end, common_end(last, other));
    }
    return end;
}

/* A log with a hole parts from the leader's there, but has the later records at their offsets. */
static bool survives(const struct cluster_state *cluster, uint32_t partition,
                     const struct acked *acked, const struct raft_set *gone)
{
    for (uint32_t id = 1; id <= cluster->node_count; id++) {
        const struct replica *other =
            raft_set_has(gone, id) ? NULL : broker_replica(cluster, id, partition);
        if (other && acked->offset < other->end &&
            replica_record_at(other, acked->offset)->record == acked->record)
            return true;
    }
    return false;
}

uint64_t partition_logs_stranded(const struct partition_logs *logs,
                                 const struct cluster_state *cluster, const struct raft_set *gone)
{
    uint64_t count = 0;
    for (uint32_t partition = 0; partition < logs->partition_count; partition++) {
        const struct partition_log *log = &logs->items[partition];
        uint16_t leader = logs->leaders[partition].id;
        if (!log->acked.count || !raft_set_has(gone, leader))
            continue;
        uint64_t end = surviving_end(cluster, partition, leader, gone);
        for (uint64_t i = log->acked.count; i > 0 && acked_at(log, i - 1)->highest >= end; i--) {
            const struct acked acked = *acked_at(log, i - 1);
            count +=
                acked.record && acked.offset >= end && !survives(cluster, partition, &acked, gone);
        }
    }
    return count;
}

static void close_items(struct partition_logs *logs)
{
    for (size_t i = 0; i < logs->room; i++) {
        packed_close(&logs->items[i].acked);
        packed_close(&logs->items[i].stored);
    }
    arena_close(&logs->arena);
}

void partition_logs_open(void *state, const struct cluster_state *cluster)
{
    struct partition_logs *logs = state;
    uint32_t partitions = cluster->scenario->layout.partition_count;
    tally_open(&logs->tally, PRODUCE_COUNTS);
    if (partitions > logs->room) {
        close_items(logs);
        logs->items = arena_alloc(&logs->arena, partitions, sizeof *logs->items);
        logs->leaders = arena_alloc(&logs->arena, partitions, sizeof *logs->leaders);
        for (logs->room = 0; logs->room < partitions; logs->room++) {
            logs->items[logs->room].acked = packed_in_arena(&logs->arena, &acked_type);
            logs->items[logs->room].stored = packed_in_arena(&logs->arena, &stored_type);
        }
    }
    for (uint32_t i = 0; i < partitions; i++) {
        packed_clear(&logs->items[i].acked);
        packed_clear(&logs->items[i].stored);
        logs->items[i].lost = logs->items[i].current_loss = 0;
        logs->leaders[i] = (struct last_leader){0};
    }
    logs->partition_count = partitions;
    logs->loss_count = 0;
    packed_clear(&logs->offsets);
    logs->offsets.min_unpacked = records_to_keep_unpacked(&cluster->scenario->layout);
}

void partition_logs_close(void *state)
{
    struct partition_logs *logs = state;
    tally_close(&logs->tally);
    close_items(logs);
    deallocate(logs->losses);
    packed_close(&logs->offsets);
    *logs = (struct partition_logs){0};
}

const struct records_lost *largest_loss(const struct measures *measures, struct interval time)
{
    const struct records_lost *losses, *largest = NULL;
    for (size_t i = 0, count = measures_records_lost(measures, &losses); i < count; i++)
        if (losses[i].at_ns >= time.from_ns && losses[i].at_ns <= time.to_ns &&
            (!largest || losses[i].count > largest->count))
            largest = &losses[i];
    return largest;
}

struct run_part largest_loss_part(const struct measures *measures, struct interval time)
{
    const struct records_lost *largest = largest_loss(measures, time);
    if (!largest)
        return (struct run_part){0};
    return (struct run_part){
        PART_OTHER, {largest->sent_ns, largest->last_ns}, 0, 1 + largest->partition};
}
