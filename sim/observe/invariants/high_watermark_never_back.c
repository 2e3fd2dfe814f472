#include <stdlib.h>
#include <string.h>

#include "sim/observe/judge/observer.h"
#include "sim/observe/judge/promise.h"

struct watermarks {
    uint64_t *last; /* [partition * stride + position]: as its leaders said and nothing cut */
    size_t room;
};

static void open(void *state, const struct cluster_state *cluster)
{
    struct watermarks *watermarks = state;
    const struct metadata_layout *layout = &cluster->scenario->layout;
    size_t count = (size_t)layout->partition_count * layout->stride;
    watermarks->last =
        zeroed_room(watermarks->last, &watermarks->room, count, sizeof *watermarks->last);
}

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
                      partition_name(cluster->scenario, partition).text,
                      (unsigned long long)record->term, (unsigned long long)before,
                      (unsigned long long)now, (unsigned long long)replica->end);
}

static void forget(struct watermarks *watermarks, const struct cluster_state *cluster,
                   uint32_t node)
{
    const struct metadata_layout *layout = &cluster->scenario->layout;
    size_t count = (size_t)layout->partition_count * layout->stride;
    for (size_t i = 0; i < count; i++)
        if (layout->replicas[i] == node)
            watermarks->last[i] = 0;
}

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    struct watermarks *watermarks = state;
    const struct metadata_layout *layout = &cluster->scenario->layout;
    if (record->kind == RECORD_STARTED) {
        if (record->detail == START_WIPED)
            forget(watermarks, cluster, record->node);
        return;
    }
    uint32_t position = broker_position(cluster, record->node, (uint32_t)record->index);
    uint64_t *last = &watermarks->last[record->index * layout->stride + position];
    if (record->kind == RECORD_TRUNCATED) {
        if (*last > record->value)
            *last = record->value;
        return;
    }
    judge(cluster, record, *last);
    *last = broker_replica(cluster, record->node, (uint32_t)record->index)->high_watermark;
}

static void close(void *state)
{
    struct watermarks *watermarks = state;
    free(watermarks->last);
}

const struct invariant invariant_high_watermark_never_back = {
    .name = "high-watermark-never-back",
    .help = "a broker's high watermark never passes the end of its log, and decreases only if the "
            "log is truncated",
    .source = "Kafka, Partition.java: maybeIncrementLeaderHW",
    .of_topics = true,
    .needs = KNOWS_REPLICAS,
    .kinds = KINDS(RECORD_HIGH_WATERMARK, RECORD_PARTITION_LED, RECORD_TRUNCATED, RECORD_STARTED),
    .state_size = sizeof(struct watermarks),
    .open = open,
    .observe = observe,
    .close = close,
};
