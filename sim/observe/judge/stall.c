#include "sim/observe/judge/stall.h"

uint64_t longest_timeout_ns(const struct scenario *scenario)
{
    uint64_t longest_ns = 0;
    for (uint32_t id = 1; id <= scenario->node_count; id++) {
        const struct raft_options *options = &scenario->nodes[id].options;
        uint64_t timeout_ns = raft_longest_timeout(options) * timer_unit_ns(options);
        longest_ns = timeout_ns > longest_ns ? timeout_ns : longest_ns;
    }
    return longest_ns;
}

/* Twice what a commit takes at the median over the slowest link: a message, a write and a step
 * each for the leader and a follower. */
static uint64_t usual_wait_ns(const struct scenario *scenario)
{
    uint64_t latency_ns = 0;
    for (uint32_t i = 0; i < scenario->class_count; i++) {
        uint64_t median_ns = distribution_median(&scenario->classes[i].latency);
        latency_ns = median_ns > latency_ns ? median_ns : latency_ns;
    }
    return 4 * (latency_ns + distribution_median(&scenario->fsync) +
                distribution_median(&scenario->step_time));
}

/* The patience is the shortest election timeout, as for a disk write, on top of the usual wait. It
 * never exceeds the longest election timeout. */
static uint64_t patience_ns(const struct cluster_state *cluster, const struct scenario *scenario)
{
    return min_u64(cluster->shortest_timeout_ns + usual_wait_ns(scenario),
                   longest_timeout_ns(scenario));
}

void stall_open(struct stall_watch *stall, const struct cluster_state *cluster)
{
    *stall = (struct stall_watch){.usual_ns = usual_wait_ns(cluster->scenario),
                                  .patience_ns = patience_ns(cluster, cluster->scenario)};
    if (cluster->yardstick)
        stall->patience_ns = min_u64(stall->patience_ns, patience_ns(cluster, cluster->yardstick));
}

void stall_follow(struct stall_watch *stall, const struct cluster_state *cluster, uint32_t leader)
{
    const struct node_state *node = cluster->nodes[leader];
    stall->leader = cluster->stream->unanswered.leader = leader;
    stall->term = cluster->stream->unanswered.term = node->view->term;
    stall->heartbeat_ns = node->options.heartbeat * timer_unit_ns(&node->options);
    stall->appended_ns = cluster->now_ns;
    stall->noted_ns = NS_MAX;
    cluster->stream->unanswered.sent_ns = cluster->now_ns;
    for (uint32_t id = 1; id <= cluster->node_count; id++)
        cluster->stream->unanswered.since_ns[id] = ALL_ANSWERED;
    stall_committed(stall, cluster);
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

void stall_committed(struct stall_watch *stall, const struct cluster_state *cluster)
{
    const struct raft_view *view = cluster->nodes[stall->leader]->view;
    stall->committed_ns = cluster->now_ns;
    stall->waiting_ns = view->last > view->commit ? cluster->now_ns : NS_MAX;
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

uint64_t stall_since_ns(const struct stall_watch *stall, const struct cluster_state *cluster,
                        const struct raft_members *members)
{
    return min_u64(min_u64(stall->waiting_ns, behind_since_ns(stall, cluster)),
                   stall_unanswered_ns(stall, cluster, members));
}
