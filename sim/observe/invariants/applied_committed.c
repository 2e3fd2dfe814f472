#include "sim/observe/judge/observer.h"

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    (void)state;
    const struct node_state *node = cluster->nodes[record->node];
    if (record->index > record->value && record->index <= node->view->commit)
        return;
    cluster_break(cluster, invariant_applied_committed.name, record->node, 0,
                  "%s applied entries up to %llu after %llu; committed are those up to %llu",
                  node_name(cluster, record->node), (unsigned long long)record->index,
                  (unsigned long long)record->value, (unsigned long long)node->view->commit);
}

const struct invariant invariant_applied_committed = {
    .name = "applied-committed",
    .help = "entries are applied in order, and only when they are committed",
    .source = "Raft paper, figure 2: rules for all servers",
    .needs = KNOWS_LOGS,
    .kinds = KINDS(RECORD_APPLIED),
    .observe = observe,
};
