
#include "sim/observe/judge/observer.h"

/* The last entry of a log. */
struct log_end {
    uint64_t term, index;
};

/* A node's campaign in its highest term, and the end of its log at that time. */
struct candidacy {
    uint64_t term;
    struct log_end log;
};

static struct log_end log_end_of(const struct node_state *node)
{
    uint64_t last = node->view->last;
    return (struct log_end){node->backend.entry(node->raft, last).term, last};
}

static bool is_less_up_to_date(struct log_end a, struct log_end b)
{
    return a.term != b.term ? a.term < b.term : a.index < b.index;
}

/* Remembers the candidate's last log entry. After a crash, a node may campaign again in the same
 * term with a shorter log. A voter may answer the request of either campaign, so keep the more
 * up-to-date of the two logs. */
static void remember_candidate_log(struct candidacy *candidacy, const struct node_state *node,
                                   uint64_t term)
{
    struct log_end log = log_end_of(node);
    if (term > candidacy->term ||
        (term == candidacy->term && is_less_up_to_date(candidacy->log, log)))
        *candidacy = (struct candidacy){term, log};
}

/* Reports a vote for a candidate whose log is less up to date than the voter's. The actual logs are
 * compared, so this also catches a candidate that overstates its log. */
static void check_candidate_is_up_to_date(const struct candidacy *candidacy,
                                          const struct cluster_state *cluster,
                                          const struct record *record)
{
    const struct node_state *voter = cluster->nodes[record->node];
    struct log_end own = log_end_of(voter);
    /* Allow a vote for the leader that the voter already follows, because some libraries store
     * their current leader as their vote. */
    if (!is_less_up_to_date(candidacy->log, own) || voter->view->lead == record->peer)
        return;
    struct log_end stored = {log_last_term(&voter->disk.log), voter->disk.log.last};
    /* Allow a vote if the candidate is not behind the voter's disk, because a library may compare
     * only its durable entries. Also allow it if the candidate's log has caught up since the
     * campaign began, because a library may have had entries that it had not written yet. */
    if (!is_less_up_to_date(candidacy->log, stored) ||
        !is_less_up_to_date(log_end_of(cluster->nodes[record->peer]), own))
        return;
    cluster_break(cluster, invariant_vote_up_to_date.name, record->node, record->peer,
                  "%s voted in term %llu for %s, whose log ended with entry %llu of term %llu; its "
                  "own ends with entry %llu of term %llu",
                  node_name(cluster, record->node), (unsigned long long)record->term,
                  node_name(cluster, record->peer), (unsigned long long)candidacy->log.index,
                  (unsigned long long)candidacy->log.term, (unsigned long long)own.index,
                  (unsigned long long)own.term);
}

/* Handles a vote. A node's vote for itself is a campaign, so the end of its log is remembered. A
 * vote for another node is checked against that candidate's campaign in the same term. */
static void track_campaign_or_check_vote(void *state, const struct cluster_state *cluster,
                                         const struct record *record)
{
    struct candidacy *candidacy = &((struct candidacy *)state)[record->peer];
    if (record->peer == record->node)
        remember_candidate_log(candidacy, cluster->nodes[record->node], record->term);
    else if (candidacy->term == record->term && record->term > 0)
        check_candidate_is_up_to_date(candidacy, cluster, record);
}

const struct invariant invariant_vote_up_to_date = {
    .name = "vote-up-to-date",
    .help = "a node votes only for a candidate whose log is at least as up to date as its own",
    .source = "Raft paper, section 5.4.1",
    .needs = KNOWS_LOGS | KNOWS_DISKS,
    .kinds = KINDS(RECORD_VOTED),
    .state_size = sizeof(struct candidacy),
    .rows = row_per_node,
    .observe = track_campaign_or_check_vote,
};
