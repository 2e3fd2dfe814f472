/* One instant in words: the state of each node, the messages on their way, and why there is no
 * working leader. */
#include <inttypes.h>

#include "sim/cluster/world/world.h"
#include "sim/explain/campaign.h"
#include "sim/explain/cause.h"
#include "sim/explain/connections.h"
#include "sim/explain/partition_state.h"
#include "sim/explain/sections.h"
#include "sim/observe/judge/holdup.h"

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

static const char *stopped_text(const struct explain *explain, uint32_t id)
{
    const struct cluster_state *cluster = explain->cluster;
    const struct watched_node *node = &explain->watch->nodes[id];
    const struct record *exit = exit_before(&explain->watch->events, id, cluster->now_ns);
    uint64_t since_ns = exit ? exit->at_ns : node->blocked_from_ns;
    const char *state = cluster->nodes[id]->running ? "blocked" : "down";
    return str("%s %s%s.", name_of(explain, id),
               exit || node->blocked_to_ns == NONE_NS
                   ? str("has been %s since %s", state, str_at(since_ns))
                   : str("is %s", state),
               because_of_fault_text(explain, deed_on(cluster, id)));
}

static const char *timer_text(const struct explain *explain, uint32_t id)
{
    const struct cluster_state *cluster = explain->cluster;
    uint64_t due_ns = node_election_due_ns(world_of(cluster), id);
    return IF(due_ns < NS_MAX, "Its election timer expires in %s, at %s.",
              str_span(due_ns - cluster->now_ns), str_at(due_ns));
}

static const char *log_text(const struct explain *explain, const struct node_state *node)
{
    if (node->view->last)
        return translated(explain, "Its log ends at index %" PRIu64 " (term %" PRIu64 ").",
                          node->view->last, node_entry(node, node->view->last).term);
    return "Its log is empty.";
}

static const char *votes_text(const struct explain *explain, uint32_t id)
{
    uint32_t last = explain->watch->nodes[id].last;
    if (!last)
        return "";
    const struct campaign *campaign = &explain->page.campaigns[last - 1];
    struct raft_set votes = votes_of(explain, last - 1);
    return SENTENCES(str("It began its campaign at %s, and so far has votes from %s.",
                         str_at(campaign->at_ns), names_text(explain, &votes)),
                     refusals_text(explain, last - 1));
}

static const char *role_text(const struct explain *explain, uint32_t id)
{
    const struct raft_view *view = explain->cluster->nodes[id]->view;
    const struct watched_node *node = &explain->watch->nodes[id];
    const char *role =
        translated(explain, "%s is %s %s in term %" PRIu64, name_of(explain, id),
                   view->role == RAFT_LEADER ? "the" : "a", raft_role_name(view->role), view->term);
    bool campaigns = view->role == RAFT_CANDIDATE || view->role == RAFT_PRE_CANDIDATE;
    if (view->role != RAFT_FOLLOWER)
        return SENTENCES(str("%s.", role), campaigns ? votes_text(explain, id) : "");
    return SENTENCES(view->lead ? str("%s and follows %s.", role, name_of(explain, view->lead))
                                : str("%s and has no leader.", role),
                     IF(view->vote, "It voted for %s.",
                        view->vote == id ? "itself" : name_of(explain, view->vote)),
                     IF(node->heard && node->heard_ns != NONE_NS, "It last heard from %s at %s.",
                        name_of(explain, node->heard), str_at(node->heard_ns)));
}

static const char *membership_text(const struct cluster_state *cluster, uint32_t id)
{
    if (!members_have(&cluster->members, id))
        return "It is not a member.";
    if (!members_vote(&cluster->members, id))
        return "It is a learner and cannot vote.";
    return IF(cluster->nodes[id]->view->role == RAFT_LEADER && !health_has_quorum(cluster, id),
              "It cannot reach a quorum.");
}

static const char *node_text(const struct explain *explain, uint32_t id)
{
    const struct cluster_state *cluster = explain->cluster;
    const struct node_state *node = cluster->nodes[id];
    if (!node->running && !node->incarnation)
        return str("%s has not started.", name_of(explain, id));
    if (!node->running)
        return stopped_text(explain, id);
    if (!node_runs(cluster, id))
        return SENTENCES(stopped_text(explain, id),
                         translated(explain, "It was a %s in term %" PRIu64 ".",
                                    raft_role_name(node->view->role), node->view->term));
    uint32_t led = count_partitions_led(cluster, id);
    return SENTENCES(
        role_text(explain, id), membership_text(cluster, id), timer_text(explain, id),
        log_text(explain, node),
        IF(node->disk.count, "It has %s pending.", str_counted(node->disk.count, "disk write")),
        IF(led, "It leads %s.", str_counted(led, "partition")));
}

