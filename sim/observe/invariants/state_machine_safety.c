#include "sim/observe/judge/chain.h"
#include "sim/observe/judge/observer.h"

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    (void)state;
    const struct chains *chains = chains_of(cluster);
    uint64_t known = chains->fresh_from - 1;
    uint64_t index = record->index < known ? record->index : known;
    if (index == 0 || chain_at(cluster, record->node, index) == chains->committed[index].chain)
        return;
    cluster_break(cluster, invariant_state_machine_safety.name, record->node, 0,
                  "%s committed other entries up to index %llu than were committed before",
                  node_name(cluster, record->node), (unsigned long long)index);
}

const struct invariant invariant_state_machine_safety = {
    .name = "state-machine-safety",
    .help = "no two nodes commit different entries at the same index",
    .source = "Raft paper, figure 3: State Machine Safety",
    .needs = KNOWS_LOGS,
    .kinds = KINDS(RECORD_COMMITTED),
    .observe = observe,
};
