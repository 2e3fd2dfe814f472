#include "sim/observe/judge/observer.h"
#include "sim/observe/judge/promise.h"

/* The brokers that lost their disk or page cache. To avoid false reports, this rule counts such a
 * broker as a holder of every record: the broker may have held the record before the loss. */
struct losses {
    struct raft_set brokers;
};

/* Counts the replicas in the bit mask that hold the records described by `promise`. A broker that
 * lost its disk or page cache counts too, because it may have held them. */
static uint32_t count_replicas_with_records(const struct losses *losses,
                                            const struct cluster_state *cluster, uint32_t partition,
                                            uint16_t replicas, const struct promise *promise)
{
    const struct metadata_layout *layout = &cluster->scenario->layout;
    const struct replica *first = replica_at(brokers_of(cluster), partition, 0);
    uint32_t count = 0;
    for (; replicas; replicas &= (uint16_t)(replicas - 1)) {
        uint32_t position = (uint32_t)__builtin_ctz(replicas);
        count += promise_kept(&first[position], promise) ||
                 raft_set_has(&losses->brokers, metadata_replica(layout, partition, position));
    }
    return count;
}

/* Checks that at least min_insync_replicas brokers hold the records below a raised high watermark.
 * Chronik is exempt, because it reads that setting but never enforces it. Also notes the brokers
 * that lose their disk or page cache. */
static void check_high_watermark_replication(void *state, const struct cluster_state *cluster,
                                             const struct record *record)
{
    struct losses *losses = state;
    if (record->kind == RECORD_CACHE_LOST ||
        (record->kind == RECORD_STARTED && record->detail == START_WIPED))
        raft_set_add(&losses->brokers, record->node);
    if (record->kind != RECORD_HIGH_WATERMARK)
        return;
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
        count_replicas_with_records(losses, cluster, partition, known->replicas, &promise);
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
    .kinds = KINDS(RECORD_HIGH_WATERMARK, RECORD_STARTED, RECORD_CACHE_LOST),
    .state_size = sizeof(struct losses),
    .observe = check_high_watermark_replication,
};
