#include "sim/observe/judge/chain.h"
#include "sim/observe/judge/observer.h"

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    (void)state;
    uint64_t index = chains_of(cluster)->logs[record->node].conflict;
    if (index == 0)
        return;
    const struct node_state *node = cluster->nodes[record->node];
    cluster_break(cluster, invariant_log_matching.name, record->node, 0,
                  "entry %llu of term %llu in the log of %s, or one before it, is not what another "
                  "log has there",
                  (unsigned long long)index, (unsigned long long)node_entry(node, index).term,
                  node_name(cluster, record->node));
}

const struct invariant invariant_log_matching = {
    .name = "log-matching",
    .help = "if two logs have an entry with the same index and term, they are identical up to that "
            "entry",
    .source = "Raft paper, figure 3: Log Matching",
    .needs = KNOWS_LOGS,
    .kinds = KINDS(RECORD_LOG),
    .observe = observe,
};
