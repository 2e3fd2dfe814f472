#include "sim/analysis/suite/swarm.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/analysis/batch/batch.h"
#include "sim/analysis/explore/swarm.h"
#include "sim/analysis/explore/swarm_draw.h"
#include "sim/backends/ability.h"
#include "sim/backends/library.h"
#include "sim/base/file.h"
#include "sim/base/quantity.h"
#include "sim/scenario/settings.h"
#include "sim/show/json/tree.h"

enum {
    LIBRARY_SCHEDULES = 2000,
    PROGRAM_SCHEDULES = 200, /* a call of a program takes some 50 times as long */
    ATTEMPTS = 50,           /* to draw a cluster that fits the changes by --set */
    QUICK_ATTEMPTS = 10,     /* of those: also one whose links and disks suit its timeouts */
    RARELY = 1000,           /* entries between snapshots: more than most schedules write */
    CHOICES_MAX = 8
};

/* In greatest election timeouts. */
enum { STORM_TIMEOUTS = 10, CALM_TIMEOUTS = 33, JUDGED_TIMEOUTS = 6 };

#define NEEDS(ability) (1u << (ability))

/* ---- storms ---- */

/* One of the choices is drawn if the library has what the row needs. They are items of "chaos" with
 * ' for ", and @N for N % of the greatest election timeout; "" adds none. */
struct row {
    uint32_t needs; /* bits of raft_backend.lacks */
    const char *choices[CHOICES_MAX + 1];
};

