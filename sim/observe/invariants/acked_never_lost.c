#include "sim/observe/judge/observer.h"
#include "sim/observe/judge/promise.h"

/* Where a record was when its leader acknowledged it; its client hears of that later, if ever. */
struct said {
    struct promise promise; /* end 0: not acknowledged, or nothing is owed for it */
    uint64_t stored;        /* offset + 1 where it was stored last */
};

struct acked {
    struct promise_book book; /* of what clients were told */
    struct packed said;       /* [record - 1] */
};

/* A chain only shortens the walk in `judge`, so one for a page is enough. */
static void erase_chains(void *rows)
{
    struct promise *promises = rows;
    for (size_t i = 1; i < PACKED_PAGE; i++)
        promises[i].chain = 0;
}

static const struct row_type promise_type = {sizeof(struct promise), erase_chains, NULL};
static const struct row_type said_type = {.size = sizeof(struct said)};

static struct promise *promise_at(const struct promises *promises, uint64_t position)
{
    return packed_at(&promises->items, &promise_type, position);
}

static void open(void *state, const struct cluster_state *cluster)
{
    struct acked *acked = state;
    packed_clear(&acked->said);
    acked->said.min_unpacked = records_to_keep_unpacked(&cluster->scenario->layout);
    promise_book_open(&acked->book, cluster);
}

static struct said *said_of(struct acked *acked, uint64_t record)
{
    return packed_at_or_grow(&acked->said, &said_type, record - 1);
}

static void tell(const struct cluster_state *cluster, uint32_t partition, uint32_t node,
                 const struct promise *promise)
{
    const struct replica *replica = broker_replica(cluster, node, partition);
    cluster_break(cluster, invariant_acked_never_lost.name, node, promise->node,
                  "%s leads %s in epoch %u without record %u at offset %llu, which %s acknowledged "
                  "with acks all in epoch %u",
                  node_name(cluster, node), partition_name(cluster->scenario, partition),
                  replica->epoch, promise->record, (unsigned long long)promise->end - 1,
                  node_name(cluster, promise->node), promise->epoch);
}

/* It is there, though what is before it may be other records, which nobody acknowledged. */
static bool has_record(const struct replica *replica, const struct promise *promise)
{
    return promise->end <= replica->end &&
           replica_record_at(replica, promise->end - 1)->record == promise->record;
}

/* One chain that is the same vouches for all before it; only where logs part they are walked. */
static void judge(struct acked *acked, const struct cluster_state *cluster, uint32_t partition,
                  uint32_t node)
{
    const struct promises *promises = &acked->book.partitions[partition];
    const struct replica *replica = broker_replica(cluster, node, partition);
    for (uint64_t i = promises->items.count; i > 0; i--) {
        const struct promise *promise = promise_at(promises, i - 1);
        if (promise->epoch > replica->epoch)
            continue;
        if (promise_kept(replica, promise))
            return;
        if (!has_record(replica, promise) && !promise_void(promises, promise)) {
            tell(cluster, partition, node, promise);
            return;
        }
    }
}

static bool enough_in_sync(const struct cluster_state *cluster, uint32_t node, uint32_t partition)
{
    const struct metadata *metadata = &brokers_of(cluster)->items[node].metadata;
    uint16_t isr = metadata->partitions[partition].isr;
    return metadata_count(isr) >= metadata_topic(metadata->layout, partition)->min_insync;
}

/* Its end in the log, most often where it was stored last; 0: it is not there. */
static uint64_t end_of(const struct replica *replica, uint64_t record, uint64_t stored)
{
    if (stored > 0 && stored <= replica->end &&
        replica_record_at(replica, stored - 1)->record == record)
        return stored;
    uint64_t end = replica->end;
    while (end > 0 && replica_record_at(replica, end - 1)->record != record)
        end--;
    return end;
}

/* The leader says that it is stored. What it says twice, of two offsets, it owes as said last; if
 * it does not have the record, it owes what nobody can keep. */
