#include "sim/observe/judge/observer.h"
#include "sim/observe/judge/promise.h"

/* Epochs as one broker last applied them, or as they were first said to be (incarnation 0). */
struct epochs {
    uint32_t incarnation, leader_epoch, partition_epoch;
};

/* The state is indexed by partition * (stride + 1) + position. The last position holds the epochs
 * of the committed metadata. */
static size_t count_rows(const struct cluster_state *cluster)
{
    return (size_t)cluster->scenario->layout.partition_count *
           (cluster->scenario->layout.stride + 1);
}

/* A process that starts anew applies the log from its beginning. */
static void compare(const struct cluster_state *cluster, struct epochs *before, uint32_t node,
                    uint32_t partition, struct epochs now)
{
    bool same = before->incarnation == now.incarnation;
    if (same &&
        (now.leader_epoch < before->leader_epoch || now.partition_epoch < before->partition_epoch))
        cluster_break(cluster, invariant_partition_epoch_never_back.name, node, 0,
                      "%s: in the metadata of %s, leader epoch %u and partition epoch %u become %u "
                      "and %u",
                      partition_name(cluster->scenario, partition), node_name(cluster, node),
                      before->leader_epoch, before->partition_epoch, now.leader_epoch,
                      now.partition_epoch);
    *before = now;
}

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    struct epochs *history = state;
    const struct metadata_layout *layout = &cluster->scenario->layout;
    const struct broker *broker = &brokers_of(cluster)->items[record->node];
    if (record->kind == RECORD_PARTITION_CHANGED) {
        size_t said = (size_t)record->index * (layout->stride + 1) + layout->stride;
        compare(cluster, &history[said], record->node, (uint32_t)record->index,
                (struct epochs){0, (uint32_t)record->term, (uint32_t)record->value});
        return;
    }
    for (size_t i = 0; i < broker->touched.count; i++) {
        uint32_t partition = broker->touched.items[i]->partition;
        uint32_t position = broker->touched.items[i]->position;
        const struct metadata_partition *known = &broker->metadata.partitions[partition];
        compare(cluster, &history[(size_t)partition * (layout->stride + 1) + position],
                record->node, partition,
                (struct epochs){cluster->nodes[record->node]->incarnation, known->leader_epoch,
                                known->partition_epoch});
    }
}

const struct invariant invariant_partition_epoch_never_back = {
    .name = "partition-epoch-never-back",
    .help = "leader epochs and partition epochs never decrease, either in the committed metadata "
            "or on any broker",
    .source = "Kafka, PartitionRegistration.java: merge",
    .of_topics = true,
    .needs = KNOWS_REPLICAS,
    .kinds = KINDS(RECORD_METADATA_APPLIED, RECORD_PARTITION_CHANGED),
    .state_size = sizeof(struct epochs),
    .rows = count_rows,
    .observe = observe,
};
