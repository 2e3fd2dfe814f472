/* One instant in words: the state of each node, the messages on their way, and why there is no
 * working leader. */
#include <inttypes.h>
#include <string.h>

#include "sim/analysis/explain/campaign.h"
#include "sim/analysis/explain/cause.h"
#include "sim/analysis/explain/connections.h"
#include "sim/analysis/explain/partition_state.h"
#include "sim/analysis/explain/sections.h"
#include "sim/cluster/world/world.h"
#include "sim/observe/judge/holdup.h"
#include "sim/scenario/epochs.h"

/* ---- the nodes ---- */

/* Does a deed on this node account for the state that it is in? */
static bool accounts_for(const struct deed *deed, const struct node_state *node)
{
    if (!node->running)
        return action_does(deed->action, EFFECTS_ENDING_PROCESS);
    if (node_is_paused(node))
        return action_does(deed->action, EFFECT(PAUSES));
    if (node->disk.hung)
        return action_does(deed->action, EFFECTS_DELAYING_WRITES);
    if (node->held)
        return action_does(deed->action, EFFECT(SLOWS_STEPS));
    return deed->turns % 2 == 1; /* it cuts links */
}

/* The last deed under way that keeps this node from working; NULL: none. */
static const struct deed *deed_on(const struct cluster_state *cluster, uint32_t node)
{
    const struct fault_query query = {.running = true, .node = node};
    for (const struct deed *deed = NULL; (deed = fault_previous(cluster, &query, deed));)
        if (accounts_for(deed, cluster->nodes[node]))
            return deed;
    return NULL;
}

static void stopped_text(const struct explain *explain, uint32_t id, struct text *text)
{
    const struct cluster_state *cluster = explain->cluster;
    const struct deed *deed = deed_on(cluster, id);
    uint64_t since_ns = explain->watch->nodes[id].stopped_ns;
    text_add(text, "%s %s", since_ns == NONE_NS ? "is" : "has been",
             cluster->nodes[id]->running ? "blocked" : "down");
    if (since_ns != NONE_NS)
        text_add(text, " since %s", short_at(since_ns).text);
    because_of_fault_text(explain, deed, text);
    text_add(text, ".");
}

static void timer_text(const struct explain *explain, uint32_t id, struct text *text)
{
    const struct cluster_state *cluster = explain->cluster;
    uint64_t due_ns = node_election_due_ns(world_of(cluster), id);
    if (due_ns < NS_MAX)
        text_add(text, " Its election timer expires in %s, at %s.",
                 short_span(due_ns - cluster->now_ns).text, short_at(due_ns).text);
}

static void log_text(const struct explain *explain, const struct node_state *node,
                     struct text *text)
{
    if (node->view->last)
        text_add_translated(text, explain->page.scenario,
                            " Its log ends at index %" PRIu64 " (term %" PRIu64 ").",
                            node->view->last, node_entry(node, node->view->last).term);
    else
        text_add(text, " Its log is empty.");
}

static void votes_text(const struct explain *explain, uint32_t id, struct text *text)
{
    uint32_t last = explain->watch->nodes[id].last;
    if (!last)
        return;
    const struct campaign *campaign = &explain->page.campaigns[last - 1];
    struct answers answers = {{0}, 0};
    answers_add(explain, last - 1, &answers);
    text_add(text, " It began its campaign at %s, and so far has votes from ",
             short_at(campaign->at_ns).text);
    struct raft_set votes = votes_of(explain, last - 1);
    names_text(explain, &votes, text);
    text_add(text, ".");
    answers_text(explain, &answers, text);
}

static void follower_text(const struct explain *explain, uint32_t id, struct text *text)
{
    const struct raft_view *view = explain->cluster->nodes[id]->view;
    const struct watched_node *node = &explain->watch->nodes[id];
    if (view->lead)
        text_add(text, " and follows %s", name_of(explain, view->lead));
    else
        text_add(text, " and has no leader");
    if (view->vote)
        text_add(text, ". It voted for %s",
                 view->vote == id ? "itself" : name_of(explain, view->vote));
    text_add(text, ".");
    if (node->heard && node->heard_ns != NONE_NS)
        text_add(text, " It last heard from %s at %s.", name_of(explain, node->heard),
                 short_at(node->heard_ns).text);
}

