/* Generates a storm: a random Raft scenario with a period of recurring faults, then a calm
 * period in which the cluster must recover. */
#include "sim/analysis/schedule/storm.h"

#include <stdlib.h>
#include <string.h>

#include "sim/analysis/schedule/excuse.h"
#include "sim/analysis/schedule/partitions.h"
#include "sim/analysis/schedule/storm_tables.h"
#include "sim/backends/ability.h"
#include "sim/base/quantity.h"
#include "sim/scenario/settings.h"
#include "sim/show/json/tree.h"

enum {
    ATTEMPTS = 50,       /* tries to find a random cluster that fits the --set changes */
    QUICK_ATTEMPTS = 10, /* in these first tries, links and disks must also suit the timeouts */
    /* Seeds up to SMALL_SEEDS get a small cluster. Of the higher seeds, one in WIDE_EVERY gets a
     * more varied cluster, from swarm_cluster_begin. */
    SMALL_SEEDS = 2000,
    WIDE_EVERY = 4,
    /* One seed in FULL_EVERY never uses the shortened run, because some failures begin late. */
    FULL_EVERY = 32
};

/* These lengths are multiples of the longest election timeout: the period with faults (STORM),
 * the fault-free period after it (CALM), and the last part of that, in which recovery is checked
 * (JUDGED). */
enum {
    STORM_TIMEOUTS = 10,
    CALM_TIMEOUTS = 33,
    JUDGED_TIMEOUTS = 6,
    BRIEF_CALM_TIMEOUTS = 5,
    BRIEF_JUDGED_TIMEOUTS = 2
};

#define NEEDS(ability) (1u << (ability))

/* A schedule holds the scenario that is being generated for the draft's cluster. */
struct schedule {
    struct draft *draft;
    cJSON *plan;
    uint64_t seed;
    bool brief;         /* end the run soon after the faults */
    bool strict;        /* --strict was given */
    bool small;         /* the cluster comes from storm_cluster_begin */
    uint64_t faults_ns; /* when the faults end */
    bool storms;
    /* The number of nodes, counted from the first, that always stay voters. These nodes are a
     * quorum of any membership. May be 0. */
    uint32_t anchors;
    bool stopped;     /* nodes that may have been removed are shut down after the faults */
    bool loses_nodes; /* some nodes go down for good after the faults */
    bool writes, reads, joins, transfers; /* which requests follow the faults */
};

/* ---- storms ---- */

static bool entry_has_effect(const cJSON *item, uint64_t effects)
{
    if (json_member(item, "demote")) /* the node stays a member */
        effects &= ~EFFECT(REMOVES_MEMBER);
    return action_does(action_find(json_member(item, "do")->valuestring), effects);
}

static bool scenario_has_effect(const cJSON *plan, uint64_t effects)
{
    static const char *const lists[] = {"timeline", "chaos"};
    for (size_t i = 0; i < countof(lists); i++)
        for (const cJSON *item = json_member(plan, lists[i])->child; item; item = item->next)
            if (entry_has_effect(item, effects))
                return true;
    return false;
}

static bool has_ability(const struct scenario *cluster, enum ability ability)
{
    return !(cluster->nodes[1].backend.lacks & NEEDS(ability));
}

static bool has_pre_vote(const struct scenario *cluster)
{
    return cluster->nodes[1].options.pre_vote && has_ability(cluster, ABILITY_PRE_VOTE);
}

static void append_from_template(const struct schedule *schedule, const char *list,
                                 const char *text, uint32_t node)
{
    storm_append_entries(schedule->draft, schedule->plan, list,
                         (struct phrase){text, schedule->faults_ns, node});
}

/* Returns how many of the first nodes must stay voters to form a majority of the whole cluster.
 * Returns 0 if one of those nodes is not a voter. */
static uint32_t count_permanent_voters(const struct scenario *cluster)
{
    uint32_t count = (cluster->node_count - (storm_joining_node(cluster) != 0)) / 2 + 1;
    for (uint32_t id = 1; id <= count; id++)
        if (!raft_set_has(&cluster->members.voters, id))
            return 0;
    return count;
}

/* Makes sure that the initial timeline is over before the recurring faults begin. The timeline's
 * "heal" entry is extended to all nodes. Entries with a "when" trigger are removed, because they
 * could fire at any later time. Membership changes get a time limit, or are removed if some nodes
 * must stay voters. */
