#include "sim/observe/judge/chain.h"
#include "sim/observe/judge/health.h"
#include "sim/observe/judge/observer.h"
#include "sim/observe/judge/quorum.h"

/* A library may report only a part of what it has committed, such as what its own disk holds. That
 * part may end in an older term, if it was committed before or an entry of this term commits it. */
static bool is_part_of_commit(const struct cluster_state *cluster, const struct record *record)
{
    const struct node_state *node = cluster->nodes[record->node];
    const struct chains *chains = chains_of(cluster);
    if (chains->fresh_from > chains->committed_last)
        return true;
    for (uint64_t index = record->index + 1; index <= node->view->last; index++)
        if (node_entry(node, index).term == node->term)
            return is_entry_durable_on_quorum(cluster, record->node, index);
    return false;
}

/* An entry is safe once every future leader must have it. That holds for what the only voter has
 * stored, because no election can be won without its vote. */
static bool is_stored_by_only_voter(const struct cluster_state *cluster,
                                    const struct record *record)
{
    struct raft_set self = {{0}};
    raft_set_add(&self, record->node);
    return members_quorum(health_members(cluster, record->node), &self) &&
           is_entry_durable_on_quorum(cluster, record->node, record->index);
}

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    (void)state;
    const struct node_state *node = cluster->nodes[record->node];
    if (node->role != RAFT_LEADER)
        return;
    uint64_t term = node_entry(node, record->index).term;
    if (term != node->term && !is_stored_by_only_voter(cluster, record) &&
        !(node->backend.build && is_part_of_commit(cluster, record)))
        cluster_break(cluster, invariant_own_term_commit.name, record->node, 0,
                      "%s, leader of term %llu, committed entry %llu of term %llu by counting",
                      node_name(cluster, record->node), (unsigned long long)node->term,
                      (unsigned long long)record->index, (unsigned long long)term);
}

const struct invariant invariant_own_term_commit = {
    .name = "own-term-commit",
    .help = "a leader never commits an entry from an earlier term by counting replicas",
    .source = "Raft paper, section 5.4.2 and figure 8",
    .needs = KNOWS_LOGS,
    .kinds = KINDS(RECORD_COMMITTED),
    .observe = observe,
};
