#include "sim/observe/judge/observer.h"
#include "sim/observe/judge/promise.h"

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    (void)state;
    uint32_t partition = (uint32_t)record->index;
    const struct metadata *metadata = &brokers_of(cluster)->items[record->node].metadata;
    const struct metadata_partition *is = &metadata->partitions[partition];
    if (((is->isr | is->elr) & ~is->replicas) || (is->isr & is->elr))
        cluster_break(cluster, invariant_isr_within_replicas.name, record->node, 0,
                      "%s in partition epoch %u: of its replicas (bits %#x), in sync are %#x, and "
                      "eligible besides %#x",
                      partition_name(cluster->scenario, partition), is->partition_epoch,
                      is->replicas, is->isr, is->elr);
}

const struct invariant invariant_isr_within_replicas = {
    .name = "isr-within-replicas",
    .help =
        "the ISR and the eligible leader replicas are disjoint subsets of the partition's replicas",
    .source = "KIP-966: Eligible Leader Replicas",
    .of_topics = true,
    .needs = KNOWS_REPLICAS,
    .kinds = KINDS(RECORD_PARTITION_CHANGED),
    .observe = observe,
};
