#include "sim/observe/judge/stall.h"

/* Clients feel a second without a commit, however long the election timeout is. */
#define FELT_NS NS_PER_S
/* A lost heartbeat is answered only with the next one, though a command would commit at once. */
enum { ROUNDS_UNANSWERED = 3 };

static uint64_t timeout_of(const struct scenario *scenario, uint32_t id)
{
    const struct raft_options *options = &scenario->nodes[id].options;
    return raft_longest_timeout(options) * timer_unit_ns(options);
}

uint64_t longest_timeout_ns(const struct scenario *scenario)
{
    uint64_t longest_ns = 0;
    for (uint32_t id = 1; id <= scenario->node_count; id++)
        longest_ns = max_u64(longest_ns, timeout_of(scenario, id));
    return longest_ns;
}

/* Steps down from the longest timeout while at least half of the voters have a shorter one. */
static uint64_t median_timeout_ns(const struct scenario *scenario, uint64_t longest_ns)
{
    for (uint64_t median_ns = longest_ns, next_ns;; median_ns = next_ns) {
        uint32_t shorter = 0;
        next_ns = 0;
        for (uint32_t id = 1; id <= scenario->node_count; id++) {
            uint64_t timeout_ns = timeout_of(scenario, id);
            if (timeout_ns >= median_ns || !members_vote(&scenario->members, id))
                continue;
            shorter++;
            next_ns = max_u64(next_ns, timeout_ns);
        }
        if (!shorter || 2 * shorter < raft_set_count(&scenario->members.voters))
            return median_ns;
    }
}

uint64_t typical_timeout_ns(const struct scenario *scenario)
{
    return median_timeout_ns(scenario, longest_timeout_ns(scenario));
}

/* Twice what a commit takes over the slowest link, with that quantile of each delay: a message, a
 * write and a step each for the leader and a follower. */
static uint64_t commit_wait_ns(const struct scenario *scenario,
                               uint64_t (*quantile)(const struct distribution *distribution))
{
    uint64_t latency_ns = 0;
    for (uint32_t i = 0; i < scenario->class_count; i++)
        latency_ns = max_u64(latency_ns, quantile(&scenario->classes[i].latency));
    uint64_t half_ns = latency_ns + quantile(&scenario->fsync) + quantile(&scenario->step_time) +
                       quantile(&scenario->election_step);
    return 4 * min_u64(half_ns, NS_MAX / 8);
}

static uint64_t usual_wait_ns(const struct scenario *scenario)
{
    return commit_wait_ns(scenario, distribution_median);
}

/* The patience is the shortest election timeout, as for a disk write, on top of the usual wait. It
 * never exceeds the longest election timeout. */
static uint64_t tolerated_pause_ns(const struct cluster_state *cluster,
                                   const struct scenario *scenario, uint64_t longest_ns)
{
    return min_u64(cluster->shortest_timeout_ns + usual_wait_ns(scenario), longest_ns);
}

void stall_open(struct stall_watch *stall, const struct cluster_state *cluster)
{
    uint64_t longest_ns = longest_timeout_ns(cluster->scenario);
    *stall = (struct stall_watch){
        .timeout_ns = longest_ns,
        .typical_timeout_ns = median_timeout_ns(cluster->scenario, longest_ns),
        .usual_ns = usual_wait_ns(cluster->scenario),
        .tolerated_pause_ns = tolerated_pause_ns(cluster, cluster->scenario, longest_ns)};
    if (cluster->yardstick)
        stall->tolerated_pause_ns = min_u64(
            stall->tolerated_pause_ns, tolerated_pause_ns(cluster, cluster->yardstick,
                                                          longest_timeout_ns(cluster->yardstick)));
    /* A slow cluster is not a stalled one: FELT_NS yields to what the scenario's own delays can
     * cause, at their maximum or, if they are unbounded, at their 0.9999 quantile. */
    uint64_t slowest_ns = commit_wait_ns(cluster->scenario, distribution_high);
    stall->commit_patience_ns =
        min_u64(stall->tolerated_pause_ns, max_u64(FELT_NS + stall->usual_ns, slowest_ns));
}

void stall_follow(struct stall_watch *stall, const struct cluster_state *cluster, uint32_t leader)
{
    const struct node_state *node = cluster->nodes[leader];
    stall->leader = cluster->stream->unanswered.leader = leader;
    stall->term = cluster->stream->unanswered.term = node->view->term;
    stall->heartbeat_ns = node->options.heartbeat * timer_unit_ns(&node->options);
    uint64_t rounds_ns =
        min_u64(stall_rounds_ns(stall, ROUNDS_UNANSWERED), stall->tolerated_pause_ns);
    stall->answer_patience_ns = max_u64(stall->commit_patience_ns, rounds_ns);
    stall->appended_ns = cluster->now_ns;
    stall->noted_ns = NS_MAX;
    stall->deferred = 0;
    cluster->stream->unanswered.sent_ns = cluster->now_ns;
    for (uint32_t id = 1; id <= cluster->node_count; id++)
        cluster->stream->unanswered.since_ns[id] = ALL_ANSWERED;
    stall_committed(stall, cluster, node->view->commit);
}