static void node_text(const struct explain *explain, uint32_t id, struct text *text)
{
    const struct cluster_state *cluster = explain->cluster;
    const struct node_state *node = cluster->nodes[id];
    text_add(text, "%s ", name_of(explain, id));
    if (!node->running && !node->incarnation) {
        text_add(text, "has not started.");
        return;
    }
    if (!node_runs(cluster, id)) {
        stopped_text(explain, id, text);
        if (node->running)
            text_add_translated(text, explain->page.scenario, " It was a %s in term %" PRIu64 ".",
                                raft_role_name(node->view->role), node->view->term);
        return;
    }
    text_add_translated(text, explain->page.scenario, "is %s %s in term %" PRIu64,
                        node->view->role == RAFT_LEADER ? "the" : "a",
                        raft_role_name(node->view->role), node->view->term);
    if (node->view->role == RAFT_FOLLOWER)
        follower_text(explain, id, text);
    else
        text_add(text, ".");
    if (node->view->role == RAFT_CANDIDATE || node->view->role == RAFT_PRE_CANDIDATE)
        votes_text(explain, id, text);
    if (!members_have(&cluster->members, id))
        text_add(text, " It is not a member.");
    else if (!members_vote(&cluster->members, id))
        text_add(text, " It is a learner and cannot vote.");
    else if (node->view->role == RAFT_LEADER && !health_has_quorum(cluster, id))
        text_add(text, " It cannot reach a quorum.");
    timer_text(explain, id, text);
    log_text(explain, node, text);
    if (node->disk.count)
        text_add(text, " It has %s pending.", short_counted(node->disk.count, "disk write").text);
    if (count_partitions_led(cluster, id))
        text_add(text, " It leads %s.",
                 short_counted(count_partitions_led(cluster, id), "partition").text);
}

/* ---- what is under way ---- */

static void messages_line(const struct explain *explain, struct lines *lines)
{
    enum { TOLD = 6 };
    const struct flights *flights = &explain->watch->flights;
    uint32_t count = 0;
    struct text said = {0};
    for (size_t i = 0; i < flights->count; i++) {
        const struct record *record = &flights->items[i];
        if (!record->node)
            continue;
        if (count++ < TOLD)
            text_add(&said, "%s%s from %s to %s (sent at %s)", count > 1 ? ", " : "",
                     message_noun(record->message).text, name_of(explain, record->node),
                     name_of(explain, record->peer), short_at(record->at_ns).text);
    }
    if (count > TOLD)
        text_add(&said, " and %u more", count - TOLD);
    if (count)
        text_add(lines_add(lines, "on the way"), "%s %s in flight: %s.",
                 short_counted(count, "message").text, count == 1 ? "is" : "are", text_of(&said));
    text_close(&said);
}

static void under_way_line(const struct explain *explain, struct lines *lines)
{
    const struct cluster_state *cluster = explain->cluster;
    struct text said = {0};
    const struct fault_query query = {.running = true};
    for (const struct deed *deed = NULL; (deed = fault_next(cluster, &query, deed));) {
        if (!deed_is_lasting(deed))
            continue;
        struct deed rest = *deed; /* without the nodes that a heal has freed */
        for (uint32_t id = raft_set_next(&deed->hit, 0); id; id = raft_set_next(&deed->hit, id))
            if (!fault_matches(cluster, deed, &(struct fault_query){.running = true, .node = id}))
                raft_set_remove(&rest.hit, id);
        text_add(&said, "%s", said.count ? ", and by " : "The cluster has been affected by ");
        fault_phrase_text(explain, &rest, &said);
        text_add(&said, " since %s", short_at(deed->began_ns).text);
    }
    if (said.count)
        text_add(lines_add(lines, "faults"), "%s.", text_of(&said));
    text_close(&said);
}