#define EVERY(percent, rest) "{'every': {'exponential': @" #percent "}, " rest "}"
#define FAULT(percent, rest, longest)                                                              \
    EVERY(percent, rest ", 'for': {'uniform': [@3, @" #longest "]}")
#define CHANGE(percent, rest) EVERY(percent, rest ", 'for': @100")

#define LOSS FAULT(100, "'do': 'loss', 'probability': 0.2", 300)
#define LOST_REPLIES FAULT(70, "'do': 'loss', 'from': 'follower', 'probability': 0.7", 200)
#define DISORDER                                                                                   \
    FAULT(100, "'do': 'reorder', 'probability': 0.3, 'add': {'uniform': [@0, @50]}", 300)          \
    ", " FAULT(200, "'do': 'duplicate', 'probability': 0.2", 300)
#define ADD CHANGE(50, "'do': 'add-node', 'node': 'random'")
#define REMOVE(node) CHANGE(130, "'do': 'remove-node', 'node': '" node "'")
#define DEMOTE(node) CHANGE(130, "'do': 'add-node', 'node': '" node "', 'as': 'learner'")
#define SWAP(node) CHANGE(100, "'do': 'replace-node', 'node': '" node "', 'demote': true")

/* Faults that come again and again: logs diverge only after several changes of the leader, and a
 * change of members is over so soon that only one of many meets a fault. */
static const struct row storm[] = {
    {0,
     {"", FAULT(130, "'do': 'isolate', 'node': 'leader'", 230),
      FAULT(270, "'do': 'isolate', 'node': 'leader'", 330),
      FAULT(200, "'do': 'crash', 'node': 'leader'", 170)}},
    {0, {"", FAULT(270, "'do': 'crash', 'node': 'random'", 200)}},
    {0, {"", "", FAULT(330, "'do': 'isolate', 'node': 'random'", 330)}},
    {0, {"", "", LOSS, LOST_REPLIES, DISORDER, LOSS ", " DISORDER}},
    {0, {"", "", EVERY(15, "'do': 'propose', 'node': 'leader', 'count': 2")}},
    {NEEDS(RAFT_TRANSFER), {"", "", "", EVERY(170, "'do': 'transfer', 'to': 'follower'")}},
    {NEEDS(RAFT_CONFIGURE),
     {"", "", "", ADD ", " REMOVE("random"), ADD ", " REMOVE("leader"), ADD ", " DEMOTE("random"),
      ADD ", " DEMOTE("leader"), ADD ", " DEMOTE("random") ", " REMOVE("random")}},
    {NEEDS(RAFT_CONFIGURE) | NEEDS(ABILITY_JOINT_CHANGES),
     {"", "", "", "", SWAP("leader"), SWAP("random")}},
};

static void add_choice(const char *choice, uint64_t timeout_ns, struct text *text)
{
    for (const char *at = choice; *at;) {
        char *end = NULL;
        if (*at != '@') {
            text_bytes(text, *at == '\'' ? "\"" : at, 1);
            at++;
            continue;
        }
        uint64_t ns = timeout_ns * strtoull(at + 1, &end, 10) / 100;
        text_add(text, "\"%s\"", duration_write(round_down(ns, 2)).text);
        at = end;
    }
}

/* Adapters that were written before `replace-node` could demote do not expect a demoted voter in a
 * snapshot's joint configuration, so nodes that compact get no joint changes in a storm. */
static uint32_t lacked_by(const struct node_plan *node)
{
    bool compacts = node->host.snapshot.every > 0 && node->host.snapshot.every <= RARELY;
    return node->backend.lacks | (compacts ? NEEDS(ABILITY_JOINT_CHANGES) : 0);
}

/* A row that the library lacks takes its draw too. */
static cJSON *draw_storm(struct draft *draft)
{
    struct json json;
    struct error error;
    struct text text = {0};
    text_add(&text, "[");
    for (const struct row *row = storm; row < storm + countof(storm); row++) {
        size_t count = 1;
        while (row->choices[count])
            count++;
        const char *choice = row->choices[dice_between(&draft->dice, 0, count - 1)];
        if (!*choice || lacked_by(&draft->cluster.nodes[1]) & row->needs)
            continue;
        text_add(&text, "%s", text.count > 1 ? ", " : "");
        add_choice(choice, swarm_timeout_ns(&draft->cluster), &text);
    }
    text_add(&text, "]");
    bool read = json_open(&json, SUITE_SWARM, text.data, text.count, &error);
    must(read);
    cJSON *items = cJSON_Duplicate(json.root, true);
    json_close(&json);
    text_close(&text);
    return items;
}

static void put(cJSON *object, const char *name, cJSON *value)
{
    cJSON_DeleteItemFromObjectCaseSensitive(object, name);
    cJSON_AddItemToObject(object, name, value);
}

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

/* A library without heartbeats may tell a learner that has restarted what is committed only with
 * the next entry. So where there may be learners, a few commands follow the storm. */
static void add_late_commands(const struct scenario *cluster, cJSON *plan, uint64_t storm_end_ns)
{
    uint64_t timeout_ns = swarm_timeout_ns(cluster);
    if (!raft_set_next(&cluster->members.learners, 0) && !plan_does(plan, EFFECT(ADDS_MEMBER)))
        return;
    cJSON *item = cJSON_CreateObject();
    put_time(item, "every", 4 * timeout_ns);
    put_time(item, "from", storm_end_ns + 4 * timeout_ns);
    put_time(item, "until", storm_end_ns + 20 * timeout_ns);
    cJSON_AddStringToObject(item, "do", "propose");
    cJSON_AddStringToObject(item, "node", "leader");
    cJSON_AddItemToArray(json_member(plan, "chaos"), item);
}

/* Heals everything, and goes on with faults that end by themselves. An item that waits for a
 * record might begin at any later time, so it is left out; a change of members is given up. */
static void add_storm(struct draft *draft, cJSON *plan, uint64_t until_ns)
{
    cJSON *timeline = json_member(plan, "timeline"), *chaos = draw_storm(draft);
    cJSON_DeleteItemFromObjectCaseSensitive(swarm_heal(plan), "node");
    for (cJSON *item = timeline->child, *next; item; item = next) {
        next = item->next;
        if (json_member(item, "when"))
            cJSON_Delete(cJSON_DetachItemViaPointer(timeline, item));
        else if (item_does(item, EFFECTS_ON_MEMBERS) && !json_member(item, "for"))
            put_time(item, "for", STORM_TIMEOUTS * swarm_timeout_ns(&draft->cluster));
    }
    for (cJSON *item = chaos->child; item; item = item->next)
        put_time(item, "until", until_ns);
    put(plan, "chaos", chaos);
    add_late_commands(&draft->cluster, plan, until_ns);
}

/* ---- clusters ---- */

/* Nodes that compact at the same indexes never get an append or a snapshot that is older than their
 * own snapshot. A node that keeps its whole log repairs no follower by a snapshot. */
static void vary_snapshots(struct draft *draft)
{
    static const uint64_t intervals[] = {1, 1, 3, 10, RARELY}, kept[] = {0, 0, RARELY};
    cJSON *cluster = json_member(draft->plan, "cluster");
    const cJSON *before = json_member(cluster, "overrides");
    cJSON *overrides = before ? cJSON_Duplicate(before, true) : cJSON_CreateObject();
    for (uint32_t id = 1; id <= draft->cluster.node_count; id++) {
        const char *name = draft->cluster.nodes[id].name;
        cJSON *node = json_member(overrides, name), *snapshot = cJSON_CreateObject();
        tree_add_count(snapshot, "every",
                       intervals[dice_between(&draft->dice, 0, countof(intervals) - 1)]);
        tree_add_count(snapshot, "keep", kept[dice_between(&draft->dice, 0, countof(kept) - 1)]);
        put(node ? node : cJSON_AddObjectToObject(overrides, name), "snapshot", snapshot);
    }
    draft_offer(draft, cluster, "overrides", overrides);
}

/* Replaces the draft's plan and cluster by what the settings make of them. False: they do not fit.
 */
static bool apply_settings(struct draft *draft, const struct settings *settings,
                           struct error *error)
{
    struct json json;
    struct text text = {0};
    tree_write_plan(draft->plan, &text);
    bool fits = json_open(&json, SUITE_SWARM, text.data, text.count, error) &&
                settings_apply(&json, settings, error);
    scenario_close(&draft->cluster);
    draft->cluster = (struct scenario){0};
    cJSON_Delete(draft->plan);
    draft->plan = fits ? swarm_base(json.root) : NULL;
    json_close(&json);
    text_close(&text);
    return fits && scenario_build(&draft->cluster, SUITE_SWARM, draft->plan, error);
}

/* The other times of a cluster are drawn for its timeouts, so changes of those come first. */
static bool apply_raft_settings(struct draft *draft, const struct settings *settings,
                                struct error *error)
{
    static const char raft[] = "cluster.raft";
    const char **items = allocate(settings->count, sizeof *items);
    struct settings early = {.count = 0, .items = items};
    for (uint32_t i = 0; i < settings->count; i++)
        if (strncmp(settings->items[i], raft, strlen(raft)) == 0)
            items[early.count++] = settings->items[i];
    bool fits = early.count == 0 || apply_settings(draft, &early, error);
    free(items);
    return fits;
}

static bool draw_cluster(struct draft *draft, const char *library, const struct settings *settings,
                         struct error *error)
{
    swarm_cluster_begin(draft, library);
    if (!apply_raft_settings(draft, settings, error))
        return false;
    swarm_cluster_finish(draft);
    if (dice_once_in(&draft->dice, 3))
        vary_snapshots(draft);
    cJSON_AddStringToObject(draft->plan, "continue_after", "until-loss");
    return apply_settings(draft, settings, error);
}

/* ---- what is expected ---- */

static bool host_removes(const struct scenario *cluster)
{
    return cluster->nodes[1].host.leaves || cluster->nodes[1].host.dead_after_ns;
}

static bool has_pre_vote(const struct node_plan *node)
{
    return node->options.pre_vote && !(node->backend.lacks & NEEDS(ABILITY_PRE_VOTE));
}

/* A spare node that has logged an addition which is never committed campaigns for ever, as a
 * removed node does. */
static bool spare_may_disrupt(const struct scenario *cluster, const cJSON *plan)
{
    bool any_spare = false;
    for (uint32_t id = 1; id <= cluster->node_count; id++)
        any_spare |= !members_have(&cluster->members, id);
    return any_spare && plan_does(plan, EFFECT(ADDS_MEMBER)) && !has_pre_vote(&cluster->nodes[1]);
}

/* A removed node that does not know it disrupts the rest, unless it must win a pre-vote first
 * (thesis section 4.2.3). One that exits may take with it a vote that the others still need.
 * Timeouts without a spread, such as KRaft's, may split the votes for ever. */
static bool must_recover(const struct scenario *cluster, const cJSON *plan)
{
    const struct node_plan *node = &cluster->nodes[1];
    bool removes = plan_does(plan, EFFECT(REMOVES_MEMBER)) || host_removes(cluster);
    bool breaks_ties = node->options.election_max * 4 >= node->options.election_min * 5;
    return breaks_ties && (!removes || (has_pre_vote(node) && !node->host.exits));
}

static cJSON *exact_time(uint64_t ns)
{
    return cJSON_CreateString(duration_write(ns).text);
}

/* Safety and liveness are judged in any run; recovery in the last `judged_ns`, if any. After
 * changes of members only the judge of liveness knows whether a leader is required: where a change
 * counts once it is applied, the last of two voters may never learn that it is (etcd's raft says
 * so). */
static void expect(const struct scenario *cluster, cJSON *plan, uint64_t end_ns, uint64_t judged_ns)
{
    static const char *const harms[] = {"clients-unserved", "followers-behind", "long-outage",
                                        "term-churn"};
    cJSON *expected = cJSON_CreateObject();
    cJSON_AddStringToObject(expected, "safety", "holds");
    if (judged_ns) {
        cJSON *calm = cJSON_AddArrayToObject(cJSON_AddObjectToObject(plan, "windows"), "calm");
        cJSON_AddItemToArray(calm, exact_time(end_ns - judged_ns));
        cJSON_AddItemToArray(calm, exact_time(end_ns));
        cJSON_AddStringToObject(expected, "followers.behind", "== 0");
        if (!spare_may_disrupt(cluster, plan))
            cJSON_AddStringToObject(expected, "leaders.disrupted@calm", "== 0");
        if (!plan_does(plan, EFFECTS_ON_MEMBERS) && !host_removes(cluster))
            cJSON_AddStringToObject(expected, "availability@calm", ">= 99%");
    }
    put(plan, "expect", expected);
    put(plan, "expected_harms", cJSON_CreateStringArray(harms, countof(harms)));
    if (!judged_ns) /* otherwise a run that ends without a leader goes on until it can be judged */
        cJSON_AddItemToArray(json_member(plan, "expected_harms"), cJSON_CreateString("no-leader"));
}

/* ---- a schedule ---- */

static void end_clients(cJSON *plan, uint64_t until_ns)
{
    const cJSON *all = json_member(plan, "clients");
    for (cJSON *client = all ? all->child : NULL; client; client = client->next)
        for (cJSON *part = client->child; part; part = part->next)
            if (json_member(part, "every"))
                put(part, "until", time_value(until_ns));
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

/* Ends a flood of messages. A sound library may wake ten times a heartbeat, and connections to a
 * node that is down are dialed again and again. */
static uint64_t most_events(const struct scenario *cluster, uint64_t duration_ns)
{
    enum { AT_LEAST = 300000, EVENTS_A_HEARTBEAT = 20 };
    const struct raft_options *options = &cluster->nodes[1].options;
    uint64_t beat_ns = options->heartbeat * timer_unit_ns(options);
    uint64_t heartbeats = duration_ns / (cluster->tcp ? min_u64(beat_ns, 50 * NS_PER_MS) : beat_ns);
    return AT_LEAST + heartbeats * cluster->node_count * EVENTS_A_HEARTBEAT;
}

/* "Schedule 17: nodes: 3, raft: {preset: paper}" */
static void describe(cJSON *plan, uint64_t seed)
{
    struct text text = {0};
    char *cluster = cJSON_PrintUnformatted(json_member(plan, "cluster"));
    text_add(&text, "Schedule %" PRIu64 ": ", seed);
    for (const char *at = cluster + 1; at[1]; at++) {
        text_bytes(&text, at, *at != '"');
        text_bytes(&text, " ", *at == ',' || *at == ':');
    }
    put(plan, "description", cJSON_CreateString(text_of(&text)));
    text_close(&text);
    free(cluster);
}

/* A third of the schedules leave a minority broken, as those of `explore` do; the rest have a
 * storm. In half of all the clients stop before the faults do: a later command, or the snapshot
 * that it causes, often frees a follower that is stuck. */
static void add_schedule(struct draft *draft, uint64_t seed, struct text *text)
{
    const struct scenario *cluster = &draft->cluster;
    cJSON *plan = swarm_draw(&(struct swarm){.file = SUITE_SWARM, .base = draft->plan}, seed);
    bool storms = !dice_once_in(&draft->dice, 3), silent = dice_once_in(&draft->dice, 2);
    uint64_t timeout_ns = swarm_timeout_ns(cluster), faults_ns = 0;
    duration_parse(json_member(swarm_heal(plan), "at")->valuestring, &faults_ns);
    if (storms) {
        faults_ns += STORM_TIMEOUTS * timeout_ns;
        add_storm(draft, plan, faults_ns);
    }
    uint64_t end_ns = round_down(faults_ns + calm_ns(cluster), 5);
    put(plan, "duration", exact_time(end_ns));
    if (!json_member(plan, "max_events"))
        tree_add_count(plan, "max_events", most_events(cluster, end_ns));
    end_clients(plan, silent ? faults_ns - timeout_ns / 2 : faults_ns + 3 * timeout_ns);
    bool recovers = storms && draft_is_quick(draft) && must_recover(cluster, plan);
    expect(cluster, plan, end_ns, recovers ? JUDGED_TIMEOUTS * timeout_ns : 0);
    cJSON_DeleteItemFromObjectCaseSensitive(json_member(plan, "cluster"), "backend");
    describe(plan, seed);
    tree_write_plan(plan, text);
    text_add(text, "\n");
    cJSON_Delete(plan);
}

/* The name of the library that --backend FILE gives to all nodes, or NULL. */
static const char *library_name(const struct settings *settings)
{
    const char *name = NULL;
    for (uint32_t i = 0; i < settings->count; i++)
        if (strncmp(settings->items[i], SETTING_BACKEND, strlen(SETTING_BACKEND)) == 0 &&
            library_find(settings->items[i] + strlen(SETTING_BACKEND)))
            name = settings->items[i] + strlen(SETTING_BACKEND);
    return name;
}

static bool draw(const struct settings *settings, uint64_t seed, struct text *text,
                 struct error *error)
{
    const char *library = library_name(settings);
    bool fits = false;
    if (!library)
        return refuse(error, "the swarm tests a library: give --backend FILE");
    for (uint64_t attempt = 0; !fits && attempt < ATTEMPTS; attempt++) {
        struct draft draft = {.dice = {chance_draw(chance_draw(seed, 0), attempt), 0},
                              .file = SUITE_SWARM};
        fits = draw_cluster(&draft, library, settings, error) &&
               (attempt >= QUICK_ATTEMPTS || draft_is_quick(&draft));
        if (fits)
            add_schedule(&draft, seed, text);
        scenario_close(&draft.cluster);
        cJSON_Delete(draft.plan);
    }
    return fits;
}

/* ---- schedules ---- */

const struct raft_backend *suite_swarm_library(const struct settings *settings)
{
    const char *name = library_name(settings);
    return name ? library_find(name) : NULL;
}

uint64_t suite_swarm_size(const struct scenario *first)
{
    return library_shares_process(&first->nodes[1].backend) ? LIBRARY_SCHEDULES : PROGRAM_SCHEDULES;
}

struct short_text suite_swarm_file(uint64_t seed)
{
    struct short_text file;
    snprintf(file.text, sizeof file.text, SUITE_SWARM "-%" PRIu64 ".json", seed);
    return file;
}

bool suite_swarm_read(const struct settings *settings, uint64_t seed, struct scenario *scenario,
                      struct error *error)
{
    struct text text = {0};
    *scenario = (struct scenario){0};
    bool read = draw(settings, seed, &text, error) &&
                variant_read(scenario, suite_swarm_file(seed).text, text.data, settings, error);
    text_close(&text);
    return read;
}

bool suite_swarm_write(const struct settings *settings, uint64_t seed, struct error *error)
{
    struct text text = {0};
    struct file_out file = {0};
    bool opened = draw(settings, seed, &text, error) &&
                  file_out_open(&file, suite_swarm_file(seed).text, error);
    if (opened)
        fputs(text_of(&text), file.stream);
    text_close(&text);
    return opened && file_out_keep(&file, error);
}