static void end_timeline_before_chaos(const struct schedule *schedule)
{
    cJSON *timeline = json_member(schedule->plan, "timeline");
    cJSON_DeleteItemFromObjectCaseSensitive(swarm_heal(schedule->plan), "node");
    for (cJSON *item = timeline->child, *next; item; item = next) {
        bool changes = entry_has_effect(item, EFFECTS_ON_MEMBERS);
        next = item->next;
        if (json_member(item, "when") || (changes && schedule->anchors))
            cJSON_Delete(cJSON_DetachItemViaPointer(timeline, item));
        else if (changes && !json_member(item, "for"))
            put_time(item, "for", 2 * swarm_timeout_ns(&schedule->draft->cluster));
    }
}

/* Shuts down the nodes that may have been removed, as an operator would: without pre-vote they
 * could disrupt the cluster. The nodes that always stay voters form a quorum without them. */
static void stop_removed_nodes(struct schedule *schedule)
{
    const struct scenario *cluster = &schedule->draft->cluster;
    schedule->stopped =
        !has_pre_vote(cluster) && scenario_has_effect(schedule->plan, EFFECT(REMOVES_MEMBER));
    for (uint32_t id = schedule->anchors + 1; schedule->stopped && id <= cluster->node_count; id++)
        if (id != storm_joining_node(cluster))
            append_from_template(schedule, "timeline",
                                 "{'at': +0, 'do': 'crash', 'node': $, 'optional': true}", id);
}

/* May take some nodes down permanently. Each remaining voter may then be needed for a quorum, so a
 * stuck voter cannot go unnoticed. */
static void maybe_add_node_loss(struct schedule *schedule, uint64_t at_ns)
{
    struct draft *draft = schedule->draft;
    bool tolerates_loss = raft_set_count(&draft->cluster.members.voters) > 2 ||
                          scenario_has_effect(schedule->plan, EFFECT(ADDS_MEMBER));
    schedule->loses_nodes = tolerates_loss && dice_once_in(&draft->dice, 3) && !schedule->stopped &&
                            !storm_joining_node(&draft->cluster) && draft->cluster.node_count > 2;
    if (schedule->loses_nodes)
        storm_add_node_loss(draft, schedule->plan, at_ns);
}

/* Heals all faults at once, and may then take nodes down while the logs still differ. Sometimes
 * adds a last request, which only the library's own retries can complete. */
static void add_heal_and_aftermath(struct schedule *schedule)
{
    struct draft *draft = schedule->draft;
    uint64_t timeout_ns = swarm_timeout_ns(&draft->cluster), loss_ns = schedule->faults_ns;
    append_from_template(schedule, "timeline", "{'at': +0, 'do': 'heal'}", 0);
    if (dice_once_in(&draft->dice, 5) && has_pre_vote(&draft->cluster) &&
        schedule->faults_ns > 3 * timeout_ns)
        storm_add_upgrade(draft, schedule->plan, schedule->faults_ns);
    if (schedule->anchors)
        stop_removed_nodes(schedule);
    if (dice_once_in(&draft->dice, 3)) {
        uint64_t request_ns = schedule->faults_ns + 3 * timeout_ns / 2;
        bool changes = !schedule->anchors && !storm_joining_node(&draft->cluster) &&
                       !dice_once_in(&draft->dice, 4);
        storm_add_last_request(draft, schedule->plan, request_ns, changes);
        if (!dice_once_in(&draft->dice, 4))
            loss_ns = request_ns + timeout_ns * dice_between(&draft->dice, 2, 25) / 100;
        schedule->faults_ns += 2 * timeout_ns;
    }
    maybe_add_node_loss(schedule, loss_ns);
}

/* Adds the recurring faults, and sometimes membership changes. The period with faults is often
 * short, because a stuck node can be detected only after the faults end. */
