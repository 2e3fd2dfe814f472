#include "sim/observe/judge/chain.h"
#include "sim/observe/judge/observer.h"

static void on_commit(const struct cluster_state *cluster, const struct record *record)
{
    const struct chains *chains = chains_of(cluster);
    uint64_t known = chains->fresh_from - 1;
    uint64_t index = record->index < known ? record->index : known;
    if (index == 0 || chain_at(cluster, record->node, index) == committed_at(cluster, index).chain)
        return;
    cluster_break(cluster, invariant_state_machine_safety.name, record->node, 0,
                  "%s committed other entries up to index %llu than were committed before",
                  node_name(cluster, record->node), (unsigned long long)index);
}

/* A snapshot is the sender's state, so the receiver would skip the entries that it lacks. */
static void on_snapshot_sent(const struct cluster_state *cluster, const struct record *record)
{
    uint64_t applied = cluster->nodes[record->node]->applied;
    if (record->index > applied)
        cluster_break(cluster, invariant_state_machine_safety.name, record->node, record->peer,
                      "%s sent %s a snapshot up to index %llu, but has applied only up to %llu",
                      node_name(cluster, record->node), node_name(cluster, record->peer),
                      (unsigned long long)record->index, (unsigned long long)applied);
}

/* The snapshot's term is what the node compares logs by, as long as no entry follows it. */
static void on_snapshot_restored(const struct cluster_state *cluster, const struct record *record)
{
    const struct node_state *node = cluster->nodes[record->node];
    uint64_t term = node->backend.entry(node->raft, record->index).term;
    uint64_t committed = committed_at(cluster, record->index).term;
    if (term != committed)
        cluster_break(cluster, invariant_state_machine_safety.name, record->node, 0,
                      "%s restored a snapshot up to entry %llu of term %llu; the committed entry "
                      "is of term %llu",
                      node_name(cluster, record->node), (unsigned long long)record->index,
                      (unsigned long long)term, (unsigned long long)committed);
}

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    (void)state;
    if (record->kind == RECORD_COMMITTED)
        on_commit(cluster, record);
    else if (record->kind == RECORD_SNAPSHOT_SENT)
        on_snapshot_sent(cluster, record);
    else
        on_snapshot_restored(cluster, record);
}

const struct invariant invariant_state_machine_safety = {
    .name = "state-machine-safety",
    .help = "no two nodes commit different entries at the same index",
    .source = "Raft paper, figure 3: State Machine Safety",
    .needs = KNOWS_LOGS,
    .kinds = KINDS(RECORD_COMMITTED, RECORD_SNAPSHOT_SENT, RECORD_SNAPSHOT_RESTORED),
    .observe = observe,
};
