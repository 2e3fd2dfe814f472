#include "sim/observe/judge/chain.h"
#include "sim/observe/judge/observer.h"
#include "sim/observe/judge/quorum.h"

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    (void)state;
    const struct chains *chains = chains_of(cluster);
    if (chains->fresh_from > chains->committed_last ||
        is_entry_durable_on_quorum(cluster, record->node, record->index))
        return;
    struct raft_set holders = quorum_holders(cluster, record->node, record->index);
    uint32_t count = raft_set_count(&holders);
    cluster_break(cluster, invariant_committed_on_quorum.name, record->node, 0,
                  "%s committed entry %llu in term %llu; only %u %s it",
                  node_name(cluster, record->node), (unsigned long long)record->index,
                  (unsigned long long)record->term, count,
                  count == 1 ? "disk holds" : "disks hold");
}

const struct invariant invariant_committed_on_quorum = {
    .name = "committed-on-quorum",
    .help = "every committed entry is on disk on a quorum of nodes",
    .source = "Raft paper, section 5.4; etcd's QuorumLogInv",
    .needs = KNOWS_LOGS | KNOWS_DISKS,
    .kinds = KINDS(RECORD_COMMITTED),
    .observe = observe,
};