static void add_recurring_faults(struct schedule *schedule)
{
    static const uint64_t lengths[] = {2, 4, 6, STORM_TIMEOUTS};
    struct draft *draft = schedule->draft;
    uint64_t length = lengths[dice_between(&draft->dice, 0, countof(lengths) - 1)];
    bool changes = dice_once_in(&draft->dice, 2), anchored = dice_once_in(&draft->dice, 2);
    bool newcomer = storm_joining_node(&draft->cluster) != 0;
    if (schedule->small && (anchored || newcomer))
        schedule->anchors = count_permanent_voters(&draft->cluster);
    schedule->faults_ns +=
        (schedule->small ? length : STORM_TIMEOUTS) * swarm_timeout_ns(&draft->cluster);
    end_timeline_before_chaos(schedule);
    cJSON_AddArrayToObject(schedule->plan, "chaos");
    storm_add_faults(draft, schedule->plan, schedule->faults_ns);
    if (changes && schedule->anchors)
        storm_add_anchored_changes(draft, schedule->plan, schedule->faults_ns, schedule->anchors);
    else if (changes)
        storm_add_membership_changes(draft, schedule->plan, schedule->faults_ns);
    if (schedule->small)
        add_heal_and_aftermath(schedule);
}

/* ---- requests after the faults ---- */

/* Adds requests after the faults, to check that the cluster serves them again. A new node is
 * added first as a learner and then as a voter, because a library may accept only one of the
 * two. */
static void add_recovery_requests(struct schedule *schedule, bool silent)
{
    const struct scenario *cluster = &schedule->draft->cluster;
    uint64_t kind = dice_between(&schedule->draft->dice, 0, 3);
    schedule->writes = !silent;
    schedule->joins = schedule->anchors && storm_joining_node(cluster);
    schedule->reads = kind <= 1 && !(cluster->nodes[1].backend.lacks & NEEDS(RAFT_READ));
    schedule->transfers = kind == 2 && !(cluster->nodes[1].backend.lacks & NEEDS(RAFT_TRANSFER)) &&
                          schedule->anchors > 1 && !schedule->loses_nodes && !schedule->joins;
    if (schedule->writes)
        append_from_template(schedule, "chaos", "{'every': @100, 'from': +100, 'do': 'propose'}",
                             0);
    if (schedule->reads)
        append_from_template(
            schedule, "clients",
            "{'read': {'every': @70, 'from': +200}},"
            "{'read': {'every': @25, 'from': +200, 'ask': 'any'}, 'timeout': @150}",
            0);
    if (schedule->transfers)
        append_from_template(schedule, "timeline",
                             "{'at': +220, 'do': 'transfer', 'to': 'all', 'optional': true}", 0);
    if (schedule->transfers)
        append_from_template(
            schedule, "chaos",
            "{'every': @400, 'from': +200, 'until': +2000, 'do': 'transfer', 'to': 'all'}", 0);
    if (schedule->joins)
        append_from_template(
            schedule, "timeline",
            "{'at': +200, 'do': 'add-node', 'node': $, 'as': 'learner', 'for': @2000},"
            "{'at': +300, 'do': 'add-node', 'node': $, 'for': @2000}",
            storm_joining_node(cluster));
}

/* Adds a few proposals after the faults if the cluster may have learners. In a library without
 * heartbeats, a restarted learner may learn the commit index only with the next entry. */
static void add_proposals_for_learners(const struct schedule *schedule)
{
    if (raft_set_next(&schedule->draft->cluster.members.learners, 0) ||
        scenario_has_effect(schedule->plan, EFFECT(ADDS_MEMBER)))
        append_from_template(schedule, "chaos",
                             "{'every': @400, 'from': +0, 'until': +2000, 'do': 'propose'}", 0);
}

/* ---- clusters ---- */

/* Gives each node its own snapshot settings, to cover more cases. If all nodes compacted at the
 * same indexes, no node would receive an append or snapshot older than its own snapshot. A node
 * that keeps its whole log never sends a snapshot. */
static void vary_snapshots(struct draft *draft)
{
    static const uint64_t intervals[] = {1, 1, 3, 10, STORM_RARE_SNAPSHOT_INTERVAL},
                          kept[] = {0, 0, STORM_RARE_SNAPSHOT_INTERVAL};
    cJSON *cluster = json_member(draft->plan, "cluster");
    const cJSON *before = json_member(cluster, "overrides");
    cJSON *overrides = before ? cJSON_Duplicate(before, true) : cJSON_CreateObject();
    for (uint32_t id = 1; id <= draft->cluster.node_count; id++) {
        const char *name = draft->cluster.nodes[id].name;
        cJSON *node = json_member(overrides, name), *snapshot = cJSON_CreateObject();
        tree_add_count(snapshot, "every",
                       intervals[dice_between(&draft->dice, 0, countof(intervals) - 1)]);
        tree_add_count(snapshot, "keep", kept[dice_between(&draft->dice, 0, countof(kept) - 1)]);
        put_value(node ? node : cJSON_AddObjectToObject(overrides, name), "snapshot", snapshot);
    }
    draft_offer(draft, cluster, "overrides", overrides);
}

