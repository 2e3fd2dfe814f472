#include "sim/cluster/brokers/state.h"

struct replica *broker_replica(const struct cluster_state *cluster, uint32_t broker,
                               uint32_t partition)
{
    uint16_t bit = metadata_bit(cluster->brokers->layout, partition, broker);
    return bit ? replica_at(cluster->brokers, partition, (uint32_t)__builtin_ctz(bit)) : NULL;
}

uint32_t partition_leader(const struct cluster_state *cluster, uint32_t partition)
{
    const struct brokers *brokers = cluster->brokers;
    const struct replica *best = NULL;
    uint32_t leader = RAFT_NONE;
    for (uint32_t position = 0; brokers && position < brokers->layout->stride; position++) {
        const struct replica *replica = replica_at(brokers, partition, position);
        uint32_t id = metadata_replica(brokers->layout, partition, position);
        if (!replica->leads || !node_runs(cluster, id) || (best && best->epoch >= replica->epoch))
            continue;
        best = replica;
        leader = id;
    }
    return leader;
}
