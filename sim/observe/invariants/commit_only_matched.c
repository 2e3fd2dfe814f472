/* Checks that a follower commits only entries that it has matched against its leader's log.
 * Committing more does no damage while the logs happen to agree, so the rule state-machine-safety
 * would miss the bug. Only a commit in the step that receives an append is checked. The check waits
 * for the follower's reply, which shows how far the logs matched. Other commits are skipped: a
 * library may report them late, or base them on fields of a heartbeat or vote that raftsim cannot
 * see. */

#include "sim/observe/judge/chain.h"
#include "sim/observe/judge/observer.h"

struct follower {
    uint64_t term;       /* the highest term that the follower was seen in */
    uint64_t matched;    /* upper bound on the index that it has matched in that term */
    uint64_t unanswered; /* number of unanswered appends in that term */
    /* The simulation event (cluster->popped) that delivered the latest request, if that request was
     * the only unanswered append. Otherwise 0, and no commit is checked. */
    uint64_t event;
    uint64_t commit; /* index committed in that event, which the next reply must cover, or 0 */
    uint32_t leader; /* the sender of the latest request */
};

/* Notes that the follower received an append or snapshot, which may raise the index that it has
 * matched. If this is its only unanswered append, a commit in this event will be checked. */
static void track_leader_request(struct follower *follower, const struct cluster_state *cluster,
                                 const struct record *record)
{
    bool append = record->message == RAFT_MSG_APPEND;
    if (!append || record->index <= cluster->nodes[record->node]->view->last)
        follower->matched = max_u64(follower->matched, record->index);
    follower->unanswered += append;
    follower->event = append && follower->unanswered == 1 ? cluster->popped : 0;
    follower->leader = record->peer;
}

/* If the follower commits beyond its matched index, remembers the commit so that its next reply can
 * be checked against it. Two cases are exempt. If the follower has an entry of the leader's term,
 * the log before that entry is known to match. If the index was committed in an earlier term, the
 * follower may have learned that from an earlier leader. */
static void remember_unmatched_commit(struct follower *follower,
                                      const struct cluster_state *cluster,
                                      const struct record *record)
{
    const struct node_state *node = cluster->nodes[record->node];
    if (follower->event == cluster->popped && record->index > follower->matched &&
        node->role == RAFT_FOLLOWER && node_entry(node, node->view->last).term < record->term &&
        committed_at(cluster, record->index).by_term >= record->term)
        follower->commit = record->index;
}

/* Updates the matched index from the follower's reply to its leader, and reports a violation if the
 * remembered commit lies beyond that index. */
static void check_commit_against_reply(struct follower *follower,
                                       const struct cluster_state *cluster,
                                       const struct record *record)
{
    if (record->peer != follower->leader)
        return;
    follower->unanswered -= follower->unanswered > 0;
    if (!record->reject)
        follower->matched = max_u64(follower->matched, record->index);
    if (follower->commit > follower->matched)
        cluster_break(cluster, invariant_commit_only_matched.name, record->node, record->peer,
                      "%s committed entry %llu in term %llu; the appends of %s have matched its "
                      "log at most up to %llu",
                      node_name(cluster, record->node), (unsigned long long)follower->commit,
                      (unsigned long long)record->term, node_name(cluster, record->peer),
                      (unsigned long long)follower->matched);
}

/* Tracks how far a follower's log has matched its leader's in the current term, and checks that it
 * commits no further than that. */
static void check_follower_commits(void *state, const struct cluster_state *cluster,
                                   const struct record *record)
{
    struct follower *follower = &((struct follower *)state)[record->node];
    uint64_t term = record->kind == RECORD_LOG ? cluster->nodes[record->node]->term : record->term;
    bool reply = record->message == RAFT_MSG_APPEND_REPLY;
    /* Cancel the pending check of a commit. After a new message or a crash, the next reply might
     * not be the reply to the append that caused the commit. */
    if (record->kind == RECORD_DELIVERED || record->kind == RECORD_CRASHED)
        follower->commit = 0;
    if (term > follower->term)
        *follower = (struct follower){.term = term};
    if (term < follower->term)
        return;
    if (record->kind == RECORD_LOG)
        follower->matched = max_u64(follower->matched, record->value);
    else if (record->kind == RECORD_COMMITTED)
        remember_unmatched_commit(follower, cluster, record);
    else if (record->kind == RECORD_DELIVERED && !reply)
        track_leader_request(follower, cluster, record);
    else if (record->kind == RECORD_SENT && reply)
        check_commit_against_reply(follower, cluster, record);
}

const struct invariant invariant_commit_only_matched = {
    .name = "commit-only-matched",
    .help = "in your own Raft library, a follower commits only entries that AppendEntries has "
            "shown to match the leader's log",
    .source = "Raft paper, figure 2: AppendEntries, step 5",
    .of_libraries = true,
    .needs = KNOWS_MESSAGES | KNOWS_LOGS | KNOWS_EVENTS,
    .kinds = KINDS(RECORD_DELIVERED, RECORD_LOG, RECORD_COMMITTED, RECORD_SENT, RECORD_CRASHED),
    .messages = RAFT_MSG_BIT(APPEND) | RAFT_MSG_BIT(SNAPSHOT) | RAFT_MSG_BIT(APPEND_REPLY),
    .state_size = sizeof(struct follower),
    .rows = row_per_node,
    .observe = check_follower_commits,
};