/* Applies only those of the user's settings that may change Raft's timeouts. They must be applied
 * early, because latencies and disk times are then chosen to suit the timeouts. */
static bool apply_raft_settings(struct draft *draft, const struct settings *settings,
                                struct error *error)
{
    struct json changed;
    settings_tree(&changed, settings);
    const char **items = allocate(settings->count, sizeof *items);
    struct settings early = {.count = 0, .items = items};
    for (uint32_t i = 0; i < settings->count; i++)
        if (setting_affects(settings->items[i], "cluster.raft") ||
            assigns_system_setting(&changed, settings->items[i]))
            items[early.count++] = settings->items[i];
    json_close(&changed);
    bool fits = early.count == 0 || draft_apply(draft, &early, error);
    free(items);
    return fits;
}

static bool generate_cluster(struct draft *draft, const char *backend, bool small,
                             const struct settings *settings, struct error *error)
{
    draft->raft_only = true;
    (small ? storm_cluster_begin : swarm_cluster_begin)(draft, backend);
    if (!apply_raft_settings(draft, settings, error))
        return false;
    (small ? storm_cluster_finish : swarm_cluster_finish)(draft);
    if (dice_once_in(&draft->dice, 4))
        vary_snapshots(draft);
    cJSON_AddStringToObject(draft->plan, "continue_after", "until-loss");
    return draft_apply(draft, settings, error);
}

/* ---- what is expected ---- */

static bool can_auto_remove_members(const struct scenario *cluster)
{
    return cluster->nodes[1].host.leaves || cluster->nodes[1].host.dead_after_ns;
}

static bool has_non_member_node(const struct scenario *cluster)
{
    for (uint32_t id = 1; id <= cluster->node_count; id++)
        if (!members_have(&cluster->members, id))
            return true;
    return false;
}

/* Returns true if a non-member may disrupt the cluster. A node may log the entry that adds it to
 * the cluster. If that entry is never committed, the node campaigns for ever, as a removed node
 * does. */
static bool can_non_member_disrupt(const struct schedule *schedule)
{
    const struct scenario *cluster = &schedule->draft->cluster;
    return has_non_member_node(cluster) &&
           scenario_has_effect(schedule->plan, EFFECT(ADDS_MEMBER)) && !has_pre_vote(cluster) &&
           !schedule->stopped;
}

static bool may_remove_member(const struct schedule *schedule)
{
    return scenario_has_effect(schedule->plan, EFFECT(REMOVES_MEMBER)) ||
           can_auto_remove_members(&schedule->draft->cluster);
}

/* Returns true if elections can be relied on: links and disks are fast enough, and the election
 * timeout varies by at least 25 %. Fixed timeouts, such as KRaft's, may split the votes for
 * ever. */
static bool can_elect_reliably(const struct draft *draft)
{
    const struct raft_options *options = &draft->cluster.nodes[1].options;
    return draft_is_quick(draft) && options->election_max * 4 >= options->election_min * 5;
}

/* Returns true if the cluster must recover after the faults. Recovery is not required if a
 * removed node can prevent it. Without pre-vote, a node that is unaware of its removal disrupts the
 * others (thesis section 4.2.3). A removed node that exits may take away a vote that they still
 * need. */
static bool must_recover(const struct schedule *schedule)
{
    const struct scenario *cluster = &schedule->draft->cluster;
    return schedule->storms && can_elect_reliably(schedule->draft) &&
           (!may_remove_member(schedule) || schedule->stopped ||
            (has_pre_vote(cluster) && !cluster->nodes[1].host.exits));
}

/* Returns true if the run must end with a leader. No leader is required if membership changes could
 * hit any node, because even a correct cluster may then be stuck. For example, suppose that changes
 * take effect when applied, and one of two voters is removed. The other voter may never learn that
 * it is alone (as etcd/raft documents). The liveness check covers such runs. */
static bool must_have_leader(const struct schedule *schedule)
{
    const struct scenario *cluster = &schedule->draft->cluster;
    bool changes = scenario_has_effect(schedule->plan, EFFECTS_ON_MEMBERS);
    if (can_auto_remove_members(cluster) || can_non_member_disrupt(schedule))
        return false;
    if (schedule->loses_nodes)
        return !changes && raft_set_count(&cluster->members.voters) > 2;
    return !changes || schedule->anchors;
}

