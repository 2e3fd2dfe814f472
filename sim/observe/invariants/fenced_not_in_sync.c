#include "sim/observe/judge/observer.h"
#include "sim/observe/judge/promise.h"

struct fences {
    bool fresh; /* a broker is being fenced; check all partitions once the entry is applied */
};

/* Reports a fenced broker in the partition's ISR. As an exception, the last in-sync replica may
 * stay in the ISR if it does not lead. Otherwise the ISR would be empty, and no replica could be
 * elected from it later (ignoring KIP-966's eligible leader replicas). */
static void check_partition_isr(const struct cluster_state *cluster, uint32_t node,
                                uint32_t partition)
{
    const struct metadata *metadata = &brokers_of(cluster)->items[node].metadata;
    const struct metadata_partition *is = &metadata->partitions[partition];
    for (uint16_t left = is->isr; left; left &= (uint16_t)(left - 1)) {
        uint32_t broker =
            metadata_replica(metadata->layout, partition, (uint32_t)__builtin_ctz(left));
        if (!metadata->brokers[broker].fenced || (metadata_count(is->isr) == 1 && !is->leader))
            continue;
        cluster_break(cluster, invariant_fenced_not_in_sync.name, broker, 0,
                      "%s is fenced and %s %s in partition epoch %u", node_name(cluster, broker),
                      is->leader == broker && metadata_count(is->isr) == 1 ? "is the leader of"
                                                                           : "still in the ISR of",
                      partition_name(cluster->scenario, partition), is->partition_epoch);
        return;
    }
}

/* Checks a partition's ISR for fenced brokers when the partition changes. After a fencing has been
 * applied, checks all partitions whose topics forbid unclean elections. */
static void check_no_fenced_broker_in_isr(void *state, const struct cluster_state *cluster,
                                          const struct record *record)
{
    struct fences *fences = state;
    if (record->kind == RECORD_PARTITION_CHANGED) {
        check_partition_isr(cluster, record->node, (uint32_t)record->index);
    } else if (record->kind == RECORD_BROKER_FENCED) {
        fences->fresh = true;
    } else if (fences->fresh) {
        const struct metadata_layout *layout = &cluster->scenario->layout;
        for (uint32_t i = 0; i < layout->partition_count; i++)
            /* Skip topics that allow unclean elections: a separate, later command elects their new
             * leader. */
            if (!metadata_topic(layout, i)->unclean)
                check_partition_isr(cluster, record->node, i);
        fences->fresh = false;
    }
}

const struct invariant invariant_fenced_not_in_sync = {
    .name = "fenced-not-in-sync",
    .help = "a fenced broker is not in any ISR, unless it is the only member and is not the leader",
    .source = "KIP-841: Fenced replicas should not be allowed to join the ISR in KRaft",
    .of_topics = true,
    .needs = KNOWS_REPLICAS,
    .kinds = KINDS(RECORD_PARTITION_CHANGED, RECORD_BROKER_FENCED, RECORD_METADATA_APPLIED),
    .state_size = sizeof(struct fences),
    .observe = check_no_fenced_broker_in_isr,
};
