/* A storm for a Raft core: the order of its phases, and what the cluster must do after them. */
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
    ATTEMPTS = 50,       /* to draw a cluster that fits the changes by --set */
    QUICK_ATTEMPTS = 10, /* of those: also one whose links and disks suit its timeouts */
    /* Above SMALL_SEEDS, one seed in so many gets a cluster as scattered schedules have. */
    SMALL_SEEDS = 2000,
    WIDE_EVERY = 4,
    /* One seed in so many always runs in full, because some failures begin late. */
    FULL_EVERY = 32
};

/* In greatest election timeouts: a storm, the calm after it, and the end of that, which is judged.
 */
enum {
    STORM_TIMEOUTS = 10,
    CALM_TIMEOUTS = 33,
    JUDGED_TIMEOUTS = 6,
    BRIEF_CALM_TIMEOUTS = 5,
    BRIEF_JUDGED_TIMEOUTS = 2
};

#define NEEDS(ability) (1u << (ability))

/* A plan that is being drawn for the draft's cluster. */
struct schedule {
    struct draft *draft;
    cJSON *plan;
    uint64_t seed;
    bool brief;         /* see storm_draw */
    bool strict;        /* --strict was given */
    bool small;         /* the cluster is one of storm_tables.h */
    uint64_t faults_ns; /* when the faults end */
    bool storms;
    uint32_t anchors; /* so many nodes stay voters, and are a quorum of any members; 0: none */
    bool stopped;     /* the other nodes are down after the storm */
    bool loses;       /* some nodes are lost after the storm */
    bool writes, reads, joins, transfers; /* requests that follow the storm */
};

/* ---- storms ---- */

static bool item_does(const cJSON *item, uint64_t effects)
{
    if (json_member(item, "demote")) /* the node stays a member */
        effects &= ~EFFECT(REMOVES_MEMBER);
    return action_does(action_find(json_member(item, "do")->valuestring), effects);
}