__attribute__((noinline)) static void
on_sent(struct acked *acked, const struct cluster_state *cluster, const struct record *record)
{
    uint32_t partition = (uint32_t)record->index;
    const struct replica *replica = broker_replica(cluster, record->node, partition);
    bool all = produced_at(brokers_of(cluster), record->value)->acks == ACKS_ALL;
    if (record->reject || !all || !enough_in_sync(cluster, record->node, partition))
        return;
    struct said *said = said_of(acked, record->value);
    uint64_t end = end_of(replica, record->value, said->stored);
    said->promise = end > 0 ? promise_of(replica, record->node, end)
                            : (struct promise){.end = replica->end + 1,
                                               .epoch = replica->epoch,
                                               .record = (uint32_t)record->value,
                                               .node = record->node};
}

__attribute__((noinline)) static void
on_appended(struct acked *acked, const struct cluster_state *cluster, const struct record *record)
{
    const struct replica *replica = broker_replica(cluster, record->node, (uint32_t)record->index);
    said_of(acked, replica_record_at(replica, record->value)->record)->stored = record->value + 1;
}

static void keep(struct promise_book *book, struct promises *promises, struct promise promise)
{
    uint64_t at = promises->items.count;
    promise_book_add(book, promises, &promise_type);
    for (; at > 0 && promise_at(promises, at - 1)->end > promise.end; at--)
        *promise_at(promises, at) = *promise_at(promises, at - 1);
    *promise_at(promises, at) = promise;
}

__attribute__((noinline)) static void
on_acked(struct acked *acked, const struct cluster_state *cluster, const struct record *record)
{
    uint32_t partition = (uint32_t)record->index;
    struct said *said = said_of(acked, record->value);
    struct promise promise = said->promise;
    *said = (struct said){0}; /* each record is acknowledged only once */
    if (promise.end == 0 || acked->book.partitions[partition].unclean)
        return;
    keep(&acked->book, &acked->book.partitions[partition], promise);
    uint32_t forgetful = promise_forgotten_by(cluster, partition, &promise);
    if (forgetful && !promise_void(&acked->book.partitions[partition], &promise) &&
        !has_record(broker_replica(cluster, forgetful, partition), &promise))
        tell(cluster, partition, forgetful, &promise);
}

__attribute__((noinline)) static void on_end(struct acked *acked,
                                             const struct cluster_state *cluster)
{
    for (uint32_t i = 0; i < cluster->scenario->layout.partition_count; i++) {
        uint32_t leader = partition_leader(cluster, i);
        if (leader && !acked->book.partitions[i].unclean)
            judge(acked, cluster, i, leader);
    }
}

__attribute__((noinline)) static void
on_change(struct acked *acked, const struct cluster_state *cluster, const struct record *record)
{
    promise_book_observe(&acked->book, cluster, record);
    if (record->kind == RECORD_PARTITION_LED && acked->book.any &&
        !acked->book.partitions[record->index].unclean)
        judge(acked, cluster, (uint32_t)record->index, record->node);
}

/* What it calls is not inlined, so that each kind of record pays only for its own registers. */
static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    struct acked *acked = state;
    if (record->kind == RECORD_APPENDED)
        on_appended(acked, cluster, record);
    else if (record->kind == RECORD_SENT)
        on_sent(acked, cluster, record);
    else if (record->kind == RECORD_ACKED)
        on_acked(acked, cluster, record);
    else if (record->kind == RECORD_END)
        on_end(acked, cluster);
    else
        on_change(acked, cluster, record);
}

static void close(void *state)
{
    struct acked *acked = state;
    promise_book_close(&acked->book);
    packed_close(&acked->said);
}

const struct invariant invariant_acked_never_lost = {
    .name = "acked-never-lost",
    .help = "every later leader has each record that was acknowledged with acks=all and enough "
            "in-sync replicas, at the same offset, unless an unclean election or a power failure "
            "destroyed it",
    .source = "Kafka documentation, 4.7: Replication",
    .of_topics = true,
    .needs = KNOWS_REPLICAS,
    .kinds = KINDS(RECORD_APPENDED, RECORD_SENT, RECORD_ACKED, RECORD_PARTITION_LED,
                   RECORD_PARTITION_CHANGED, RECORD_CACHE_LOST, RECORD_END),
    .messages = RAFT_MSG_BIT(PRODUCE_REPLY),
    .state_size = sizeof(struct acked),
    .open = open,
    .observe = observe,
    .close = close,
};
