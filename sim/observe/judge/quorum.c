#include "sim/observe/judge/quorum.h"

#include "sim/observe/judge/chain.h"
#include "sim/observe/judge/health.h"

static bool was_stored_at_crash(const struct cluster_state *cluster, uint32_t node, uint64_t index,
                                uint64_t term)
{
    const uint64_t *last = map_find(&chains_of(cluster)->stored_at_crash, node, term);
    return last && index <= *last;
}

/* Notes the uncommitted entries on a crashing node's disk, which may be erased before the leader
 * counts them. A lying disk must be read at its first lost write, before it drops its entries. */
static void note_stored_entries(void *state, const struct cluster_state *cluster,
                                const struct record *record)
{
    struct chains *chains = state;
    const struct node_state *node = cluster->nodes[record->node];
    if (record->kind == RECORD_WRITE_LOST &&
        !(node->disk.lied_count && node->disk.lied[0].write.ticket == record->value))
        return;
    for (uint64_t index = chains->logs[node->id].last; index > chains->committed_last; index--) {
        uint64_t term = disk_term(cluster, node->id, index);
        if (term && !was_stored_at_crash(cluster, node->id, index, term))
            *map_put(&chains->stored_at_crash, node->id, term, 0) = index;
    }
}

struct raft_set quorum_holders(const struct cluster_state *cluster, uint32_t node, uint64_t index)
{
    struct raft_set holders = {{0}};
    uint64_t term = node_entry(cluster->nodes[node], index).term;
    for (uint32_t id = 1; id <= cluster->node_count; id++)
        if (disk_holds(cluster, id, index, term) || was_stored_at_crash(cluster, id, index, term))
            raft_set_add(&holders, id);
    return holders;
}

/* Returns true if `holders` are a quorum of any configuration that the node replaced while handling
 * its current input. There may be several: on one input, a node may commit and apply a membership
 * change, commit more entries under the new members, and apply the next change. */
static bool is_quorum_of_replaced_config(const struct cluster_state *cluster, uint32_t node,
                                         const struct raft_set *holders)
{
    const struct log_chain *log = &chains_of(cluster)->logs[node];
    uint64_t configured = cluster->nodes[node]->view->configured;
    for (size_t i = log->change_count; i-- > 0 && log->changes[i].index > log->configured;)
        if (log->changes[i].index <= configured &&
            members_quorum(members_at(cluster, node, log->changes[i].index - 1), holders))
            return true;
    return false;
}

bool is_entry_durable_on_quorum(const struct cluster_state *cluster, uint32_t node, uint64_t index)
{
    const struct log_chain *log = &chains_of(cluster)->logs[node];
    struct raft_set holders = quorum_holders(cluster, node, index);
    return members_commit(cluster->scenario, health_members(cluster, node), &holders) ||
           is_quorum_of_replaced_config(cluster, node, &holders) ||
           (index <= log->replicated &&
            chain_at(cluster, node, log->replicated) == log->replicated_chain);
}

/* At a membership change, remembers the last entry that a quorum of the old members holds. A
 * library may advance its commit index by many entries at once, but report them a few at a time. So
 * even after the change, it may report commits up to this entry that rely on the old quorum. */
static void save_replicated_index(struct log_chain *log, const struct cluster_state *cluster,
                                  uint32_t node)
{
    for (uint64_t index = log->last; index > log->commit; index--) {
        struct raft_set holders = quorum_holders(cluster, node, index);
        if (is_quorum_of_replaced_config(cluster, node, &holders)) {
            log->replicated = index;
            log->replicated_chain = chain_at(cluster, node, index);
            return;
        }
    }
}

/* Notes the index of the node's current configuration. If a leader that runs a user's library
 * changes its members, also saves the last entry that a quorum of the old members holds. */
static void track_configuration_change(void *state, const struct cluster_state *cluster,
                                       const struct record *record)
{
    struct chains *chains = state;
    struct log_chain *log = &chains->logs[record->node];
    const struct node_state *node = cluster->nodes[record->node];
    if (record->kind == RECORD_MEMBERS && node->backend.build && node->role == RAFT_LEADER)
        save_replicated_index(log, cluster, record->node);
    log->configured = node->view->configured;
}

void quorum_subscribe(const struct cluster_state *cluster)
{
    struct chains *chains = cluster->observers->chains;
    if (!cluster_knows(cluster, KNOWS_LOGS | KNOWS_DISKS))
        return;
    cluster_subscribe(
        cluster, KINDS(RECORD_MEMBERS, RECORD_STARTED),
        (struct subscription){.observe = track_configuration_change, .state = chains});
    cluster_subscribe(cluster, KINDS(RECORD_CRASHED, RECORD_WRITE_LOST),
                      (struct subscription){.observe = note_stored_entries, .state = chains});
}
