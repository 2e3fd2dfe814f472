#include "sim/observe/judge/chain.h"
#include "sim/observe/judge/observer.h"

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    (void)state;
    const struct log_chain *log = &chains_of(cluster)->logs[record->node];
    if (cluster->nodes[record->node]->role != RAFT_LEADER || record->index > log->last_before)
        return;
    cluster_break(cluster, invariant_leader_append_only.name, record->node, 0,
                  "%s, leader of term %llu, changed its log from entry %llu on; it ended at %llu",
                  node_name(cluster, record->node),
                  (unsigned long long)cluster->nodes[record->node]->term,
                  (unsigned long long)record->index, (unsigned long long)log->last_before);
}

const struct invariant invariant_leader_append_only = {
    .name = "leader-append-only",
    .help = "a leader never overwrites or deletes entries in its log",
    .source = "Raft paper, figure 3: Leader Append-Only",
    .needs = KNOWS_LOGS,
    .kinds = KINDS(RECORD_LOG),
    .observe = observe,
};