static cJSON *exact_duration_json(uint64_t ns)
{
    return cJSON_CreateString(duration_write(ns).text);
}

static void add_window(cJSON *windows, const char *name, uint64_t from_ns, uint64_t to_ns)
{
    cJSON *window = cJSON_AddArrayToObject(windows, name);
    cJSON_AddItemToArray(window, exact_duration_json(from_ns));
    cJSON_AddItemToArray(window, exact_duration_json(to_ns));
}

/* Returns true if a crash can leave a node in a joint configuration. Simulated snapshots are
 * durable at once. So a crash can keep a snapshot of the joint configuration, yet lose the log
 * entry that ends that configuration. The library's own server would have stored the entry
 * first. */
static bool may_stay_joint(const struct scenario *cluster)
{
    return has_ability(cluster, ABILITY_JOINT_CHANGES) && cluster_compacts_logs(cluster);
}

/* Adds the checks that the cluster has recovered after the faults to `expected`. */
static void expect_recovery(const struct schedule *schedule, cJSON *expected)
{
    const struct scenario *cluster = &schedule->draft->cluster;
    bool all_answer =
        !schedule->loses_nodes && !may_remove_member(schedule) && !has_non_member_node(cluster);
    /* Expect followers to catch up. The exception is a run that may lose its last leader in the
     * middle of a snapshot transfer. */
    if (must_have_leader(schedule) || !schedule->loses_nodes || !cluster_compacts_logs(cluster))
        cJSON_AddStringToObject(expected, "followers.behind", "== 0");
    if (!can_non_member_disrupt(schedule))
        cJSON_AddStringToObject(expected, "leaders.disrupted@calm", "== 0");
    if (cluster->nodes[1].options.check_quorum && has_ability(cluster, ABILITY_CHECK_QUORUM) &&
        must_have_leader(schedule))
        cJSON_AddStringToObject(expected, "two_leaders_ms@calm", "== 0");
    if (!must_have_leader(schedule))
        return;
    if (schedule->writes)
        cJSON_AddStringToObject(expected, "entries.committed@calm", ">= 1");
    if (schedule->reads)
        cJSON_AddStringToObject(expected, "read.count@calm", ">= 1");
    if (schedule->reads && all_answer)
        cJSON_AddStringToObject(expected, "read.unknown@calm", "== 0");
    if (schedule->transfers)
        cJSON_AddStringToObject(expected, "leaders.count@after", ">= 1");
    /* Expect the join only if no member was shut down: like etcd's server, a library may refuse
     * a new member while another is down. */
    if (schedule->joins && !schedule->stopped && !may_stay_joint(cluster))
        cJSON_AddStringToObject(expected, "members.changed@after", ">= 1");
}

/* Adds the scenario's "expect" and expected harms. Safety and liveness are checked in every run,
 * and recovery in the window "calm". A brief run is too short for the liveness check, so it must
 * always end with a leader. */
static void add_expectations(const struct schedule *schedule, uint64_t end_ns)
{
    uint64_t timeout_ns = swarm_timeout_ns(&schedule->draft->cluster);
    uint64_t judged_ns = (schedule->brief ? BRIEF_JUDGED_TIMEOUTS : JUDGED_TIMEOUTS) * timeout_ns;
    bool recovers = must_recover(schedule);
    cJSON *expected = cJSON_CreateObject(), *windows = cJSON_CreateObject();
    add_window(windows, "calm", end_ns - judged_ns, end_ns);
    if (schedule->joins || schedule->transfers)
        add_window(windows, "after", schedule->faults_ns + 19 * timeout_ns / 10, end_ns);
    cJSON_AddStringToObject(expected, "safety", "holds");
    if (recovers)
        expect_recovery(schedule, expected);
    if (schedule->brief || (recovers && must_have_leader(schedule)))
        cJSON_AddStringToObject(expected, "availability@calm", ">= 99%");
    put_value(schedule->plan, "windows", windows);
    put_value(schedule->plan, "expect", expected);
    /* A run that ends without a leader is normally extended, so that liveness can be checked.
     * Listing "no-leader" as an expected harm turns that extension off. Under --strict, "no-leader"
     * must be listed whenever the run may end without a leader, or the harm would fail the run. */
    bool runs_sequel =
        recovers && !schedule->brief && (must_have_leader(schedule) || !schedule->strict);
    uint32_t harms = runs_sequel ? 0 : HARM_BIT(no_leader);
    if (!recovers) /* without recovery, requests need not finish either */
        harms |= HARM_BIT(step_unfinished);
    if (schedule->loses_nodes &&
        !must_have_leader(schedule)) /* the last voters may be among the lost nodes */
        harms |= HARM_BIT(data_lost);
    schedule_expect_harms(schedule->plan, harms);
}

