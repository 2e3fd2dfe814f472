#include "sim/observe/judge/chain.h"
#include "sim/observe/judge/health.h"
#include "sim/observe/judge/observer.h"
#include "sim/observe/judge/quorum.h"

enum { NAMES_MAX = 7 };

/* Returns the leader from which a follower takes its commit index, or 0 for a leader itself. */
static uint32_t find_commit_sender(const struct cluster_state *cluster, const struct record *record)
{
    const struct node_state *node = cluster->nodes[record->node];
    if (node->role == RAFT_LEADER)
        return 0;
    if (node->view->lead)
        return node->view->lead == record->node ? 0 : node->view->lead;
    for (uint32_t id = 1; id <= cluster->node_count; id++) /* a library need not report it */
        if (cluster->nodes[id]->role == RAFT_LEADER && cluster->nodes[id]->term == record->term)
            return id;
    return 0;
}

static const char *describe_missing_copies(const struct cluster_state *cluster,
                                           const struct record *record)
{
    const struct raft_members *members = health_members(cluster, record->node);
    const struct raft_set holders = quorum_holders(cluster, record->node, record->index);
    struct strs lacking = {0};
    uint32_t voters = 0;
    for (uint32_t id = 1; id <= cluster->node_count; id++) {
        if (!raft_set_has(&members->voters, id) && !raft_set_has(&members->outgoing, id))
            continue;
        voters++;
        if (!raft_set_has(&holders, id))
            strs_add(&lacking, node_name(cluster, id));
    }
    if (lacking.count == 0)
        return "no quorum of voters has it on disk";
    const char *names = strs_and(strs_first(lacking, NAMES_MAX));
    if (voters == 1)
        return str("the only voter, %s, lacks it on disk", names);
    return str("%zu of %u %s %s it on disk: %s", lacking.count, voters,
               raft_set_next(&members->outgoing, 0) ? "old and new voters" : "voters",
               lacking.count == 1 ? "lacks" : "lack", names);
}

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    (void)state;
    const struct chains *chains = chains_of(cluster);
    if (chains->fresh_from > chains->committed_last ||
        is_entry_durable_on_quorum(cluster, record->node, record->index))
        return;
    const char *name = node_name(cluster, record->node);
    uint32_t sender = find_commit_sender(cluster, record);
    cluster_break(
        cluster, invariant_committed_on_quorum.name, record->node, sender,
        "%s committed entry %llu in term %llu, but %s%s", name, (unsigned long long)record->index,
        (unsigned long long)record->term, describe_missing_copies(cluster, record),
        sender ? str("; %s sends %s its commit index", node_name(cluster, sender), name) : "");
}

const struct invariant invariant_committed_on_quorum = {
    .name = "committed-on-quorum",
    .help = "a quorum of nodes had each committed entry on disk when they acknowledged it",
    .source = "Raft paper, section 5.4; etcd's QuorumLogInv",
    .needs = KNOWS_LOGS | KNOWS_DISKS,
    .kinds = KINDS(RECORD_COMMITTED),
    .observe = observe,
};
