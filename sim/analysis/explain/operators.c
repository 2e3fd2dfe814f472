/* Cures that change how servers are stopped and upgraded, with the commands of their systems. */
#include <string.h>

#include "sim/analysis/explain/cause.h"
#include "sim/analysis/explain/gist.h"
#include "sim/analysis/explain/ideas.h"
#include "sim/base/quantity.h"
#include "sim/scenario/system_settings.h"
#include "sim/scenario/system_tools.h"

/* NULL: the scenario has no preset, or runs a library of the user's instead of that system. */
static const char *system_of(const struct scenario *scenario)
{
    return scenario->nodes[1].backend.build ? NULL : scenario->preset;
}

bool idea_operation(const struct usual *usual, enum operation operation, struct advice *advice)
{
    const char *preset = system_of(usual->scenario);
    if (!preset)
        return false;
    const struct system_commands commands = system_commands(preset);
    const char *const words[] = {[OPERATION_HAND_OVER] = commands.hand_over,
                                 [OPERATION_LEAVE] = commands.leave,
                                 [OPERATION_REMOVE] = commands.remove,
                                 [OPERATION_UPGRADE] = preset_find(preset)->pre_vote_since};
    if (words[operation])
        snprintf(advice->own, sizeof advice->own,
                 operation == OPERATION_UPGRADE ? "upgrade to %s or later" : "%s",
                 words[operation]);
    return words[operation] != NULL;
}

bool idea_upgrade(const struct usual *usual, struct advice *advice)
{
    const char *preset = system_of(usual->scenario);
    const char *newer = preset ? preset_find(preset)->pre_vote_preset : NULL;
    if (!newer || usual->options->pre_vote)
        return false;
    idea_set(advice, "cluster.raft.preset=%s", newer);
    if (json_member(json_member(json_member(usual->tree, "cluster"), "raft"), "pre_vote"))
        idea_set(advice, "cluster.raft.pre_vote=true");
    return idea_operation(usual, OPERATION_UPGRADE, advice);
}

/* ---- members that remove themselves ---- */

/* The host of the scenario's system with this switch on. False: the system has no such switch. */
static bool switch_on(const struct scenario *scenario, const char *name, struct host_options *host)
{
    struct system_value values[SYSTEM_SETTINGS_MAX] = {0};
    struct system_setup setup;
    struct error error;
    for (size_t i = 0; !system_is_free(scenario->preset) && i < system_setting_count(); i++) {
        if (!system_setting_is(scenario->preset, i, name, strlen(name)))
            continue;
        values[i] = (struct system_value){GIVEN, 1};
        bool starts = system_set_up(scenario->preset, values, &setup, &error);
        *host = setup.options.host;
        return starts;
    }
    return false;
}

/* Not against the plain failover after a leader's stop: a transfer cures that at no price. */
bool idea_leave_on_stop(const struct usual *usual, struct advice *advice)
{
    const struct page *page = &usual->explain->page;
    struct host_options host;
    bool more = lost_quorum(usual) != NULL;
    for (uint32_t i = 1; i < page->episode_count; i++)
        more |= page->episodes[i].cause != CAUSE_CRASH;
    idea_set(advice, "cluster.raft.stop_leaves=true");
    return more && cause_is_suspect(usual, CAUSE_CRASH) &&
           !usual_node(usual->scenario)->host.leaves &&
           switch_on(usual->scenario, "leave_on_terminate", &host);
}

bool idea_clean_up_dead(const struct usual *usual, struct advice *advice)
{
    struct host_options host;
    if (!lost_quorum(usual) || usual_node(usual->scenario)->host.dead_after_ns ||
        !switch_on(usual->scenario, "cleanup_dead_servers", &host))
        return false;
    idea_set(advice, "cluster.raft.remove_dead_after=%s", duration_write(host.dead_after_ns).text);
    return true;
}

/* ---- planned stops ---- */