/* ---- a schedule ---- */

static void stop_clients_at(cJSON *plan, uint64_t until_ns)
{
    const cJSON *all = json_member(plan, "clients");
    for (cJSON *client = all ? all->child : NULL; client; client = client->next)
        for (cJSON *part = client->child; part; part = part->next)
            if (json_member(part, "every"))
                put_value(part, "until", time_value(until_ns));
}

/* Returns the length of the calm period. It allows for reconnecting, for elections, and for a
 * library that repairs a log by one entry per round trip. */
static uint64_t recovery_period_ns(const struct scenario *cluster)
{
    const struct raft_options *options = &cluster->nodes[1].options;
    uint64_t round_trips = options->entries_max ? 200 : 50;
    return cluster->connections.recovery_ns + CALM_TIMEOUTS * swarm_timeout_ns(cluster) +
           round_trips * (2 * swarm_latency_ns(cluster) + distribution_high(&cluster->fsync));
}

/* Returns the duration under this key of the item, or 0 if the key is missing. */
static uint64_t duration_at_key(const cJSON *item, const char *key)
{
    uint64_t ns = 0;
    if (json_member(item, key))
        duration_parse(json_member(item, key)->valuestring, &ns);
    return ns;
}

/* Sets the run's duration. Also removes the end time of any fault that would outlast the run,
 * because such a scenario would be invalid. */
static void set_run_duration(cJSON *plan, uint64_t end_ns)
{
    const cJSON *chaos = json_member(plan, "chaos");
    put_value(plan, "duration", exact_duration_json(end_ns));
    for (cJSON *item = json_member(plan, "timeline")->child; item; item = item->next)
        if (duration_at_key(item, "at") + duration_at_key(item, "for") > end_ns)
            cJSON_DeleteItemFromObjectCaseSensitive(item, "for");
    for (cJSON *item = chaos ? chaos->child : NULL; item; item = item->next)
        if (duration_at_key(item, "until") > end_ns)
            cJSON_DeleteItemFromObjectCaseSensitive(item, "until");
}

/* Returns a limit for max_events that stops a flood of messages. It allows for a correct library
 * that wakes ten times per heartbeat, and for repeated attempts to connect to a node that is
 * down. */
static uint64_t choose_max_events(const struct schedule *schedule, uint64_t duration_ns)
{
    enum {
        AT_LEAST = 300000,
        SMALL_AT_LEAST = 100000,
        BRIEF_AT_LEAST = 10000,
        EVENTS_PER_HEARTBEAT = 20
    };
    const struct scenario *cluster = &schedule->draft->cluster;
    const struct raft_options *options = &cluster->nodes[1].options;
    uint64_t least = schedule->brief ? BRIEF_AT_LEAST : schedule->small ? SMALL_AT_LEAST : AT_LEAST;
    uint64_t beat_ns = options->heartbeat * timer_unit_ns(options);
    uint64_t heartbeats = duration_ns / (cluster->tcp ? min_u64(beat_ns, 50 * NS_PER_MS) : beat_ns);
    return least + heartbeats * cluster->node_count * EVENTS_PER_HEARTBEAT;
}

/* Generates a random fault scenario for the drafted cluster. The scenario either leaves a minority
 * of nodes broken, or has recurring faults and then heals everything. In half of the scenarios
 * nothing is written after the faults, because a later write or its snapshot would often free a
 * stuck follower and hide the bug. */
