#include "sim/observe/judge/observer.h"

struct voter {
    uint64_t term;      /* term of the last durable write that contained a vote */
    uint32_t vote;      /* the vote in that write, or 0 if there was none */
    bool reports_votes; /* the node has ever reported a vote; some libraries never do */
};

/* Checks that a starting node restores the vote that its disk holds. A vote that the disk lost is
 * not the node's mistake. Also resets `voter` to the term and vote on disk. This function and the
 * next are not inlined, to keep the check of each write cheap. */
__attribute__((noinline)) static void
check_vote_restored_at_start(struct voter *voter, const struct cluster_state *cluster,
                             const struct record *record)
{
    const struct node_state *node = cluster->nodes[record->node];
    *voter = (struct voter){.term = node->disk.durable.term,
                            .vote = node->disk.durable.vote,
                            .reports_votes = voter->reports_votes && record->detail != START_FIRST};
    if (voter->vote && !node->view->vote && record->term == voter->term)
        cluster_break(cluster, invariant_vote_never_back.name, record->node, 0,
                      "%s started in term %llu without a vote; its disk holds one for %s",
                      node_name(cluster, record->node), (unsigned long long)record->term,
                      node_name(cluster, voter->vote));
}

/* Handles a record that shows no vote. Reports a violation if the node had voted in that term, in
 * memory or on disk. */
__attribute__((noinline)) static void check_vote_not_cleared(const struct voter *voter,
                                                             const struct cluster_state *cluster,
                                                             const struct record *record)
{
    if (record->kind == RECORD_VOTED && voter->reports_votes)
        cluster_break(cluster, invariant_vote_never_back.name, record->node, 0,
                      "%s had voted in term %llu, and now has no vote in that term",
                      node_name(cluster, record->node), (unsigned long long)record->term);
    else if (record->kind == RECORD_DURABLE && voter->vote && record->term == voter->term)
        cluster_break(cluster, invariant_vote_never_back.name, record->node, 0,
                      "%s stored term %llu without a vote, over its vote for %s in that term",
                      node_name(cluster, record->node), (unsigned long long)record->term,
                      node_name(cluster, voter->vote));
}

/* Checks that a node does not clear its vote within a term. A vote that changes to another
 * candidate is left to the rule one-vote-per-term, because some libraries store the leader that
 * they follow as their vote. */
static void check_vote_is_kept(void *state, const struct cluster_state *cluster,
                               const struct record *record)
{
    struct voter *voter = &((struct voter *)state)[record->node];
    if (record->kind == RECORD_STARTED) {
        check_vote_restored_at_start(voter, cluster, record);
    } else if (!record->peer) {
        check_vote_not_cleared(voter, cluster, record);
    } else if (record->kind == RECORD_VOTED) {
        voter->reports_votes = true;
    } else {
        voter->term = record->term;
        voter->vote = record->peer;
    }
}

const struct invariant invariant_vote_never_back = {
    .name = "vote-never-back",
    .help = "a node keeps its vote until the term ends, in memory and on disk",
    .source = "Raft paper, figure 2: votedFor is persistent state",
    .needs = KNOWS_DISKS,
    .kinds = KINDS(RECORD_VOTED, RECORD_DURABLE, RECORD_STARTED),
    .state_size = sizeof(struct voter),
    .rows = row_per_node,
    .observe = check_vote_is_kept,
};
