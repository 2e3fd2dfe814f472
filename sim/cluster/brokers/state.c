#include "sim/cluster/brokers/state.h"

/* Prepares PACKED_PAGE old log records for compression, by overwriting every hash (`chain`) with
 * the first record's hash. Each hash follows from the one before, so all can be recomputed. */
static void overwrite_hashes_with_first(void *rows)
{
    struct replica_record *records = rows;
    for (size_t i = 1; i < PACKED_PAGE; i++)
        records[i].chain = records[0].chain;
}

static void recompute_chain_hashes(void *rows)
{
    struct replica_record *records = rows;
    for (size_t i = 1; i < PACKED_PAGE; i++)
        records[i].chain = chain_extend(records[i - 1].chain, records[i].record);
}

const struct row_type replica_record_type = {sizeof(struct replica_record),
                                             overwrite_hashes_with_first, recompute_chain_hashes};

/* Prepares PACKED_PAGE old produced records for compression, by clearing the fields that finished
 * records no longer need. A late request or answer may still read the other fields. */
static void clear_finished_record_fields(void *rows)
{
    struct produced *records = rows;
    for (size_t i = 0; i < PACKED_PAGE; i++)
        if (records[i].outcome != PRODUCE_PENDING) {
            records[i].first_ns = records[i].next = records[i].blocked_ms = 0;
            records[i].opens_batch = false;
        }
}

const struct row_type produced_type = {sizeof(struct produced), clear_finished_record_fields, NULL};

uint32_t produced_add(struct brokers *brokers, struct produced produced)
{
    must(brokers->records.count < UINT32_MAX);
    *(struct produced *)packed_add(&brokers->records, &produced_type) = produced;
    return (uint32_t)brokers->records.count;
}

static const struct metadata *newest_metadata(const struct cluster_state *cluster)
{
    const struct broker *brokers = brokers_of(cluster)->items;
    const struct metadata *newest = &brokers[1].metadata;
    for (uint32_t id = 2; id <= cluster->node_count; id++)
        if (!newest->partitions || brokers[id].metadata.applied > newest->applied)
            newest = &brokers[id].metadata;
    return newest;
}

const struct metadata_partition *newest_partitions(const struct cluster_state *cluster)
{
    return newest_metadata(cluster)->partitions;
}

/* The metadata lists a killed broker as unfenced and in sync until its session ends, so the
 * registration must be that of the present process. */
static bool is_process_unfenced(const struct cluster_state *cluster,
                                const struct metadata *metadata, uint32_t id)
{
    const struct brokers *brokers = cluster->brokers;
    const struct metadata_broker *registered = &metadata->brokers[id];
    return registered->incarnation == cluster->nodes[id]->incarnation && !registered->fenced &&
           (!brokers->is_kafka || brokers->items[id].lifecycle.was_unfenced);
}

static struct raft_set find_brokers_out_of_isr(const struct metadata *metadata)
{
    const struct metadata_layout *layout = metadata->layout;
    struct raft_set found = {0};
    for (uint32_t partition = 0; partition < layout->partition_count; partition++) {
        const struct metadata_partition *committed = &metadata->partitions[partition];
        uint32_t lagging = committed->has_isr ? committed->replicas & ~committed->isr : 0;
        for (; lagging; lagging &= lagging - 1)
            raft_set_add(&found,
                         metadata_replica(layout, partition, (uint32_t)__builtin_ctz(lagging)));
    }
    return found;
}

enum health_status broker_obstacle(const struct cluster_state *cluster, uint32_t id)
{
    struct brokers *brokers = cluster->brokers;
    const struct metadata *metadata = newest_metadata(cluster);
    if (brokers->rules->epochs && !is_process_unfenced(cluster, metadata, id))
        return HEALTH_FENCED;
    if (brokers->scanned_digest != metadata->digest) {
        brokers->scanned_digest = metadata->digest;
        brokers->out_of_isr = find_brokers_out_of_isr(metadata);
    }
    return raft_set_has(&brokers->out_of_isr, id) ? HEALTH_OUT_OF_ISR : HEALTH_GOOD;
}

bool partition_needs_election(const struct cluster_state *cluster, uint32_t partition,
                              bool only_unclean, uint32_t *wanted)
{
    const struct metadata_partition *partitions = newest_partitions(cluster);
    if (!partitions)
        return false;
    const struct metadata_partition *is = &partitions[partition];
    *wanted = is->leader ? metadata_first(&cluster->scenario->layout, partition, is->reassignment,
                                          is->replicas)
                         : 0;
    return !is->leader || (!only_unclean && is->leader != *wanted);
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

struct raft_set partition_followers(const struct cluster_state *cluster,
                                    const struct target *target)
{
    const struct metadata_layout *layout = &cluster->scenario->layout;
    const struct metadata_partition *partitions = newest_partitions(cluster);
    struct raft_set followers = {0};
    if (!partitions)
        return followers;
    const struct metadata_partition *committed = &partitions[target->partition];
    /* Until Chronik writes an ISR, all replicas count as in sync. */
    uint32_t matching = committed->replicas, isr = committed->has_isr ? committed->isr : matching;
    if (target->kind == TARGET_ISR_FOLLOWER)
        matching &= isr;
    if (target->kind == TARGET_NON_ISR_FOLLOWER)
        matching &= ~isr;
    /* During a leader change, neither the acting nor the elected leader is a follower. */
    uint32_t acting = partition_leader(cluster, target->partition);
    for (uint32_t position = 0; position < layout->stride; position++) {
        uint32_t id = metadata_replica(layout, target->partition, position);
        if ((matching & metadata_at(position)) && id != acting && id != committed->leader &&
            node_runs(cluster, id))
            raft_set_add(&followers, id);
    }
    return followers;
}
