
#include "sim/base/map.h"
#include "sim/observe/judge/observer.h"
#include "sim/observe/judge/promise.h"

/* The broker that stored the first record in a leader epoch; 0: none. */
struct writer {
    uint32_t epoch, broker;
};

struct writers {
    struct writer *earliest; /* [partition]: of the first epoch with a record, often the only one */
    size_t room;
    struct map others; /* (partition, leader epoch) -> broker */
};

static void open(void *state, const struct cluster_state *cluster)
{
    struct writers *writers = state;
    size_t count = cluster->scenario->layout.partition_count;
    writers->earliest =
        zeroed_room(writers->earliest, &writers->room, count, sizeof(struct writer));
    map_clear(&writers->others);
}

static uint64_t first_writer(struct writers *writers, const struct record *record)
{
    struct writer *earliest = &writers->earliest[record->index];
    if (!earliest->broker)
        *earliest = (struct writer){(uint32_t)record->term, record->node};
    return earliest->epoch == record->term
               ? earliest->broker
               : *map_put(&writers->others, record->index, record->term, record->node);
}

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    struct writers *writers = state;
    uint32_t partition = (uint32_t)record->index;
    uint64_t first = first_writer(writers, record);
    if (first != record->node)
        cluster_break(cluster, invariant_one_writer_per_epoch.name, record->node, (uint32_t)first,
                      "%s stores a client's record in %s in leader epoch %llu, in which %s did too",
                      node_name(cluster, record->node),
                      partition_name(cluster->scenario, partition),
                      (unsigned long long)record->term, node_name(cluster, (uint32_t)first));
}

static void close(void *state)
{
    struct writers *writers = state;
    deallocate(writers->earliest);
    map_close(&writers->others);
}

const struct invariant invariant_one_writer_per_epoch = {
    .name = "one-writer-per-epoch",
    .help = "only one broker accepts a partition's records from clients in each leader epoch",
    .source = "KIP-101: leader epochs",
    .of_topics = true,
    .needs = KNOWS_REPLICAS,
    .kinds = KINDS(RECORD_APPENDED),
    .state_size = sizeof(struct writers),
    .open = open,
    .observe = observe,
    .close = close,
};
