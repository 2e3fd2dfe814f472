#include "sim/observe/judge/chain.h"
#include "sim/observe/judge/observer.h"

/* Reports a violation if a follower removed an entry that its leader also has. The truncation has
 * not been written yet, so the disk still holds the removed entry. An entry that was not durable is
 * skipped, because it cannot have been acknowledged. The function is not inlined, to keep the
 * common case of a growing log fast. */
__attribute__((noinline)) static void check_truncation(const struct cluster_state *cluster,
                                                       const struct record *record)
{
    const struct node_state *node = cluster->nodes[record->node];
    const struct node_state *leader = cluster->nodes[node->view->lead];
    uint64_t removed = record->value + 1;
    if (!node->view->lead || leader->role != RAFT_LEADER || leader->term != node->term ||
        removed > leader->view->last)
        return;
    uint64_t term = node_entry(leader, removed).term;
    if (disk_holds(cluster, record->node, removed, term))
        cluster_break(cluster, invariant_cut_only_at_conflict.name, record->node, leader->id,
                      "%s removed entry %llu of term %llu from its log; %s, its leader in term "
                      "%llu, has the same entry",
                      node_name(cluster, record->node), (unsigned long long)removed,
                      (unsigned long long)term, node_name(cluster, leader->id),
                      (unsigned long long)node->term);
}

/* Checks a log change for wrongly removed entries, but only if the log became shorter: a library
 * may harmlessly rewrite the same entries. */
static void check_log_if_shortened(void *state, const struct cluster_state *cluster,
                                   const struct record *record)
{
    (void)state;
    if (record->value < chains_of(cluster)->logs[record->node].last_before)
        check_truncation(cluster, record);
}

const struct invariant invariant_cut_only_at_conflict = {
    .name = "cut-only-at-conflict",
    .help = "a follower never removes a stored entry that its leader also has",
    .source = "Raft paper, figure 2: AppendEntries, step 3; figure 13, step 6",
    .needs = KNOWS_LOGS | KNOWS_DISKS,
    .kinds = KINDS(RECORD_LOG),
    .observe = check_log_if_shortened,
};