static bool plan_does(const cJSON *plan, uint64_t effects)
{
    static const char *const lists[] = {"timeline", "chaos"};
    for (size_t i = 0; i < countof(lists); i++)
        for (const cJSON *item = json_member(plan, lists[i])->child; item; item = item->next)
            if (item_does(item, effects))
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

static void add(const struct schedule *schedule, const char *list, const char *text, uint32_t node)
{
    storm_add(schedule->draft, schedule->plan, list,
              (struct phrase){text, schedule->faults_ns, node});
}

/* The first nodes that are a majority of all, if they are voters; otherwise 0. */
static uint32_t anchors_of(const struct scenario *cluster)
{
    uint32_t count = (cluster->node_count - (storm_newcomer(cluster) != 0)) / 2 + 1;
    for (uint32_t id = 1; id <= count; id++)
        if (!raft_set_has(&cluster->members.voters, id))
            return 0;
    return count;
}

/* Heals everything before the storm goes on. An item that waits for any record might begin at any
 * later time, so it is left out; a change of members is given up. */
static void end_timeline(const struct schedule *schedule)
{
    cJSON *timeline = json_member(schedule->plan, "timeline");
    cJSON_DeleteItemFromObjectCaseSensitive(swarm_heal(schedule->plan), "node");
    for (cJSON *item = timeline->child, *next; item; item = next) {
        bool changes = item_does(item, EFFECTS_ON_MEMBERS);
        next = item->next;
        if (json_member(item, "when") || (changes && schedule->anchors))
            cJSON_Delete(cJSON_DetachItemViaPointer(timeline, item));
        else if (changes && !json_member(item, "for"))
            put_time(item, "for", 2 * swarm_timeout_ns(&schedule->draft->cluster));
    }
}

/* Without pre-vote a removed node may disrupt the rest, so an operator stops the nodes that may
 * have been removed. The anchors are a quorum without them. */
static void stop_removed(struct schedule *schedule)
{
    const struct scenario *cluster = &schedule->draft->cluster;
    schedule->stopped = !has_pre_vote(cluster) && plan_does(schedule->plan, EFFECT(REMOVES_MEMBER));
    for (uint32_t id = schedule->anchors + 1; schedule->stopped && id <= cluster->node_count; id++)
        if (id != storm_newcomer(cluster))
            add(schedule, "timeline", "{'at': +0, 'do': 'crash', 'node': $, 'optional': true}", id);
}

/* Then each voter that is left may be needed, so one that is stuck shows. */
static void add_loss(struct schedule *schedule, uint64_t at_ns)
{
    struct draft *draft = schedule->draft;
    bool may_bear = raft_set_count(&draft->cluster.members.voters) > 2 ||
                    plan_does(schedule->plan, EFFECT(ADDS_MEMBER));
    schedule->loses = may_bear && dice_once_in(&draft->dice, 3) && !schedule->stopped &&
                      !storm_newcomer(&draft->cluster) && draft->cluster.node_count > 2;
    if (schedule->loses)
        storm_add_loss(draft, schedule->plan, at_ns);
}

/* All faults end at once, so that nodes are lost while they still disagree. Or one more request
 * follows, which nothing but the library's own retries can complete. */
static void end_storm(struct schedule *schedule)
{
    struct draft *draft = schedule->draft;
    uint64_t timeout_ns = swarm_timeout_ns(&draft->cluster), loss_ns = schedule->faults_ns;
    add(schedule, "timeline", "{'at': +0, 'do': 'heal'}", 0);
    if (dice_once_in(&draft->dice, 5) && has_pre_vote(&draft->cluster) &&
        schedule->faults_ns > 3 * timeout_ns)
        storm_add_upgrade(draft, schedule->plan, schedule->faults_ns);
    if (schedule->anchors)
        stop_removed(schedule);
    if (dice_once_in(&draft->dice, 3)) {
        uint64_t request_ns = schedule->faults_ns + 3 * timeout_ns / 2;
        bool changes = !schedule->anchors && !storm_newcomer(&draft->cluster) &&
                       !dice_once_in(&draft->dice, 4);
        storm_add_last_request(draft, schedule->plan, request_ns, changes);
        if (!dice_once_in(&draft->dice, 4))
            loss_ns = request_ns + timeout_ns * dice_between(&draft->dice, 2, 25) / 100;
        schedule->faults_ns += 2 * timeout_ns;
    }
    add_loss(schedule, loss_ns);
}

/* The members stay, or change around anchors, or change at will. A node that is stuck shows only
 * after a storm, so many storms are short. */
static void add_storm(struct schedule *schedule)
{
    static const uint64_t lengths[] = {2, 4, 6, STORM_TIMEOUTS};
    struct draft *draft = schedule->draft;
    uint64_t length = lengths[dice_between(&draft->dice, 0, countof(lengths) - 1)];
    bool changes = dice_once_in(&draft->dice, 2), anchored = dice_once_in(&draft->dice, 2);
    bool newcomer = storm_newcomer(&draft->cluster) != 0;
    if (schedule->small && (anchored || newcomer))
        schedule->anchors = anchors_of(&draft->cluster);
    schedule->faults_ns +=
        (schedule->small ? length : STORM_TIMEOUTS) * swarm_timeout_ns(&draft->cluster);
    end_timeline(schedule);
    cJSON_AddArrayToObject(schedule->plan, "chaos");
    storm_add_faults(draft, schedule->plan, schedule->faults_ns);
    if (changes && schedule->anchors)
        storm_add_changes_after(draft, schedule->plan, schedule->faults_ns, schedule->anchors);
    else if (changes)
        storm_add_changes(draft, schedule->plan, schedule->faults_ns);
    if (schedule->small)
        end_storm(schedule);
}

/* ---- requests after a storm ---- */

/* Every kind of request must be served again. A library may refuse learners, or voters that were no
 * learners, so the newcomer is offered as both. */
static void add_requests(struct schedule *schedule, bool silent)
{
    const struct scenario *cluster = &schedule->draft->cluster;
    uint64_t kind = dice_between(&schedule->draft->dice, 0, 3);
    schedule->writes = !silent;
    schedule->joins = schedule->anchors && storm_newcomer(cluster);
    schedule->reads = kind <= 1 && !(cluster->nodes[1].backend.lacks & NEEDS(RAFT_READ));
    schedule->transfers = kind == 2 && !(cluster->nodes[1].backend.lacks & NEEDS(RAFT_TRANSFER)) &&
                          schedule->anchors > 1 && !schedule->loses && !schedule->joins;
    if (schedule->writes)
        add(schedule, "chaos", "{'every': @100, 'from': +100, 'do': 'propose'}", 0);
    if (schedule->reads)
        add(schedule, "clients",
            "{'read': {'every': @70, 'from': +200}},"
            "{'read': {'every': @25, 'from': +200, 'ask': 'any'}, 'timeout': @150}",
            0);
    if (schedule->transfers)
        add(schedule, "timeline", "{'at': +220, 'do': 'transfer', 'to': 'all', 'optional': true}",
            0);
    if (schedule->transfers)
        add(schedule, "chaos",
            "{'every': @400, 'from': +200, 'until': +2000, 'do': 'transfer', 'to': 'all'}", 0);
    if (schedule->joins)
        add(schedule, "timeline",
            "{'at': +200, 'do': 'add-node', 'node': $, 'as': 'learner', 'for': @2000},"
            "{'at': +300, 'do': 'add-node', 'node': $, 'for': @2000}",
            storm_newcomer(cluster));
}

/* A library without heartbeats may tell a learner that has restarted what is committed only with
 * the next entry. So where there may be learners, a few commands follow the storm. */
static void add_late_commands(const struct schedule *schedule)
{
    if (raft_set_next(&schedule->draft->cluster.members.learners, 0) ||
        plan_does(schedule->plan, EFFECT(ADDS_MEMBER)))
        add(schedule, "chaos", "{'every': @400, 'from': +0, 'until': +2000, 'do': 'propose'}", 0);
}

/* ---- clusters ---- */

/* Nodes that compact at the same indexes never get an append or a snapshot that is older than their
 * own snapshot. A node that keeps its whole log repairs no follower by a snapshot. */
static void vary_snapshots(struct draft *draft)
{
    static const uint64_t intervals[] = {1, 1, 3, 10, STORM_RARELY}, kept[] = {0, 0, STORM_RARELY};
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

/* The other times of a cluster are drawn for its timeouts, so changes of those come first. */
static bool apply_raft_settings(struct draft *draft, const struct settings *settings,
                                struct error *error)
{
    struct json changed;
    settings_tree(&changed, settings);
    const char **items = allocate(settings->count, sizeof *items);
    struct settings early = {.count = 0, .items = items};
    for (uint32_t i = 0; i < settings->count; i++)
        if (setting_affects(settings->items[i], "cluster.raft") ||
            deployed_is_system_setting(&changed, settings->items[i]))
            items[early.count++] = settings->items[i];
    json_close(&changed);
    bool fits = early.count == 0 || draft_apply(draft, &early, error);
    free(items);
    return fits;
}

static bool draw_cluster(struct draft *draft, const char *backend, bool small,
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

static bool host_removes(const struct scenario *cluster)
{
    return cluster->nodes[1].host.leaves || cluster->nodes[1].host.dead_after_ns;
}

static bool has_spare(const struct scenario *cluster)
{
    for (uint32_t id = 1; id <= cluster->node_count; id++)
        if (!members_have(&cluster->members, id))
            return true;
    return false;
}

/* A spare node that has logged an addition which is never committed campaigns for ever, as a
 * removed node does. */
static bool spare_may_disrupt(const struct schedule *schedule)
{
    const struct scenario *cluster = &schedule->draft->cluster;
    return has_spare(cluster) && plan_does(schedule->plan, EFFECT(ADDS_MEMBER)) &&
           !has_pre_vote(cluster) && !schedule->stopped;
}

static bool removes(const struct schedule *schedule)
{
    return plan_does(schedule->plan, EFFECT(REMOVES_MEMBER)) ||
           host_removes(&schedule->draft->cluster);
}

/* Timeouts without a spread, such as KRaft's, may split the votes for ever. */
static bool can_elect(const struct draft *draft)
{
    const struct raft_options *options = &draft->cluster.nodes[1].options;
    return draft_is_quick(draft) && options->election_max * 4 >= options->election_min * 5;
}

/* A removed node that does not know it disrupts the rest, unless it must win a pre-vote first
 * (thesis section 4.2.3). One that exits may take with it a vote that the others still need. */
static bool must_recover(const struct schedule *schedule)
{
    const struct scenario *cluster = &schedule->draft->cluster;
    return schedule->storms && can_elect(schedule->draft) &&
           (!removes(schedule) || schedule->stopped ||
            (has_pre_vote(cluster) && !cluster->nodes[1].host.exits));
}

/* After other changes of members only the judge of liveness knows whether a leader is required:
 * where a change counts once it is applied, the last of two voters may never learn that it is
 * (etcd's raft says so). */
static bool must_lead(const struct schedule *schedule)
{
    const struct scenario *cluster = &schedule->draft->cluster;
    bool changes = plan_does(schedule->plan, EFFECTS_ON_MEMBERS);
    if (host_removes(cluster) || spare_may_disrupt(schedule))
        return false;
    if (schedule->loses)
        return !changes && raft_set_count(&cluster->members.voters) > 2;
    return !changes || schedule->anchors;
}

static cJSON *exact_time(uint64_t ns)
{
    return cJSON_CreateString(duration_write(ns).text);
}

static void add_window(cJSON *windows, const char *name, uint64_t from_ns, uint64_t to_ns)
{
    cJSON *window = cJSON_AddArrayToObject(windows, name);
    cJSON_AddItemToArray(window, exact_time(from_ns));
    cJSON_AddItemToArray(window, exact_time(to_ns));
}

/* A snapshot is durable at once. So a crash can keep one of a joint configuration and lose the
 * entry that ends it, which the library's own server would have stored first. */
static bool may_stay_joint(const struct scenario *cluster)
{
    return has_ability(cluster, ABILITY_JOINT_CHANGES) && storm_compacts(cluster);
}

static void expect_recovery(const struct schedule *schedule, cJSON *expected)
{
    const struct scenario *cluster = &schedule->draft->cluster;
    bool all_answer = !schedule->loses && !removes(schedule) && !has_spare(cluster);
    /* A snapshot under way stays unfinished if the last leader is lost. */
    if (must_lead(schedule) || !schedule->loses || !storm_compacts(cluster))
        cJSON_AddStringToObject(expected, "followers.behind", "== 0");
    if (!spare_may_disrupt(schedule))
        cJSON_AddStringToObject(expected, "leaders.disrupted@calm", "== 0");
    if (cluster->nodes[1].options.check_quorum && has_ability(cluster, ABILITY_CHECK_QUORUM) &&
        must_lead(schedule))
        cJSON_AddStringToObject(expected, "two_leaders_ms@calm", "== 0");
    if (!must_lead(schedule))
        return;
    if (schedule->writes)
        cJSON_AddStringToObject(expected, "entries.committed@calm", ">= 1");
    if (schedule->reads)
        cJSON_AddStringToObject(expected, "read.count@calm", ">= 1");
    if (schedule->reads && all_answer)
        cJSON_AddStringToObject(expected, "read.unknown@calm", "== 0");
    if (schedule->transfers)
        cJSON_AddStringToObject(expected, "leaders.count@after", ">= 1");
    /* A library may refuse a new member while another is down, as etcd's server does. */
    if (schedule->joins && !schedule->stopped && !may_stay_joint(cluster))
        cJSON_AddStringToObject(expected, "members.changed@after", ">= 1");
}

/* Safety and liveness are judged in any run, and recovery in the window "calm". A brief run is too
 * short for the judge of liveness, so it must always end with a leader. */
static void expect(const struct schedule *schedule, uint64_t end_ns)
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
    if (schedule->brief || (recovers && must_lead(schedule)))
        cJSON_AddStringToObject(expected, "availability@calm", ">= 99%");
    put_value(schedule->plan, "windows", windows);
    put_value(schedule->plan, "expect", expected);
    /* Unless "no-leader" is expected, a run that ends so goes on until it can be judged. But
     * --strict would then fail it although no leader is required. */
    bool goes_on = recovers && !schedule->brief && (must_lead(schedule) || !schedule->strict);
    uint32_t harms = goes_on ? 0 : HARM_BIT(no_leader);
    if (!recovers) /* then no request has to succeed in time either */
        harms |= HARM_BIT(step_unfinished);
    if (schedule->loses && !must_lead(schedule)) /* the last voters may be among the lost nodes */
        harms |= HARM_BIT(data_lost);
    schedule_expect_harms(schedule->plan, harms);
}

/* ---- a schedule ---- */

static void end_clients(cJSON *plan, uint64_t until_ns)
{
    const cJSON *all = json_member(plan, "clients");
    for (cJSON *client = all ? all->child : NULL; client; client = client->next)
        for (cJSON *part = client->child; part; part = part->next)
            if (json_member(part, "every"))
                put_value(part, "until", time_value(until_ns));
}

/* Time for connections to recover, for elections, and for a library that repairs a log by one entry
 * a round trip. */
static uint64_t calm_ns(const struct scenario *cluster)
{
    const struct raft_options *options = &cluster->nodes[1].options;
    uint64_t round_trips = options->entries_max ? 200 : 50;
    return cluster->connections.recovery_ns + CALM_TIMEOUTS * swarm_timeout_ns(cluster) +
           round_trips * (2 * swarm_latency_ns(cluster) + distribution_high(&cluster->fsync));
}

/* 0: the item has no such key. */
static uint64_t time_of(const cJSON *item, const char *key)
{
    uint64_t ns = 0;
    if (json_member(item, key))
        duration_parse(json_member(item, key)->valuestring, &ns);
    return ns;
}

/* The reader refuses an item that ends after the run, so such an item gets no end. */
static void put_duration(cJSON *plan, uint64_t end_ns)
{
    const cJSON *chaos = json_member(plan, "chaos");
    put_value(plan, "duration", exact_time(end_ns));
    for (cJSON *item = json_member(plan, "timeline")->child; item; item = item->next)
        if (time_of(item, "at") + time_of(item, "for") > end_ns)
            cJSON_DeleteItemFromObjectCaseSensitive(item, "for");
    for (cJSON *item = chaos ? chaos->child : NULL; item; item = item->next)
        if (time_of(item, "until") > end_ns)
            cJSON_DeleteItemFromObjectCaseSensitive(item, "until");
}

/* Ends a flood of messages. A sound library may wake ten times a heartbeat, and connections to a
 * node that is down are dialed again and again. */
static uint64_t most_events(const struct schedule *schedule, uint64_t duration_ns)
{
    enum {
        AT_LEAST = 300000,
        SMALL_AT_LEAST = 100000,
        BRIEF_AT_LEAST = 10000,
        EVENTS_A_HEARTBEAT = 20
    };
    const struct scenario *cluster = &schedule->draft->cluster;
    const struct raft_options *options = &cluster->nodes[1].options;
    uint64_t least = schedule->brief ? BRIEF_AT_LEAST : schedule->small ? SMALL_AT_LEAST : AT_LEAST;
    uint64_t beat_ns = options->heartbeat * timer_unit_ns(options);
    uint64_t heartbeats = duration_ns / (cluster->tcp ? min_u64(beat_ns, 50 * NS_PER_MS) : beat_ns);
    return least + heartbeats * cluster->node_count * EVENTS_A_HEARTBEAT;
}

/* A schedule either leaves a minority broken, like a scattered one, or has a storm. In half of the
 * schedules the clients stop before the faults end, because a later command or its snapshot would
 * often free a stuck follower and hide the bug. */
static cJSON *draw_schedule(struct schedule *schedule)
{
    struct draft *draft = schedule->draft;
    const struct scenario *cluster = &draft->cluster;
    cJSON *plan = schedule->plan =
        swarm_draw(&(struct swarm){.file = draft->file, .base = draft->plan}, schedule->seed);
    uint64_t timeout_ns = swarm_timeout_ns(cluster);
    schedule->faults_ns = time_of(swarm_heal(plan), "at");
    schedule->storms = !dice_once_in(&draft->dice, schedule->small ? 10 : 3);
    bool silent = dice_once_in(&draft->dice, 2), asks = schedule->storms && schedule->small;
    if (schedule->storms)
        add_storm(schedule);
    end_clients(plan, silent || asks ? schedule->faults_ns - timeout_ns / 2
                                     : schedule->faults_ns + 3 * timeout_ns);
    if (asks)
        add_requests(schedule, silent);
    if (schedule->storms && !schedule->writes)
        add_late_commands(schedule);
    uint64_t full_ns = round_down(schedule->faults_ns + calm_ns(cluster), 5);
    uint64_t end_ns =
        schedule->brief ? schedule->faults_ns + BRIEF_CALM_TIMEOUTS * timeout_ns : full_ns;
    put_duration(plan, end_ns);
    if (!json_member(plan, "max_events"))
        tree_add_count(plan, "max_events", most_events(schedule, end_ns));
    expect(schedule, end_ns);
    return plan;
}

/* The user's cluster keeps its members and clients, and is judged as under scattered faults. */
static cJSON *draw_on_base(const struct swarm *swarm, uint64_t seed)
{
    struct draft draft = {.dice = {chance_draw(seed, 0), 0}, .file = swarm->file};
    struct schedule schedule = {.draft = &draft, .plan = swarm_draw(swarm, seed)};
    swarm_read(swarm->file, swarm->base, &draft.cluster);
    uint64_t length_ns = STORM_TIMEOUTS * swarm_timeout_ns(&draft.cluster);
    schedule.faults_ns = time_of(swarm_heal(schedule.plan), "at") + length_ns;
    end_timeline(&schedule);
    storm_add_faults(&draft, schedule.plan, schedule.faults_ns);
    put_duration(schedule.plan, time_of(schedule.plan, "duration") + length_ns);
    scenario_close(&draft.cluster);
    return schedule.plan;
}

bool storm_is_of_partitions(const struct swarm *swarm, uint64_t seed)
{
    return !swarm->base && (swarm->elector || (!swarm->backend && seed % 5 == 0));
}

cJSON *storm_draw(const struct swarm *swarm, uint64_t seed, bool brief, struct error *error)
{
    const struct settings *settings = swarm->settings ? swarm->settings : &(struct settings){0};
    const char *core = swarm->core ? swarm->core : seed % 5 == 1 ? raft_kraft.name : raft_core.name;
    bool small = seed <= SMALL_SEEDS || seed % WIDE_EVERY != 0;
    cJSON *plan = NULL;
    if (swarm->base)
        return draw_on_base(swarm, seed);
    for (uint64_t attempt = 0; !plan && attempt < 2 * (uint64_t)ATTEMPTS; attempt++) {
        if (attempt == ATTEMPTS && !swarm->core)
            core = raft_core.name; /* the changes may need an option that KRaft lacks */
        struct draft draft = {.dice = {chance_draw(chance_draw(seed, 0), attempt), 0},
                              .file = swarm->file};
        if (storm_is_of_partitions(swarm, seed))
            plan = partitions_storm(&draft, swarm, seed, error);
        else if (draw_cluster(&draft, swarm->backend ? swarm->backend : core, small, settings,
                              error) &&
                 (attempt >= QUICK_ATTEMPTS || draft_is_quick(&draft)))
            plan = draw_schedule(&(struct schedule){.draft = &draft,
                                                    .seed = seed,
                                                    .brief = brief,
                                                    .strict = settings_are_strict(settings),
                                                    .small = small});
        scenario_close(&draft.cluster);
        cJSON_Delete(draft.plan);
    }
    return plan;
}

bool storm_tries_brief(const struct swarm *swarm, uint64_t seed)
{
    return !swarm->base && !storm_is_of_partitions(swarm, seed) && seed % FULL_EVERY != 0;
}

bool storm_item_is_passing(const cJSON *item)
{
    return json_member(item, "for") && !item_does(item, EFFECTS_ON_MEMBERS);
}