/* ---- why nothing happens ---- */

static uint32_t first_of_role(const struct cluster_state *cluster, enum raft_role role)
{
    for (uint32_t id = 1; id <= cluster->node_count; id++)
        if (node_runs(cluster, id) && cluster->nodes[id]->view->role == role)
            return id;
    return 0;
}

/* A leader that was removed, and whose heartbeats still keep the members quiet. */
static uint32_t removed_leader(const struct cluster_state *cluster)
{
    uint32_t leader = first_of_role(cluster, RAFT_LEADER);
    return leader && !members_have(&cluster->members, leader) ? leader : 0;
}

/* The node whose timer is due first. */
static uint32_t first_due(const struct cluster_state *cluster)
{
    uint32_t first = 0;
    uint64_t first_ns = NS_MAX;
    for (uint32_t id = 1; id <= cluster->node_count; id++) {
        uint64_t due_ns = node_election_due_ns(world_of(cluster), id);
        if (due_ns < first_ns && is_voter(cluster, id)) {
            first = id;
            first_ns = due_ns;
        }
    }
    return first;
}

/* It is elected and reaches a quorum, and yet does not work. */
static void idle_leader_text(const struct explain *explain, uint32_t leader, struct text *text)
{
    const struct node_state *node = explain->cluster->nodes[leader];
    const struct deed *deed;
    text_add(text, "%s is the leader, but ", name_of(explain, leader));
    if (node->view->transferee) {
        deed = deed_on(explain->cluster, node->view->transferee);
        text_add(text, "accepts no commands while it transfers leadership to %s",
                 name_of(explain, node->view->transferee));
        if (deed) {
            text_add(text, ", which cannot take over because of ");
            fault_phrase_text(explain, deed, text);
        }
        text_add(text, ".");
    } else if (node->disk.hung && node->options.leader_writes_first) {
        text_add(text,
                 "its disk write has hung since %s, and it sends entries only once they are on "
                 "disk. It is still sending heartbeats.",
                 short_at(node->disk.began_ns).text);
    } else if (!health_commits(explain->cluster, leader)) {
        text_add(text, "too few voters can write to their disks.");
    } else if (health_is_stuck(explain->cluster, leader)) {
        const struct stall_watch *stall = &health_of(explain->cluster)->stall;
        text_add(text,
                 stall->deferred > stall->commit
                     ? "has applied nothing since %s, because its disk is slow."
                 : node->view->last > node->view->commit
                     ? "has committed nothing since %s, although commands are waiting."
                     : "has had no answers from a quorum since %s.",
                 short_at(health_of(explain->cluster)->serving_since_ns).text);
    } else {
        text_add_translated(text, explain->page.scenario, "no entry of its term is committed yet.");
    }
}

static void why_text(const struct explain *explain, struct text *text)
{
    const struct cluster_state *cluster = explain->cluster;
    const struct health *health = health_of(cluster);
    const struct disk *disk = &cluster->nodes[health->serving]->disk;
    uint32_t candidate = first_of_role(cluster, RAFT_CANDIDATE), due = first_due(cluster);
    candidate = candidate ? candidate : first_of_role(cluster, RAFT_PRE_CANDIDATE);
    const char *leader = first_of_role(cluster, RAFT_LEADER) ? "working leader" : "leader";
    if (health->serving && disk->holds_node)
        text_add(text, "%s is the leader, but has waited for a disk write since %s.",
                 name_of(explain, health->serving), short_at(disk->began_ns).text);
    else if (health->serving)
        text_add(text, "%s is a working leader.", name_of(explain, health->serving));
    else if (current_quorum_loss(explain))
        quorum_text(explain, current_quorum_loss(explain), NO_EPISODE, text);
    else if (health->effective)
        idle_leader_text(explain, health->effective, text);
    else if (candidate)
        text_add(text, "There is no %s. %s is campaigning and has not won yet.", leader,
                 name_of(explain, candidate));
    else if (removed_leader(cluster))
        text_add(text,
                 "There is no working leader. %s was removed from the cluster but still sends "
                 "%s, so no follower campaigns.",
                 name_of(explain, removed_leader(cluster)), leader_heartbeat_noun(explain));
    else if (due)
        text_add(
            text,
            "There is no %s, and no node is campaigning yet. %s is the next to time out, at %s.",
            leader, name_of(explain, due),
            short_at(node_election_due_ns(world_of(cluster), due)).text);
    else
        text_add(text, "There is no %s, and no node is campaigning.", leader);
}

