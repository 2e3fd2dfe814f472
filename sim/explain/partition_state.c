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

/* Adds the partition to those that will be listed by name, unless that list is full. */
static void add_partition_to_name_list(struct troubled *unhealthy, uint32_t partition)
{
    if (unhealthy->named < UNHEALTHY_NAMED_MAX)
        unhealthy->partitions[unhealthy->named++] = partition;
}

struct troubled find_unhealthy_partitions(const struct cluster_state *cluster)
{
    struct troubled unhealthy = {.named = 0}, rest = {.named = 0};
    if (!cluster->brokers)
        return unhealthy;
    const struct metadata_partition *partitions = newest_partitions(cluster);
    if (!partitions)
        return (struct troubled){.leaderless = data_partition_count(cluster->scenario)};
    for (uint32_t i = 0; i < cluster->brokers->layout->partition_count; i++) {
        if (is_offsets_partition(cluster->scenario, i))
            continue;
        if (!partitions[i].leader || why_not_leading(cluster, i, partitions[i].leader)) {
            unhealthy.leaderless++;
            add_partition_to_name_list(&unhealthy, i);
        } else if (partitions[i].has_isr && partitions[i].replicas & ~partitions[i].isr) {
            unhealthy.under_replicated++;
            add_partition_to_name_list(&rest, i);
        }
    }
    for (uint32_t i = 0; i < rest.named; i++)
        add_partition_to_name_list(&unhealthy, rest.partitions[i]);
    return unhealthy;
}

const char *unhealthy_partitions_text(const struct cluster_state *cluster,
                                      const struct troubled *unhealthy)
{
    return str("The cluster has %s: %u leaderless and %u under-replicated.",
               str_counted(data_partition_count(cluster->scenario), "partition"),
               unhealthy->leaderless, unhealthy->under_replicated);
}

const char *partition_state_text(const struct cluster_state *cluster, uint32_t partition)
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
