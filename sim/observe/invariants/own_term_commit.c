#include "sim/observe/judge/observer.h"

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    (void)state;
    const struct node_state *node = cluster->nodes[record->node];
    if (node->role != RAFT_LEADER)
        return;
    uint64_t term = node_entry(node, record->index).term;
    if (term != node->term)
        cluster_break(cluster, invariant_own_term_commit.name, record->node, 0,
                      "%s, leader of term %llu, committed entry %llu of term %llu by counting",
                      node_name(cluster, record->node), (unsigned long long)node->term,
                      (unsigned long long)record->index, (unsigned long long)term);
}

const struct invariant invariant_own_term_commit = {
    .name = "own-term-commit",
    .help = "a leader commits by counting only entries of its own term",
    .source = "Raft paper, section 5.4.2 and figure 8",
    .needs = KNOWS_LOGS,
    .kinds = KINDS(RECORD_COMMITTED),
    .observe = observe,
};
