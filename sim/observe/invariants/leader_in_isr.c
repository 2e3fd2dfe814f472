
#include "sim/observe/judge/observer.h"
#include "sim/observe/judge/promise.h"

/* Who might lead a partition next, as it was last agreed. */
struct heir {
    uint16_t eligible;    /* in sync, or eligible besides; 0: nobody can say */
    uint16_t last_leader; /* while nobody leads: may be elected uncleanly (KIP-966) */
};

static size_t row_per_partition(const struct cluster_state *cluster)
{
    return cluster->scenario->layout.partition_count;
}

static void blame(const struct cluster_state *cluster, uint32_t partition,
                  const struct metadata_partition *is, const char *what)
{
    cluster_break(cluster, invariant_leader_in_isr.name, is->leader, 0,
                  "%s leads %s from leader epoch %u on and %s", node_name(cluster, is->leader),
                  partition_name(cluster->scenario, partition), is->leader_epoch, what);
}

/* Until the ISR of a new partition is written, nobody can say who is in it. A leader that is alone
 * in sync may have been put there by its own election: what was agreed before it tells. A new
 * replica may lead as soon as it is in sync, for that may complete a reassignment. */
static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    struct heir *heirs = state;
    uint32_t partition = (uint32_t)record->index;
    const struct metadata *metadata = &brokers_of(cluster)->items[record->node].metadata;
    const struct metadata_partition *is = &metadata->partitions[partition];
    struct heir before = heirs[partition];
    heirs[partition] =
        (struct heir){.eligible = is->has_isr ? is->isr | is->elr : 0,
                      .last_leader = (uint16_t)(is->last_leader ? 1u << (is->last_leader - 1) : 0)};
    if (metadata_topic(metadata->layout, partition)->unclean || record->detail == METADATA_FORCED ||
        !is->has_isr || !is->leader)
        return;
    uint16_t leader = metadata_bit(metadata->layout, partition, is->leader);
    bool of_isr = record->detail == METADATA_ISR_SHRINK || record->detail == METADATA_ISR_EXPAND;
    if (!(leader & is->isr) && of_isr)
        blame(cluster, partition, is,
              "was then removed from the ISR; was a stale ISR request accepted?");
    else if (!(leader & is->isr))
        blame(cluster, partition, is, "is not among its replicas in sync");
    else if (before.eligible && !(leader & before.eligible) &&
             record->detail != METADATA_REASSIGNED &&
             !(record->detail == METADATA_UNCLEAN && leader & before.last_leader))
        blame(cluster, partition, is, "was not in sync when it was chosen");
}

const struct invariant invariant_leader_in_isr = {
    .name = "leader-in-isr",
    .help = "a partition's leader is in sync, and was in sync when elected, unless the topic "
            "allows unclean elections or an operator requested one",
    .source = "KIP-497: AlterIsr",
    .of_topics = true,
    .needs = KNOWS_REPLICAS,
    .kinds = KINDS(RECORD_PARTITION_CHANGED),
    .state_size = sizeof(struct heir),
    .rows = row_per_partition,
    .observe = observe,
};
