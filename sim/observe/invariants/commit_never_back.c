#include "sim/observe/judge/observer.h"

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    (void)state;
    if (record->index < record->value)
        cluster_break(cluster, invariant_commit_never_back.name, record->node, 0,
                      "%s took its commit index back from %llu to %llu",
                      node_name(cluster, record->node), (unsigned long long)record->value,
                      (unsigned long long)record->index);
}

const struct invariant invariant_commit_never_back = {
    .name = "commit-never-back",
    .help = "a running node's commit index never decreases",
    .source = "Raft paper, figure 2: commitIndex increases monotonically",
    .needs = KNOWS_LOGS,
    .kinds = KINDS(RECORD_COMMITTED),
    .observe = observe,
};
