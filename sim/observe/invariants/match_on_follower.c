#include "sim/observe/judge/chain.h"
#include "sim/observe/judge/observer.h"

/* When a match index rises, checks that the follower's log matches the leader's up to that index.
 * Skips the check if a crash or a later leader may have removed the entries since the follower
 * acknowledged them. */
static void check_match_index_against_log(void *state, const struct cluster_state *cluster,
                                          const struct record *record)
{
    (void)state;
    const struct log_chain *log = &chains_of(cluster)->logs[record->peer];
    uint64_t match = record->index;
    if (match <= record->value || match <= log->crashed_with ||
        cluster->nodes[record->peer]->term > record->term)
        return;
    const char *leader = node_name(cluster, record->node);
    const char *follower = node_name(cluster, record->peer);
    if (match > log->last)
        cluster_break(cluster, invariant_match_on_follower.name, record->node, record->peer,
                      "%s, leader of term %llu, raised the match index of %s to %llu; the log of "
                      "%s ends at %llu",
                      leader, (unsigned long long)record->term, follower, (unsigned long long)match,
                      follower, (unsigned long long)log->last);
    else if (chain_at(cluster, record->peer, match) != chain_at(cluster, record->node, match))
        cluster_break(cluster, invariant_match_on_follower.name, record->node, record->peer,
                      "%s, leader of term %llu, raised the match index of %s to %llu, but their "
                      "logs differ up to there",
                      leader, (unsigned long long)record->term, follower,
                      (unsigned long long)match);
}

const struct invariant invariant_match_on_follower = {
    .name = "match-on-follower",
    .help = "a follower's log matches the leader's up to the follower's match index (checked if "
            "the library reports it)",
    .source = "Raft paper, figure 2: matchIndex is known to be replicated on the server",
    .of_libraries = true,
    .needs = KNOWS_LOGS,
    .kinds = KINDS(RECORD_MATCH_INDEX),
    .observe = check_match_index_against_log,
};
