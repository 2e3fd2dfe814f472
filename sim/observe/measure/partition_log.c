#include "sim/observe/measure/partition_log.h"

#include <stdlib.h>
#include <string.h>

#include "sim/cluster/brokers/state.h"

static struct acked *acked_of(struct partition_logs *logs, uint32_t record)
{
    size_t before = logs->acked_room;
    logs->acked = make_room(logs->acked, &logs->acked_room, record, sizeof *logs->acked);
    if (logs->acked_room > before)
        memset(logs->acked + before, 0, (logs->acked_room - before) * sizeof *logs->acked);
    return &logs->acked[record - 1];
}

/* Nearly always where a leader stored it last; a log that another wrote may have it elsewhere. */
static bool holds(struct partition_logs *logs, const struct replica *replica, uint32_t record)
{
    struct acked *acked = acked_of(logs, record);
    if (acked->offset < replica->end && replica->log[acked->offset].record == record)
        return true;
    for (uint64_t end = replica->end; end > 0; end--) {
        if (replica->log[end - 1].record != record)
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
    while (low < high) {
        uint64_t middle = low + (high - low) / 2;
        if (a->log[middle].chain == b->log[middle].chain)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

/* One entry for each takeover. */
static void count_lost(struct partition_logs *logs, struct records_lost lost)
{
    struct records_lost *last = logs->loss_count ? &logs->losses[logs->loss_count - 1] : NULL;
    logs->tally.now[COUNT_LOST]++;
    if (last && last->partition == lost.partition && last->from == lost.from &&
        last->to == lost.to) {
        last->count++;
        return;
    }
    lost.count = 1;
    logs->losses =
        make_room(logs->losses, &logs->loss_room, logs->loss_count + 1, sizeof *logs->losses);
    logs->losses[logs->loss_count++] = lost;
}

/* Counts what is acknowledged, reaches beyond `safe`, and is not in the replica: each once. */
static void look_for_lost(struct partition_logs *logs, const struct replica *replica, uint64_t safe,
                          struct records_lost lost)
{
    struct partition_log *log = &logs->items[lost.partition];
    uint32_t *link = &log->newest;
    while (*link) {
        struct acked *acked = &logs->acked[*link - 1];
        if (acked->highest < safe)
            return;
        if (holds(logs, replica, *link)) {
            link = &acked->before;
            continue;
        }
        count_lost(logs, lost);
        *link = acked->before;
    }
}

static void taken_over(struct partition_logs *logs, const struct cluster_state *cluster,
                       const struct record *record)
{
    uint32_t partition = (uint32_t)record->index;
    struct partition_log *log = &logs->items[partition];
    if (log->leader && record->term < log->epoch)
        return;
    const struct replica *now = broker_replica(cluster, record->node, partition);
    if (log->leader && log->newest)
        look_for_lost(logs, now, common_end(broker_replica(cluster, log->leader, partition), now),
                      (struct records_lost){.at_ns = cluster->now_ns,
                                            .partition = partition,
                                            .from = log->leader,
                                            .to = (uint16_t)record->node});
    log->leader = (uint16_t)record->node;
    log->epoch = (uint32_t)record->term;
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
    struct acked *acked = acked_of(logs, number);
    logs->tally.now[COUNT_ACKED]++;
    logs->tally.now[COUNT_WAITED_NS] +=
        cluster->now_ns - brokers_of(cluster)->records[number - 1].first_ns;
    if (!cluster_knows(cluster, KNOWS_REPLICAS))
        return;
    must(log->leader != 0);
    if (!holds(logs, best_replica(cluster, (uint32_t)record->index, log->leader), number)) {
        count_lost(logs, (struct records_lost){.at_ns = cluster->now_ns,
                                               .partition = (uint32_t)record->index,
                                               .from = (uint16_t)record->node,
                                               .to = log->leader});
        return;
    }
    uint32_t highest = log->newest ? logs->acked[log->newest - 1].highest : 0;
    acked->before = log->newest;
    acked->highest = acked->offset > highest ? acked->offset : highest;
    log->newest = number;
}

/* Two brokers stored different records at one offset, each as the leader. */
static void stored(struct partition_logs *logs, const struct cluster_state *cluster,
                   const struct record *record)
{
    const uint64_t reported = UINT64_C(1) << 63;
    const struct replica *replica = broker_replica(cluster, record->node, (uint32_t)record->index);
    uint32_t number = replica->log[record->value].record;
    uint64_t own = number | (uint64_t)record->node << 32;
    acked_of(logs, number)->offset = (uint32_t)record->value;
    uint64_t *first = map_put(&logs->stored, record->index, record->value, own);
    if (*first & reported || (uint32_t)*first == number || *first >> 32 == record->node)
        return;
    *first |= reported;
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
        if (log->newest)
            look_for_lost(logs, best_replica(cluster, partition, log->leader), 0,
                          (struct records_lost){.at_ns = cluster->now_ns,
                                                .partition = partition,
                                                .from = log->leader,
                                                .to = log->leader});
    }
}

void partition_logs_open(void *state, const struct cluster_state *cluster)
{
    struct partition_logs *logs = state;
    uint32_t partitions = cluster->scenario->layout.partition_count;
    tally_open(&logs->tally, PRODUCE_COUNTS);
    logs->items = make_room(logs->items, &logs->room, partitions, sizeof *logs->items);
    memset(logs->items, 0, partitions * sizeof *logs->items);
    if (logs->acked_room > 0)
        memset(logs->acked, 0, logs->acked_room * sizeof *logs->acked);
    logs->partition_count = partitions;
    logs->loss_count = 0;
    map_clear(&logs->stored);
}

void partition_logs_close(void *state)
{
    struct partition_logs *logs = state;
    tally_close(&logs->tally);
    free(logs->items);
    free(logs->acked);
    free(logs->losses);
    map_close(&logs->stored);
    *logs = (struct partition_logs){0};
}