bool stall_watches(const struct stall_watch *stall, const struct cluster_state *cluster,
                   uint32_t id)
{
    return id == stall->leader && cluster->nodes[id]->view->term == stall->term;
}

/* Since when the leader has been behind with its own work; NS_MAX: it is not. Commands and
 * heartbeats that queue in a busy node leave no record, so its backlog stands for their wait.
 * Silence alone is no stall: a leader with a slow clock would still commit at once. */
static uint64_t behind_since_ns(const struct stall_watch *stall,
                                const struct cluster_state *cluster)
{
    const struct node_state *node = cluster->nodes[stall->leader];
    uint64_t now_ns = cluster->now_ns,
             since_ns = cluster->stream->unanswered.sent_ns + stall->heartbeat_ns;
    if (stall->noted_ns == now_ns) {
        since_ns = stall->behind_ns;
    } else if (node->busy_until_ns >= now_ns) {
        uint64_t backlog_ns = min_u64(node->busy_until_ns - now_ns, now_ns);
        since_ns = max_u64(min_u64(since_ns, now_ns - backlog_ns), node->busy_since_ns);
    } else if (!node->queued || since_ns > now_ns) {
        return NS_MAX;
    }
    return max_u64(since_ns, stall->committed_ns);
}

void stall_note_backlog(struct stall_watch *stall, const struct cluster_state *cluster)
{
    stall->behind_ns = stall->leader ? behind_since_ns(stall, cluster) : NS_MAX;
    stall->noted_ns = cluster->now_ns;
}

void stall_appended(struct stall_watch *stall, const struct cluster_state *cluster)
{
    stall->appended_ns = cluster->now_ns;
    if (stall->waiting_ns == NS_MAX)
        stall->waiting_ns = min_u64(behind_since_ns(stall, cluster), cluster->now_ns);
}

void stall_committed(struct stall_watch *stall, const struct cluster_state *cluster, uint64_t index)
{
    const struct raft_view *view = cluster->nodes[stall->leader]->view;
    stall->committed_ns = cluster->now_ns;
    stall->commit = index;
    stall->waiting_ns = view->last > index ? cluster->now_ns : NS_MAX;
}

/* Since when half of the voters, or more, have owed an answer. */
static uint64_t half_silent_ns(const struct cluster_state *cluster, const struct raft_set *voters)
{
    const uint64_t *asked_ns = cluster->stream->unanswered.since_ns;
    uint64_t since_ns = NS_MAX;
    for (uint32_t last = 1; last <= cluster->node_count; last++) {
        if (asked_ns[last] >= since_ns || !raft_set_has(voters, last))
            continue;
        int lead = 0; /* of the silent voters over the others */
        for (uint32_t id = 1; id <= cluster->node_count; id++)
            if (raft_set_has(voters, id))
                lead += asked_ns[id] <= asked_ns[last] ? 1 : -1;
        if (lead >= 0)
            since_ns = asked_ns[last];
    }
    return since_ns;
}

/* A user's library need not label its replies. Then only its commits can be judged. */
static bool labels_answers(const struct cluster_state *cluster)
{
    const uint64_t *fates = cluster->stream->fates;
    return fates[RAFT_MSG_APPEND_REPLY * MESSAGE_RECORDS + RECORD_SENT] > 0 ||
           fates[RAFT_MSG_METADATA_FETCH * MESSAGE_RECORDS + RECORD_SENT] > 0;
}

uint64_t stall_unanswered_ns(const struct stall_watch *stall, const struct cluster_state *cluster,
                             const struct raft_members *members)
{
    if (!labels_answers(cluster))
        return NS_MAX;
    uint64_t since_ns = min_u64(half_silent_ns(cluster, &members->voters),
                                half_silent_ns(cluster, &members->outgoing));
    return max_u64(since_ns, stall->committed_ns);
}

struct stall_wait stall_wait(const struct stall_watch *stall, const struct cluster_state *cluster,
                             const struct raft_members *members)
{
    uint64_t commit_ns = min_u64(stall->waiting_ns, behind_since_ns(stall, cluster));
    uint64_t asked_ns = stall_unanswered_ns(stall, cluster, members);
    return (struct stall_wait){
        .since_ns = min_u64(commit_ns, asked_ns),
        .limit_ns = min_u64(min_u64(commit_ns, cluster->now_ns) + stall->commit_patience_ns,
                            min_u64(asked_ns, cluster->now_ns) + stall->answer_patience_ns)};
}
