#include "sim/observe/judge/chain.h"
#include "sim/observe/judge/observer.h"

/* Reports a match index that decreased, unless the follower lost those entries in a crash. */
static void check_match_index_monotonic(void *state, const struct cluster_state *cluster,
                                        const struct record *record)
{
    (void)state;
    const struct log_chain *log = &chains_of(cluster)->logs[record->peer];
    if (record->index >= record->value ||
        (record->value > log->last && record->value <= log->crashed_with))
        return;
    cluster_break(cluster, invariant_match_never_back.name, record->node, record->peer,
                  "%s, leader of term %llu, took the match index of %s back from %llu to %llu",
                  node_name(cluster, record->node), (unsigned long long)record->term,
                  node_name(cluster, record->peer), (unsigned long long)record->value,
                  (unsigned long long)record->index);
}

const struct invariant invariant_match_never_back = {
    .name = "match-never-back",
    .help = "a follower's match index never decreases within a term (checked if the library "
            "reports it)",
    .source = "Raft paper, figure 2: matchIndex increases monotonically",
    .of_libraries = true,
    .needs = KNOWS_LOGS,
    .kinds = KINDS(RECORD_MATCH_INDEX),
    .observe = check_match_index_monotonic,
};
