#include "sim/observe/judge/observer.h"
#include "sim/observe/judge/promise.h"

/* The state holds each replica's last high watermark, at [partition * stride + position]. */
static void judge(const struct cluster_state *cluster, const struct record *record, uint64_t before)
{
    uint32_t partition = (uint32_t)record->index;
    const struct replica *replica = broker_replica(cluster, record->node, partition);
    uint64_t now = replica->high_watermark;
    if (now < before || now > replica->end)
        cluster_break(cluster, invariant_high_watermark_never_back.name, record->node, 0,
                      "%s leads %s in epoch %llu and its high watermark was %llu and is %llu; its "
                      "log ends at %llu",
                      node_name(cluster, record->node),
                      partition_name(cluster->scenario, partition),
                      (unsigned long long)record->term, (unsigned long long)before,
                      (unsigned long long)now, (unsigned long long)replica->end);
}

static void forget(uint64_t *watermarks, const struct cluster_state *cluster, uint32_t node)
{
    for (size_t i = 0, count = row_per_replica(cluster); i < count; i++)
        if (cluster->scenario->layout.replicas[i] == node)
            watermarks[i] = 0;
}

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    uint64_t *watermarks = state;
    const struct metadata_layout *layout = &cluster->scenario->layout;
    if (record->kind == RECORD_STARTED) {
        if (record->detail == START_WIPED)
            forget(watermarks, cluster, record->node);
        return;
    }
    uint32_t position = broker_position(cluster, record->node, (uint32_t)record->index);
    uint64_t *last = &watermarks[record->index * layout->stride + position];
    if (record->kind == RECORD_TRUNCATED) {
        *last = min_u64(*last, record->value);
        return;
    }
    judge(cluster, record, *last);
    *last = broker_replica(cluster, record->node, (uint32_t)record->index)->high_watermark;
}

const struct invariant invariant_high_watermark_never_back = {
    .name = "high-watermark-never-back",
    .help = "a broker's high watermark never passes the end of its log, and decreases only if the "
            "log is truncated",
    .source = "Kafka, Partition.java: maybeIncrementLeaderHW",
    .of_topics = true,
    .needs = KNOWS_REPLICAS,
    .kinds = KINDS(RECORD_HIGH_WATERMARK, RECORD_PARTITION_LED, RECORD_TRUNCATED, RECORD_STARTED),
    .state_size = sizeof(uint64_t),
    .rows = row_per_replica,
    .observe = observe,
};
