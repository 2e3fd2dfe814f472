#include <string.h>

#include "sim/observe/judge/chain.h"
#include "sim/observe/judge/observer.h"

static bool are_same(const struct raft_members *a, const struct raft_members *b)
{
    return memcmp(a, b, offsetof(struct raft_members, learners_next)) == 0;
}

/* Judged at elections too: a node that keeps a configuration whose entry was cut off its log emits
 * no `members` record. */
static void judge_members(const struct cluster_state *cluster, const struct record *record)
{
    const struct node_state *node = cluster->nodes[record->node];
    uint64_t from = node->view->configured;
    const struct raft_members *logged = members_at(cluster, record->node, from);
    if (host_has(node, HOST_NO_VOTERS) || are_same(node->view->members, logged))
        return;
    cluster_break(cluster, invariant_members_as_logged.name, record->node, 0,
                  "%s uses a configuration of %u voters; the changes in its log up to index %llu "
                  "give another, of %u",
                  node_name(cluster, record->node), raft_set_count(&node->view->members->voters),
                  (unsigned long long)from, raft_set_count(&logged->voters));
}

/* Where a change counts once it is applied, a candidate with an unapplied one would count votes by
 * the old configuration. A user's library does not show when it applies. */
static void judge_campaign(const struct cluster_state *cluster, const struct record *record)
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

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    (void)state;
    if (record->kind == RECORD_CAMPAIGN)
        judge_campaign(cluster, record);
    else
        judge_members(cluster, record);
}

const struct invariant invariant_members_as_logged = {
    .name = "members-as-logged",
    .help = "a node uses the configuration that the changes in its log give",
    .source = "Ongaro's thesis, section 4.1",
    .needs = KNOWS_LOGS,
    .kinds = KINDS(RECORD_MEMBERS, RECORD_CAMPAIGN, RECORD_BECAME_CANDIDATE, RECORD_BECAME_LEADER),
    .observe = observe,
};
