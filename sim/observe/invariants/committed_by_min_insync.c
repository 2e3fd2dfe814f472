#include "sim/observe/judge/observer.h"
#include "sim/observe/judge/promise.h"

/* A broker may lose its disk or page cache while its fetch is on its way to the leader. So `stored`
 * keeps the end of each replica's log at a crash, until the running broker truncates that log. */
static void note_stored_records(uint64_t *stored, const struct cluster_state *cluster,
                                const struct record *record)
{
    const struct replica_list *held = &brokers_of(cluster)->items[record->node].held;
    const struct replica *first = replica_at(brokers_of(cluster), 0, 0);
    for (size_t i = 0; record->kind == RECORD_CRASHED && i < held->count; i++)
        stored[held->items[i] - first] =
            max_u64(stored[held->items[i] - first], held->items[i]->end);
    if (record->kind == RECORD_TRUNCATED && cluster->nodes[record->node]->running)
        stored[broker_replica(cluster, record->node, (uint32_t)record->index) - first] = 0;
}

/* Counts the replicas in the bit mask that hold the promised records, or lost them at a crash. */
static uint32_t count_replicas_with_records(const uint64_t *stored,
                                            const struct cluster_state *cluster, uint32_t partition,
                                            uint16_t replicas, const struct promise *promise)
{
    stored += (size_t)partition * cluster->scenario->layout.stride;
    const struct replica *first = replica_at(brokers_of(cluster), partition, 0);
    uint32_t count = 0;
    for (; replicas; replicas &= (uint16_t)(replicas - 1)) {
        uint32_t position = (uint32_t)__builtin_ctz(replicas);
        count += promise_kept(&first[position], promise) ||
                 (first[position].end < promise->end && promise->end <= stored[position]);
    }
    return count;
}

/* Checks that at least min_insync_replicas brokers hold the records below a raised high watermark.
 * Chronik is exempt, because it reads that setting but never enforces it. */
static void check_high_watermark_replication(void *state, const struct cluster_state *cluster,
                                             const struct record *record)
{
    if (record->kind != RECORD_HIGH_WATERMARK) {
        note_stored_records(state, cluster, record);
        return;
    }
    uint32_t partition = (uint32_t)record->index;
    const struct metadata_partition *known =
        &brokers_of(cluster)->items[record->node].metadata.partitions[partition];
    uint32_t least =
        metadata_min_insync(&cluster->scenario->layout, partition, metadata_count(known->replicas));
    if (!brokers_of(cluster)->rules->epochs || least < 2 || record->value == 0)
        return;
    struct promise promise =
        promise_of(broker_replica(cluster, record->node, partition), record->node, record->value);
    uint32_t holders =
        count_replicas_with_records(state, cluster, partition, known->replicas, &promise);
    if (holders < least)
        cluster_break(
            cluster, invariant_committed_by_min_insync.name, record->node, 0,
            "%s raised the high watermark of %s to %llu in leader epoch %llu; "
            "min_insync_replicas is %u, and %u hold the records",
            node_name(cluster, record->node), partition_name(cluster->scenario, partition),
            (unsigned long long)record->value, (unsigned long long)record->term, least, holders);
}

const struct invariant invariant_committed_by_min_insync = {
    .name = "committed-by-min-insync",
    .help = "records become readable only when min_insync_replicas brokers have them (Kafka)",
    .source = "Kafka, Partition.java: maybeIncrementLeaderHW; KIP-966",
    .of_topics = true,
    .needs = KNOWS_REPLICAS,
    .kinds = KINDS(RECORD_HIGH_WATERMARK, RECORD_CRASHED, RECORD_TRUNCATED),
    .state_size = sizeof(uint64_t),
    .rows = row_per_replica,
    .observe = check_high_watermark_replication,
};