static void partition_lines(const struct explain *explain, struct lines *lines)
{
    struct troubled troubled = find_unhealthy_partitions(explain->cluster);
    if (!explain->page.scenario->layout.partition_count)
        return;
    unhealthy_partitions_text(explain->cluster, &troubled, lines_add(lines, "partitions"));
    for (uint32_t i = 0; i < troubled.named; i++)
        partition_state_text(explain->cluster, troubled.partitions[i], lines_add(lines, ""));
}

void state_lines(const struct explain *explain, struct lines *lines)
{
    enum { NODES_TOLD = 15 };
    const struct scenario *scenario = explain->page.scenario;
    why_text(explain, lines_add(lines, "so"));
    for (uint32_t id = 1; id <= scenario->node_count && id <= NODES_TOLD; id++)
        node_text(explain, id, lines_add(lines, scenario->nodes[id].name));
    if (scenario->node_count > NODES_TOLD)
        text_add(lines_add(lines, ".."), "The list omits %s.",
                 format_count_of_others(scenario->node_count - NODES_TOLD, "node").text);
    partition_lines(explain, lines);
    messages_line(explain, lines);
    add_current_delay_lines(explain, lines);
    under_way_line(explain, lines);
}

/* A wait counts as an outage only once it has lasted, but then from its beginning. */
static void hindsight_text(const struct explain *explain, uint32_t at, struct text *summary)
{
    const struct episode *episode = &explain->page.episodes[at];
    if (!episode->awaited)
        return;
    text_clear(summary);
    text_add(summary, "%s is the leader, but has waited for %s since %s.",
             name_of(explain, episode->lost),
             episode->awaited == AWAITED_ANSWERS ? "answers from a quorum"
             : episode->awaited == AWAITED_APPLY ? "its disk"
                                                 : "a commit",
             short_at(episode->begin_ns).text);
}

void next_lines(const struct explain *explain, struct lines *lines)
{
    const struct page *page = &explain->page;
    uint64_t at_ns = explain->options->at_ns;
    struct text *text = NULL;
    for (uint32_t i = 0; !text && i < page->campaign_count; i++) {
        const struct campaign *campaign = &page->campaigns[i];
        if (campaign->at_ns < at_ns)
            continue;
        text = lines_add(lines, "next");
        text_add_translated(
            text, explain->page.scenario, "%s will ask for %s at %s, %s term %" PRIu64 ".",
            name_of(explain, campaign->node), campaign->prevote ? "pre-votes" : "votes",
            short_at(campaign->at_ns).text, campaign->prevote ? "for" : "in", campaign->term);
    }
    for (uint32_t i = 0; i < page->episode_count; i++) {
        const struct episode *episode = &page->episodes[i];
        if (episode->end_ns < at_ns || episode->begin_ns > at_ns)
            continue;
        if (i && episode->begin_ns < at_ns && episode->noticed_ns > at_ns)
            hindsight_text(explain, i, &lines->items[0].text);
        text = text ? text : lines_add(lines, "next");
        if (episode->outcome == OUTCOME_OPEN)
            text_add(text, " There will be no working leader for the rest of the run.");
        else
            text_add(text, " %s will become a working leader at %s.",
                     name_of(explain, episode->leader), short_at(episode->end_ns).text);
        return;
    }
}