/* The one node that a crash of the timeline names and brings back; 0: it is no such crash. */
static uint32_t killed_and_started(const struct usual *usual, const struct item *item)
{
    const struct targets *nodes = item->subject;
    if (!action_crashes(item->action) || item->chaos || !item->for_given || nodes->count != 1 ||
        nodes->items[0].kind != TARGET_NODES || raft_set_count(&nodes->items[0].nodes) != 1 ||
        json_member(item_tree(usual, item), "power"))
        return 0;
    return raft_set_next(&nodes->items[0].nodes, 0);
}

/* Crashes are a rolling restart if most voters have one each. */
static bool is_planned(const struct usual *usual, const struct item *item)
{
    const struct scenario *scenario = usual->scenario;
    struct raft_set killed = {0};
    if (!killed_and_started(usual, item))
        return action_does(item->action, EFFECT(SHUTS_DOWN)) || action_restarts(item->action);
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        uint32_t node = killed_and_started(usual, &scenario->items[i]);
        if (node)
            raft_set_add(&killed, node);
    }
    return raft_set_count(&killed) > 1 &&
           raft_set_count(&killed) * 2 > raft_set_count(&scenario->members.voters);
}

static bool stopped_a_leader(const struct usual *usual)
{
    const struct page *page = &usual->explain->page;
    for (uint32_t i = 1; i < page->episode_count; i++) {
        const struct episode *episode = &page->episodes[i];
        if (episode->cause == CAUSE_CRASH && episode->item &&
            is_planned(usual, &usual->scenario->items[episode->item - 1]))
            return true;
    }
    return false;
}

/* How long a server is down whose restart became a stop: the transfer must fit into that time. */
static uint64_t restart_ns(const struct usual *usual)
{
    return round_up(least_election_ns(usual->options) / 2, 1);
}

/* An operator's transfer before each planned stop is simulated as one that SIGTERM starts. False:
 * they have one already. */
static bool set_hand_over(const struct usual *usual, struct advice *advice)
{
    const struct scenario *scenario = usual->scenario;
    bool by_itself = scenario->nodes[1].host.hands_over;
    if (!by_itself)
        idea_set(advice, "cluster.raft.stop_hands_over=true");
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct item *item = &scenario->items[i];
        if (action_does(item->action, EFFECT(SHUTS_DOWN)) || !is_planned(usual, item))
            continue;
        idea_set(advice, "%s.do=stop", item_path(usual, item).text);
        if (action_restarts(item->action))
            idea_set(advice, "%s.for=%s", item_path(usual, item).text,
                     duration_write(restart_ns(usual)).text);
    }
    advice->by_command = idea_operation(usual, OPERATION_HAND_OVER, advice);
    return advice->set_count > 0;
}

bool idea_hand_over(const struct usual *usual, struct advice *advice)
{
    if (usual->scenario->nodes[1].host.hands_over)
        idea_say(advice, "stop servers with SIGTERM and give them time: a leader then transfers "
                         "its leadership before it exits");
    return stopped_a_leader(usual) && set_hand_over(usual, advice);
}

/* The removal is pinned to the node that led, and another voter takes over shortly before. */
bool idea_hand_over_removed(const struct usual *usual, struct advice *advice)
{
    const struct scenario *scenario = usual->scenario;
    const struct page *page = &usual->explain->page;
    const struct episode *episode = &page->episodes[longest_episode(usual->explain)];
    const struct deed *deed = deed_behind(usual->explain, episode);
    uint64_t lead_ns = least_election_ns(usual->options);
    if (!deed || deed->action->cause != CAUSE_REMOVAL || !raft_set_has(&deed->hit, episode->lost) ||
        raft_set_count(&deed->hit) > 1 || deed->began_ns < lead_ns)
        return false;
    const struct item *item = &scenario->items[deed->item];
    uint32_t transferee = raft_set_next(&scenario->members.voters, 0);
    if (transferee == episode->lost)
        transferee = raft_set_next(&scenario->members.voters, transferee);
    if (!transferee || item->chaos)
        return false;
    idea_set(advice, "timeline[%u]={\"at\": \"%s\", \"do\": \"transfer\", \"to\": \"%s\"}",
             timeline_count(scenario), duration_write(round_down(deed->began_ns - lead_ns, 3)).text,
             scenario->nodes[transferee].name);
    idea_set(advice, "%s.node=%s", item_path(usual, item).text,
             scenario->nodes[episode->lost].name);
    return idea_operation(usual, OPERATION_HAND_OVER, advice) || system_is_free(scenario->preset);
}

