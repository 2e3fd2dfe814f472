#include <string.h>

#include "sim/observe/judge/chain.h"
#include "sim/observe/judge/observer.h"

/* Returns true if the leader may have committed an entry of its term. A library may report its
 * commit index late, so it is enough that another running node holds such an entry. */
static bool may_have_committed_in_term(const struct cluster_state *cluster, uint32_t leader)
{
    for (uint32_t id = 1; id <= cluster->node_count; id++) {
        const struct node_state *node = cluster->nodes[id];
        if (node->running &&
            node_entry(node, id == leader ? node->view->commit : node->view->last).term >=
                cluster->nodes[leader]->term)
            return true;
    }
    return false;
}

/* Checks that a leader commits an entry of its own term before it changes the voters. Until then,
 * another node may hold an earlier leader's uncommitted change (raft-dev, 2015: "bug in
 * single-server membership changes"). This matters if a single-voter change takes effect when
 * appended. */
static void check_first_change_in_term(const struct cluster_state *cluster,
                                       const struct record *record)
{
    const struct node_state *node = cluster->nodes[record->node];
    uint64_t index = node->view->configured;
    if (index < record->index || index <= node->view->commit || members_joint(node->view->members))
        return;
    const struct raft_members *before = members_at(cluster, record->node, index - 1);
    if (members_joint(before) || raft_set_count(&before->voters) < 2 ||
        memcmp(&before->voters, &node->view->members->voters, sizeof before->voters) == 0 ||
        may_have_committed_in_term(cluster, record->node))
        return;
    cluster_break(cluster, invariant_one_change_at_a_time.name, record->node, 0,
                  "%s, leader of term %llu, changed the voters at index %llu before it had "
                  "committed an entry of its term",
                  node_name(cluster, record->node), (unsigned long long)node->term,
                  (unsigned long long)index);
}

/* Checks that a leader appends a membership change only after the previous change is committed.
 * Changes from earlier leaders are not checked, because several of them may be uncommitted. */
static void check_one_change_at_a_time(void *state, const struct cluster_state *cluster,
                                       const struct record *record)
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
    if (log->change_count > 0 && node->backend.build)
        check_first_change_in_term(cluster, record);
}

const struct invariant invariant_one_change_at_a_time = {
    .name = "one-change-at-a-time",
    .help =
        "a leader appends a membership change only after the previous one is committed. In your "
        "own Raft library, the leader must also have committed an entry in its current term",
    .source = "Ongaro's thesis, section 4.1",
    .needs = KNOWS_LOGS,
    .kinds = KINDS(RECORD_LOG),
    .observe = check_one_change_at_a_time,
};