static cJSON *generate_schedule(struct schedule *schedule)
{
    struct draft *draft = schedule->draft;
    const struct scenario *cluster = &draft->cluster;
    cJSON *plan = schedule->plan =
        swarm_draw(&(struct swarm){.file = draft->file, .base = draft->plan}, schedule->seed);
    uint64_t timeout_ns = swarm_timeout_ns(cluster);
    schedule->faults_ns = duration_at_key(swarm_heal(plan), "at");
    schedule->storms = !dice_once_in(&draft->dice, schedule->small ? 10 : 3);
    bool silent = dice_once_in(&draft->dice, 2), asks = schedule->storms && schedule->small;
    if (schedule->storms)
        add_recurring_faults(schedule);
    stop_clients_at(plan, silent || asks ? schedule->faults_ns - timeout_ns / 2
                                         : schedule->faults_ns + 3 * timeout_ns);
    if (asks)
        add_recovery_requests(schedule, silent);
    if (schedule->storms && !schedule->writes)
        add_proposals_for_learners(schedule);
    uint64_t full_ns = round_down(schedule->faults_ns + recovery_period_ns(cluster), 5);
    uint64_t end_ns =
        schedule->brief ? schedule->faults_ns + BRIEF_CALM_TIMEOUTS * timeout_ns : full_ns;
    set_run_duration(plan, end_ns);
    if (!json_member(plan, "max_events"))
        tree_add_count(plan, "max_events", choose_max_events(schedule, end_ns));
    add_expectations(schedule, end_ns);
    return plan;
}

/* Adds random recurring faults to the user's own scenario, keeping its members and clients. No
 * checks for recovery are added. */
static cJSON *generate_from_user_scenario(const struct swarm *swarm, uint64_t seed)
{
    struct draft draft = {.dice = {chance_draw(seed, 0), 0}, .file = swarm->file};
    struct schedule schedule = {.draft = &draft, .plan = swarm_draw(swarm, seed)};
    swarm_read(swarm->file, swarm->base, &draft.cluster);
    uint64_t length_ns = STORM_TIMEOUTS * swarm_timeout_ns(&draft.cluster);
    schedule.faults_ns = duration_at_key(swarm_heal(schedule.plan), "at") + length_ns;
    end_timeline_before_chaos(&schedule);
    storm_add_faults(&draft, schedule.plan, schedule.faults_ns);
    set_run_duration(schedule.plan, duration_at_key(schedule.plan, "duration") + length_ns);
    scenario_close(&draft.cluster);
    return schedule.plan;
}

/* Returns true if this seed's random scenario has topics, and so elects partition leaders. */
bool storm_tests_partitions(const struct swarm *swarm, uint64_t seed)
{
    return !swarm->base && (swarm->elector || (!swarm->backend && seed % 5 == 0));
}

/* Returns this seed's random fault scenario, or NULL if no random cluster accepts the settings. */
cJSON *storm_generate(const struct swarm *swarm, uint64_t seed, bool brief, struct error *error)
{
    const struct settings *settings = swarm->settings ? swarm->settings : &(struct settings){0};
    const char *core = swarm->core ? swarm->core : seed % 5 == 1 ? raft_kraft.name : raft_core.name;
    bool small = seed <= SMALL_SEEDS || seed % WIDE_EVERY != 0;
    cJSON *plan = NULL;
    if (swarm->base)
        return generate_from_user_scenario(swarm, seed);
    for (uint64_t attempt = 0; !plan && attempt < 2 * (uint64_t)ATTEMPTS; attempt++) {
        if (attempt == ATTEMPTS && !swarm->core)
            core = raft_core.name; /* the changes may need an option that KRaft lacks */
        struct draft draft = {.dice = {chance_draw(chance_draw(seed, 0), attempt), 0},
                              .file = swarm->file};
        if (storm_tests_partitions(swarm, seed))
            plan = generate_partition_storm(&draft, swarm, seed, error);
        else if (generate_cluster(&draft, swarm->backend ? swarm->backend : core, small, settings,
                                  error) &&
                 (attempt >= QUICK_ATTEMPTS || draft_is_quick(&draft)))
            plan = generate_schedule(&(struct schedule){.draft = &draft,
                                                        .seed = seed,
                                                        .brief = brief,
                                                        .strict = settings_are_strict(settings),
                                                        .small = small});
        scenario_close(&draft.cluster);
        cJSON_Delete(draft.plan);
    }
    return plan;
}

/* Returns true if passing a shortened run is enough for this seed's random scenario. */
bool storm_allows_brief_run(const struct swarm *swarm, uint64_t seed)
{
    return !swarm->base && !storm_tests_partitions(swarm, seed) && seed % FULL_EVERY != 0;
}

bool is_self_ending_fault(const cJSON *item)
{
    return json_member(item, "for") && !entry_has_effect(item, EFFECTS_ON_MEMBERS);
}
