#include "sim/base/map.h"
#include "sim/observe/judge/chain.h"
#include "sim/observe/judge/health.h"
#include "sim/observe/judge/observer.h"

struct electorate {
    struct map votes; /* (node, term) -> candidate; a vote for itself counts once durable */
    /* The (leader, term) of each election in which the winner needed its own vote for a quorum, and
     * that vote was not yet durable. */
    struct map awaited;
};

static void reset_votes(void *state, const struct cluster_state *cluster)
{
    struct electorate *electorate = state;
    (void)cluster;
    map_clear(&electorate->votes);
    map_clear(&electorate->awaited);
}

static bool has_voted_for(const struct electorate *electorate, uint32_t id, uint64_t term,
                          uint32_t candidate)
{
    const uint64_t *vote = map_find(&electorate->votes, id, term);
    return vote && *vote == candidate;
}

/* Returns the configuration by which a candidate must count votes. The Raft paper uses the latest
 * configuration in the log. The modelled libraries use the latest committed configuration. A user's
 * library reports which configuration it uses. */
static const struct raft_members *election_configuration(const struct cluster_state *cluster,
                                                         uint32_t id)
{
    const struct node_state *node = cluster->nodes[id];
    bool latest = node->backend.build ? node->view->configured > node->view->commit
                                      : node->options.flavor == RAFT_PAPER;
    return members_at(cluster, id, latest ? node->view->last : node->view->commit);
}

/* Checks that a new leader has votes from a quorum. The leader's own vote need not be durable yet.
 * If it is not, that vote is checked when another node starts to follow the leader. */
static void check_winner_has_quorum(struct electorate *electorate,
                                    const struct cluster_state *cluster,
                                    const struct record *record)
{
    const struct raft_members *members = election_configuration(cluster, record->node);
    struct raft_set voters = {{0}};
    for (uint32_t id = 1; id <= cluster->node_count; id++)
        if (has_voted_for(electorate, id, record->term, record->node))
            raft_set_add(&voters, id);
    if (members_quorum(members, &voters))
        return;
    raft_set_add(&voters, record->node);
    if (members_quorum(members, &voters)) {
        map_put(&electorate->awaited, record->node, record->term, 1);
        return;
    }
    cluster_break(cluster, invariant_elected_by_quorum.name, record->node, 0,
                  "%s became leader of term %llu with %u vote%s, no majority of %s",
                  node_name(cluster, record->node), (unsigned long long)record->term,
                  raft_set_count(&voters), raft_set_count(&voters) == 1 ? "" : "s",
                  members_joint(members) ? "both halves of its joint configuration"
                                         : "its configuration");
}

/* When a node follows a leader that needed its own vote to win, checks that the leader has that
 * vote on disk by now. */
static void check_own_vote_is_durable(const struct electorate *electorate,
                                      const struct cluster_state *cluster,
                                      const struct record *record)
{
    if (map_find(&electorate->awaited, record->peer, record->term) &&
        !has_voted_for(electorate, record->peer, record->term, record->peer))
        cluster_break(
            cluster, invariant_elected_by_quorum.name, record->peer, record->node,
            "%s follows %s, elected in term %llu by its own vote, which is not on its disk",
            node_name(cluster, record->node), node_name(cluster, record->peer),
            (unsigned long long)record->term);
}

static void track_votes_and_check_elections(void *state, const struct cluster_state *cluster,
                                            const struct record *record)
{
    struct electorate *electorate = state;
    bool own = record->peer == record->node;
    if (record->kind == RECORD_BECAME_LEADER)
        check_winner_has_quorum(electorate, cluster, record);
    else if (record->kind == RECORD_FOLLOWS && !own)
        check_own_vote_is_durable(electorate, cluster, record);
    else if (record->kind == RECORD_DURABLE ? own : record->kind == RECORD_SENT && !record->reject)
        *map_put(&electorate->votes, record->node, record->term, 0) = record->peer;
}

static void free_votes(void *state)
{
    struct electorate *electorate = state;
    map_close(&electorate->votes);
    map_close(&electorate->awaited);
}

const struct invariant invariant_elected_by_quorum = {
    .name = "elected-by-quorum",
    .help = "a leader needs votes from a quorum; in joint consensus, from both the old and the new "
            "voters",
    .source = "Raft paper, section 5.2; thesis, section 4.3",
    .needs = KNOWS_MESSAGES | KNOWS_LOGS | KNOWS_DISKS,
    .kinds = KINDS(RECORD_SENT, RECORD_DURABLE, RECORD_BECAME_LEADER, RECORD_FOLLOWS),
    .messages = RAFT_MSG_BIT(VOTE_REPLY),
    .state_size = sizeof(struct electorate),
    .open = reset_votes,
    .observe = track_votes_and_check_elections,
    .close = free_votes,
};