/* Gives each node of the deed a turn of its own, from `*free_ns` on. `*next`: where the timeline
 * takes one more item. */
static void stop_in_turn(const struct usual *usual, const struct deed *deed, uint64_t *free_ns,
                         uint32_t *next, struct advice *advice)
{
    const struct item *item = &usual->scenario->items[deed->item];
    bool becomes_stop = usual->turn && !action_does(item->action, EFFECT(SHUTS_DOWN));
    uint64_t down_ns = item->for_given ? round_up(fault_end_ns(deed) - deed->began_ns, 3) : 0;
    if (becomes_stop && !item->for_given)
        down_ns = restart_ns(usual);
    uint32_t first = raft_set_next(&deed->hit, 0);
    char length[ADVICE_TEXT] = "";
    if (becomes_stop || item->action->ends_by)
        snprintf(length, sizeof length, ", \"for\": \"%s\"", duration_write(down_ns).text);
    for (uint32_t id = first; id; id = raft_set_next(&deed->hit, id)) {
        const char *name = usual->scenario->nodes[id].name;
        bool waits = *free_ns > deed->began_ns;
        uint64_t at_ns = waits ? round_up(*free_ns, 3) : deed->began_ns;
        if (id != first)
            idea_set(advice, "timeline[%u]={\"at\": \"%s\", \"do\": \"%s\", \"node\": \"%s\"%s}",
                     (*next)++, duration_write(at_ns).text,
                     becomes_stop ? "stop" : item->action->name, name, length);
        if (id == first && raft_set_count(&deed->hit) > 1)
            idea_set(advice, "%s.node=%s", item_path(usual, item).text, name);
        if (id == first && waits)
            idea_set(advice, "%s.at=%s", item_path(usual, item).text, duration_write(at_ns).text);
        *free_ns = at_ns + down_ns + distribution_high(&usual->scenario->startup) +
                   settling_ns(usual->scenario);
    }
}

/* Then also with a transfer of leadership before each stop. */
bool idea_one_at_a_time(const struct usual *usual, struct advice *advice)
{
    const struct scenario *scenario = usual->scenario;
    const struct cluster_state *cluster = usual->explain->cluster;
    uint32_t next = timeline_count(scenario);
    uint64_t free_ns = 0;
    if (!lost_quorum(usual) || (usual->turn && !set_hand_over(usual, advice)))
        return false;
    uint32_t before = advice->set_count;
    if (usual->turn)
        idea_say(advice,
                 "servers restart one at a time, and a leader transfers its leadership first");
    const struct fault_query stops = {.effects = EFFECT(KILLS) | EFFECT(SHUTS_DOWN)};
    for (const struct deed *deed = NULL; (deed = fault_next(cluster, &stops, deed));) {
        const struct item *item = &scenario->items[deed->item];
        bool returns = item->for_given || action_restarts(item->action);
        if (item->at_given && returns && is_planned(usual, item))
            stop_in_turn(usual, deed, &free_ns, &next, advice);
    }
    if (advice->set_count > before && scenario->duration_given && free_ns > scenario->duration_ns)
        idea_set(advice, "duration=%s", duration_write(round_up(free_ns, 2)).text);
    return advice->set_count > before;
}
