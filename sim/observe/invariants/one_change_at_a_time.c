#include "sim/observe/judge/chain.h"
#include "sim/observe/judge/observer.h"

/* A new leader may find several uncommitted changes in its log; only what it appends is judged. */
static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    (void)state;
    const struct node_state *node = cluster->nodes[record->node];
    const struct log_chain *log = &chains_of(cluster)->logs[record->node];
    if (node->role != RAFT_LEADER || node->options.unchecked_changes)
        return;
    for (size_t i = log->change_count; i-- > 1 && log->changes[i].index >= record->index;)
        if (log->changes[i - 1].index > node->view->commit)
            cluster_break(cluster, invariant_one_change_at_a_time.name, record->node, 0,
                          "%s, leader of term %llu, appended a membership change at index %llu "
                          "before the one at index %llu was committed",
                          node_name(cluster, record->node), (unsigned long long)node->term,
                          (unsigned long long)log->changes[i].index,
                          (unsigned long long)log->changes[i - 1].index);
}

const struct invariant invariant_one_change_at_a_time = {
    .name = "one-change-at-a-time",
    .help = "a leader appends a membership change only when the last one is committed",
    .source = "Ongaro's thesis, section 4.1",
    .needs = KNOWS_LOGS,
    .kinds = KINDS(RECORD_LOG),
    .observe = observe,
};
