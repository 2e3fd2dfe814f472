#include "sim/observe/judge/observer.h"

static void check_next_index_above_match(void *state, const struct cluster_state *cluster,
                                         const struct record *record)
{
    (void)state;
    if (record->index <= record->value)
        cluster_break(cluster, invariant_next_above_match.name, record->node, record->peer,
                      "%s, leader of term %llu, has next index %llu for %s, which is not above its "
                      "match index %llu",
                      node_name(cluster, record->node), (unsigned long long)record->term,
                      (unsigned long long)record->index, node_name(cluster, record->peer),
                      (unsigned long long)record->value);
}

const struct invariant invariant_next_above_match = {
    .name = "next-above-match",
    .help =
        "a follower's next index is above its match index (checked if the library reports them)",
    .source = "Raft paper, figure 2; etcd/raft, tracker.Progress: 0 <= Match < Next",
    .of_libraries = true,
    .needs = KNOWS_LOGS,
    .kinds = KINDS(RECORD_NEXT_INDEX),
    .observe = check_next_index_above_match,
};