/* ---- what is under way ---- */

static void messages_line(const struct explain *explain, struct lines *lines)
{
    enum { TOLD = 6 };
    const struct flights *flights = &explain->watch->flights;
    uint32_t count = 0;
    struct strs said = {0};
    for (size_t i = 0; i < flights->count; i++) {
        const struct record *record = &flights->items[i];
        if (record->node && count++ < TOLD)
            strs_add(&said, str("%s from %s to %s (sent at %s)", message_noun(record->message).text,
                                name_of(explain, record->node), name_of(explain, record->peer),
                                str_at(record->at_ns)));
    }
    if (count)
        lines_add(lines, "on the way",
                  str("%s %s in flight: %s%s.", str_counted(count, "message"),
                      count == 1 ? "is" : "are", strs_join(said, ", "),
                      IF(count > TOLD, " and %u more", count - TOLD)));
}

static void under_way_line(const struct explain *explain, struct lines *lines)
{
    const struct cluster_state *cluster = explain->cluster;
    struct strs said = {0};
    const struct fault_query query = {.running = true};
    for (const struct deed *deed = NULL; (deed = fault_next(cluster, &query, deed));) {
        if (!deed_is_lasting(deed))
            continue;
        struct deed rest = *deed; /* without the nodes that a heal has freed */
        for (uint32_t id = raft_set_next(&deed->hit, 0); id; id = raft_set_next(&deed->hit, id))
            if (!fault_matches(cluster, deed, &(struct fault_query){.running = true, .node = id}))
                raft_set_remove(&rest.hit, id);
        strs_add(&said,
                 str("%s since %s", fault_phrase_text(explain, &rest), str_at(deed->began_ns)));
    }
    if (said.count)
        lines_add(lines, "faults",
                  str("The cluster has been affected by %s.", strs_join(said, ", and by ")));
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
static const char *idle_leader_text(const struct explain *explain, uint32_t leader)
{
    const struct node_state *node = explain->cluster->nodes[leader];
    if (node->view->transferee) {
        const struct deed *deed = deed_on(explain->cluster, node->view->transferee);
        return str(
            "accepts no commands while it transfers leadership to %s%s.",
            name_of(explain, node->view->transferee),
            IF(deed, ", which cannot take over because of %s", fault_phrase_text(explain, deed)));
    }
    if (node->disk.hung && node->options.leader_writes_first)
        return str("its disk write has hung since %s, and it sends entries only once they are on "
                   "disk. It is still sending heartbeats.",
                   str_at(node->disk.began_ns));
    if (!node_may_lead(explain->page.scenario, leader))
        return "accepts no commands, because it leads only to hand over to a voter that may lead.";
    if (!health_commits(explain->cluster, leader))
        return raft_set_count(&explain->page.scenario->restrictions.delayed)
                   ? "too few voters can store its entries, because some are delayed."
               : scenario_has_arbiters(explain->page.scenario)
                   ? "too few voters can store its entries, because an arbiter has no log."
                   : "too few voters can write to their disks.";
    if (health_is_stuck(explain->cluster, leader)) {
        const struct stall_watch *stall = &health_of(explain->cluster)->stall;
        return str(stall->deferred > stall->commit
                       ? "has applied nothing since %s, because its disk is slow."
                   : node->view->last > node->view->commit
                       ? "has committed nothing since %s, although commands are waiting."
                       : "has had no answers from a quorum since %s.",
                   str_at(health_of(explain->cluster)->serving_since_ns));
    }
    return translated(explain, "no entry of its term is committed yet.");
}

static const char *why_text(const struct explain *explain)
{
    const struct cluster_state *cluster = explain->cluster;
    const struct health *health = health_of(cluster);
    const struct disk *disk = &cluster->nodes[health->serving]->disk;
    uint32_t candidate = first_of_role(cluster, RAFT_CANDIDATE), due = first_due(cluster);
    candidate = candidate ? candidate : first_of_role(cluster, RAFT_PRE_CANDIDATE);
    const char *leader = first_of_role(cluster, RAFT_LEADER) ? "working leader" : "leader";
    if (health->serving && disk->holds_node)
        return str("%s is the leader, but has waited for a disk write since %s.",
                   name_of(explain, health->serving), str_at(disk->began_ns));
    if (health->serving)
        return str("%s is a working leader.", name_of(explain, health->serving));
    if (current_quorum_loss(explain))
        return quorum_text(explain, current_quorum_loss(explain));
    if (health->effective)
        return str("%s is the leader, but %s", name_of(explain, health->effective),
                   idle_leader_text(explain, health->effective));
    if (candidate)
        return str("There is no %s. %s is campaigning and has not won yet.", leader,
                   name_of(explain, candidate));
    if (removed_leader(cluster))
        return str("There is no working leader. %s was removed from the cluster but still sends "
                   "%s, so no follower campaigns.",
                   name_of(explain, removed_leader(cluster)), leader_heartbeat_noun(explain));
    if (due)
        return str(
            "There is no %s, and no node is campaigning yet. %s is the next to time out, at %s.",
            leader, name_of(explain, due), str_at(node_election_due_ns(world_of(cluster), due)));
    return str("There is no %s, and no node is campaigning.", leader);
}

static struct lines state_lines(const struct explain *explain)
{
    struct lines lines = {0};
    enum { NODES_TOLD = 15 };
    const struct scenario *scenario = explain->page.scenario;
    lines_add(&lines, "so", why_text(explain));
    for (uint32_t id = 1; id <= scenario->node_count && id <= NODES_TOLD; id++)
        lines_add(&lines, scenario->nodes[id].name, node_text(explain, id));
    if (scenario->node_count > NODES_TOLD)
        lines_add(&lines, "..",
                  str("The list omits %s.",
                      str_counted(scenario->node_count - NODES_TOLD, "other node")));
    const struct strs partitions =
        scenario->layout.partition_count ? describe_partitions(explain->cluster) : (struct strs){0};
    for (size_t i = 0; i < partitions.count; i++)
        lines_add(&lines, i ? "" : "partitions", partitions.items[i]);
    messages_line(explain, &lines);
    add_current_delay_lines(explain, &lines);
    under_way_line(explain, &lines);
    return lines;
}

/* A wait counts as an outage only once it has lasted, but then from its beginning. */
static const char *hindsight_text(const struct explain *explain, const struct episode *episode)
{
    return str("%s is the leader, but has waited for %s since %s.", name_of(explain, episode->lost),
               episode->awaited == AWAITED_ANSWERS ? "answers from a quorum"
               : episode->awaited == AWAITED_APPLY ? "its disk"
                                                   : "a commit",
               str_at(episode->begin_ns));
}

/* Adds the next campaign and the next working leader, and may correct the first line. */
static void next_lines(const struct explain *explain, struct lines *lines)
{
    const struct page *page = &explain->page;
    uint64_t at_ns = explain->options->at_ns;
    const char *campaign_words = "", *leader_words = "";
    for (uint32_t i = 0; !*campaign_words && i < page->campaign_count; i++) {
        const struct campaign *campaign = &page->campaigns[i];
        if (campaign->at_ns < at_ns)
            continue;
        campaign_words =
            translated(explain, "%s will ask for %s at %s, %s term %" PRIu64 ".",
                       name_of(explain, campaign->node), campaign->prevote ? "pre-votes" : "votes",
                       str_at(campaign->at_ns), campaign->prevote ? "for" : "in", campaign->term);
    }
    for (uint32_t i = 0; i < page->episode_count; i++) {
        const struct episode *episode = &page->episodes[i];
        if (episode->end_ns < at_ns || episode->begin_ns > at_ns)
            continue;
        if (i && episode->begin_ns < at_ns && episode->noticed_ns > at_ns && episode->awaited)
            lines->items[0].text = hindsight_text(explain, episode);
        leader_words = episode->outcome == OUTCOME_OPEN
                           ? "There will be no working leader for the rest of the run."
                           : str("%s will become a working leader at %s.",
                                 name_of(explain, episode->leader), str_at(episode->end_ns));
        break;
    }
    if (*campaign_words || *leader_words)
        lines_add(lines, "next", SENTENCES(campaign_words, leader_words));
}

struct lines instant_lines(struct explain *explain, struct watch *watch, bool *over)
{
    *over = watch_go(watch, explain->options->at_ns);
    reload_outages_and_campaigns(explain);
    struct lines lines = state_lines(explain);
    if (!*over)
        watch_go(watch, NS_MAX);
    reload_outages_and_campaigns(explain);
    next_lines(explain, &lines);
    return lines;
}
