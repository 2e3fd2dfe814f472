#include <string.h>

#include "sim/observe/judge/chain.h"
#include "sim/observe/judge/observer.h"

/* Compares two configurations, ignoring `learners_next` and any later fields. */
static bool members_equal(const struct raft_members *a, const struct raft_members *b)
{
    return memcmp(a, b, offsetof(struct raft_members, learners_next)) == 0;
}

static const char *member_role_name(const struct raft_members *members, uint32_t id)
{
    bool votes = raft_set_has(&members->voters, id), voted = raft_set_has(&members->outgoing, id);
    if (voted)
        return votes ? "a voter in both halves" : "an outgoing voter";
    if (votes)
        return "a voter";
    return raft_set_has(&members->learners, id) ? "a learner" : "no member";
}

/* Returns the first node that has different roles in the two configurations. */
static uint32_t first_differing_node(const struct cluster_state *cluster,
                                     const struct raft_members *a, const struct raft_members *b)
{
    uint32_t id = 1;
    while (id < cluster->node_count &&
           strcmp(member_role_name(a, id), member_role_name(b, id)) == 0)
        id++;
    return id;
}

/* Checks that the node's configuration matches the membership changes in its log. The check runs
 * when the configuration changes. It also runs at elections, to catch a node that still uses the
 * configuration of a truncated entry. At an election, the check is skipped if the node has just
 * changed its log too, because observers have not been told of that change yet. */
static void check_members_match_log(const struct cluster_state *cluster,
                                    const struct record *record)
{
    const struct node_state *node = cluster->nodes[record->node];
    const struct raft_view *view = node->view;
    const struct raft_members *logged = members_at(cluster, record->node, view->configured);
    if (host_has(node, HOST_NO_VOTERS) || members_equal(view->members, logged))
        return;
    if (record->kind != RECORD_MEMBERS && view->changed_from)
        return;
    uint32_t id = first_differing_node(cluster, view->members, logged);
    cluster_break(cluster, invariant_members_as_logged.name, record->node, 0,
                  "%s uses a configuration in which %s is %s; by the changes in its log up to "
                  "index %llu, it is %s",
                  node_name(cluster, record->node), node_name(cluster, id),
                  member_role_name(view->members, id), (unsigned long long)view->configured,
                  member_role_name(logged, id));
}

/* Checks that a candidate has applied all committed membership changes. Where changes take effect
 * when applied, a candidate that lags would count votes by the old configuration. A user's library
 * is not checked, because it does not report when it applies changes. */
static void check_candidate_applied_changes(const struct cluster_state *cluster,
                                            const struct record *record)
{
    const struct node_state *node = cluster->nodes[record->node];
    const struct log_chain *log = &chains_of(cluster)->logs[record->node];
    if (node->options.flavor == RAFT_PAPER || !node->backend.share ||
        record->detail == RAFT_NOTE_CAMPAIGN_PREVOTE_WON)
        return;
    for (size_t i = log->change_count; i-- > 0 && log->changes[i].index > node->applied;)
        if (log->changes[i].index <= log->commit)
            cluster_break(
                cluster, invariant_members_as_logged.name, record->node, 0,
                "%s campaigned before it had applied the committed membership change at index %llu",
                node_name(cluster, record->node), (unsigned long long)log->changes[i].index);
}

/* Reports a node that counts a non-voter as a voter, or fails to count a voter. */
static void report_wrong_voter(const struct cluster_state *cluster, const struct record *record)
{
    const char *name = node_name(cluster, record->node), *peer = node_name(cluster, record->peer);
    const char *counts = record->value ? "counts" : "does not count";
    const char *part = member_role_name(cluster->nodes[record->node]->view->members, record->peer);
    if (record->index)
        cluster_break(cluster, invariant_members_as_logged.name, record->node, 0,
                      "%s %s %s as a voter, but after the membership change at index %llu, which "
                      "it reports as in effect, %s is %s",
                      name, counts, peer, (unsigned long long)record->index, peer, part);
    else
        cluster_break(cluster, invariant_members_as_logged.name, record->node, 0,
                      "%s %s %s as a voter, but %s is %s until a membership change is in effect",
                      name, counts, peer, peer, part);
}

/* Checks that a node uses the configuration in its log, counts the right voters, and applies
 * committed membership changes before it campaigns. */
static void check_membership_rules(void *state, const struct cluster_state *cluster,
                                   const struct record *record)
{
    (void)state;
    if (record->kind == RECORD_CAMPAIGN)
        check_candidate_applied_changes(cluster, record);
    else if (record->kind == RECORD_WRONG_VOTER)
        report_wrong_voter(cluster, record);
    else
        check_members_match_log(cluster, record);
}

const struct invariant invariant_members_as_logged = {
    .name = "members-as-logged",
    .help = "a node's configuration matches the membership changes in its log",
    .source = "Ongaro's thesis, section 4.1",
    .needs = KNOWS_LOGS,
    .kinds = KINDS(RECORD_MEMBERS, RECORD_CAMPAIGN, RECORD_BECAME_CANDIDATE, RECORD_BECAME_LEADER,
                   RECORD_WRONG_VOTER),
    .observe = check_membership_rules,
};
