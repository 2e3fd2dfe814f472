#include "sim/observe/judge/observer.h"
#include "sim/observe/judge/promise.h"

/* What the first broker to get there made of the log up to an index. */
struct agreed {
    uint64_t digest;
    uint32_t broker; /* 0: nobody has stopped at this index */
};

static const struct row_type agreed_type = {.size = sizeof(struct agreed)};

/* The state has a row for each index of the log. */
static void open(void *state, const struct cluster_state *cluster)
{
    (void)cluster;
    packed_clear(state);
}

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    uint64_t digest = brokers_of(cluster)->items[record->node].metadata.digest;
    struct agreed *agreed = packed_at_or_grow(state, &agreed_type, record->index);
    if (!agreed->broker)
        *agreed = (struct agreed){digest, record->node};
    if (agreed->digest != digest)
        cluster_break(cluster, invariant_metadata_agree.name, record->node, agreed->broker,
                      "%s and %s have applied the log up to index %llu and know different metadata",
                      node_name(cluster, record->node), node_name(cluster, agreed->broker),
                      (unsigned long long)record->index);
}

static void close(void *state)
{
    packed_close(state);
}

const struct invariant invariant_metadata_agree = {
    .name = "metadata-agree",
    .help = "brokers that have applied the log up to the same index have the same metadata",
    .source = "Raft paper, figure 3: State Machine Safety",
    .of_topics = true,
    .needs = KNOWS_REPLICAS,
    .kinds = KINDS(RECORD_METADATA_APPLIED),
    .state_size = sizeof(struct packed),
    .open = open,
    .observe = observe,
    .close = close,
};
