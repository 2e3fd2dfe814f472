#include "sim/explain/partition_state.h"

#include "sim/cluster/brokers/state.h"
#include "sim/observe/judge/partition_health.h"
#include "sim/observe/judge/promise.h"

uint32_t count_partitions_led(const struct cluster_state *cluster, uint32_t id)
{
    if (!cluster->brokers || !cluster->nodes[id]->running)
        return 0;
    const struct replica_list *held = &cluster->brokers->items[id].held;
    uint32_t count = 0;
    for (size_t i = 0; i < held->count; i++)
        count += held->items[i]->leads &&
                 !is_offsets_partition(cluster->scenario, held->items[i]->partition);
    return count;
}

/* Returns a phrase for why the assigned leader is not leading, or NULL if it is. */
static const char *why_not_leading(const struct cluster_state *cluster, uint32_t partition,
                                   uint32_t leader)
{
    const struct replica *replica = broker_replica(cluster, leader, partition);
    if (!cluster->nodes[leader]->running)
        return "is down";
    if (!broker_runs(cluster, leader))
        return "is blocked";
    return replica && replica->leads ? NULL : "has not taken over yet";
}

/* Describes one partition, as in "orders/1 is led by n2. The ISR is n2, n3, n1." */
static const char *partition_state_text(const struct cluster_state *cluster, uint32_t partition)
{
    const struct metadata_layout *layout = cluster->brokers->layout;
    const struct metadata_partition *state = &newest_partitions(cluster)[partition];
    const char *obstacle =
        state->leader ? why_not_leading(cluster, partition, state->leader) : NULL;
    const char *leader = !state->leader ? "has no leader"
                         : obstacle     ? str("is assigned to the leader %s, which %s",
                                              node_name(cluster, state->leader), obstacle)
                                        : str("is led by %s", node_name(cluster, state->leader));
    struct strs isr = {0};
    for (uint32_t position = 0; position < layout->stride; position++)
        if (state->isr & metadata_at(position))
            strs_add(&isr, node_name(cluster, metadata_replica(layout, partition, position)));
    return SENTENCES(str("%s %s.", partition_name(cluster->scenario, partition), leader),
                     IF(isr.count, "The ISR is %s.", strs_join(isr, ", ")));
}

struct strs describe_partitions(const struct cluster_state *cluster)
{
    enum { NAMED_MAX = 6 };
    const struct metadata_partition *all = newest_partitions(cluster);
    uint32_t total = data_partition_count(cluster->scenario);
    uint32_t leaderless = all ? 0 : total, under_replicated = 0;
    struct strs named = {0}, rest = {0};
    for (uint32_t i = 0; all && i < cluster->brokers->layout->partition_count; i++) {
        if (is_offsets_partition(cluster->scenario, i))
            continue;
        if (!all[i].leader || why_not_leading(cluster, i, all[i].leader)) {
            if (leaderless++ < NAMED_MAX)
                strs_add(&named, partition_state_text(cluster, i));
        } else if (all[i].has_isr && all[i].replicas & ~all[i].isr &&
                   under_replicated++ < NAMED_MAX) {
            strs_add(&rest, partition_state_text(cluster, i));
        }
    }
    struct strs lines = STRS(str("The cluster has %s: %u leaderless and %u under-replicated.",
                                 str_counted(total, "partition"), leaderless, under_replicated));
    for (size_t i = 0; i < rest.count; i++)
        strs_add(&named, rest.items[i]);
    for (size_t i = 0; i < named.count && i < NAMED_MAX; i++)
        strs_add(&lines, named.items[i]);
    return lines;
}
