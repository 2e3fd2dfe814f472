#include "sim/scenario/key_roles.h"
#include "sim/search/schedule/schedule.h"

#include <stdio.h>
#include <string.h>

#include "sim/backends/ability.h"
#include "sim/backends/backend.h"
#include "sim/backends/library.h"
#include "sim/base/json.h"
#include "sim/base/object.h"
#include "sim/base/quantity.h"
#include "sim/observe/judge/liveness.h"
#include "sim/scenario/preset.h"
#include "sim/scenario/settings.h"
#include "sim/search/schedule/draw.h"
#include "sim/show/json/tree.h"

enum { FAULTS_MAX = 64, WEIGHTS = 6, CHANGES_MAX = 4 };

/* ---- plans ---- */

enum { SPAN_TIMEOUTS_MIN = 1 }; /* the shortest time of faults, in election timeouts */

void swarm_read(const char *file, const cJSON *schedule, struct scenario *scenario)
{
    struct error error = {0};
    bool readable = scenario_build(scenario, file, schedule, &error);
    if (!readable)
        fprintf(stderr, "%s\n%s\n", error.text, scenario->text);
    must(readable);
}

cJSON *swarm_base(const cJSON *plan)
{
    cJSON *base = cJSON_Duplicate(plan, true);
    remove_keys_with_role(base, KEYS_OF_INCIDENT | KEY_SEED);
    cJSON_DeleteItemFromObjectCaseSensitive(base, "duration");
    cJSON_DeleteItemFromObjectCaseSensitive(base, "$schema");
    return base;
}

struct swarm swarm_of_settings(const char *file, const struct settings *settings)
{
    struct swarm swarm = {.file = file, .settings = settings};
    struct json json;
    settings_tree(&json, settings);
    const cJSON *cluster = json_member(json.root, "cluster");
    const cJSON *elector = json_member(json.root, "elector");
    const char *name = cJSON_GetStringValue(json_member(cluster, "backend"));
    const char *preset = cJSON_GetStringValue(json_member(json_member(cluster, "raft"), "preset"));
    if (name && backend_find(name))
        swarm.backend = library_find(name) ? library_name(name) : backend_find(name)->name;
    else if (json_member(cluster, "never_lead") || json_member(cluster, "delayed") ||
             json_member(cluster, "arbiters"))
        swarm.backend = raft_core.name; /* no other has these roles */
    if (preset && preset_find(preset))
        swarm.core = preset_is_of(raft_kraft.name, preset_find(preset)->name) ? raft_kraft.name
                                                                              : raft_core.name;
    /* With a library, an option of the elector does not turn the swarm into a test of electors. */
    swarm.elector =
        (settings_have_backend(settings) ? json_member(elector, "rules") : elector) != NULL;
    json_close(&json);
    return swarm;
}

void schedule_write_ids(cJSON *plan)
{
    static const char *const lists[] = {"timeline", "chaos"};
    for (size_t i = 0; i < countof(lists); i++)
        for (int at = 0; at < cJSON_GetArraySize(json_member(plan, lists[i])); at++) {
            cJSON *item = cJSON_GetArrayItem(json_member(plan, lists[i]), at);
            char id[32];
            if (json_member(item, "id"))
                continue;
            snprintf(id, sizeof id, "%s[%d]", lists[i], at);
            cJSON *added = cJSON_AddStringToObject(item, "id", id);
            cJSON_InsertItemInArray(item, 0, cJSON_DetachItemViaPointer(item, added));
        }
}

static cJSON *timeline_of(const cJSON *schedule)
{
    return json_member(schedule, "timeline");
}

cJSON *swarm_heal(const cJSON *schedule)
{
    for (cJSON *item = timeline_of(schedule)->child; item; item = item->next) {
        const cJSON *what = json_member(item, "do");
        if (strcmp(what->valuestring, "heal") == 0)
            return item;
    }
    return NULL;
}

/* ---- what the draws are about ---- */

uint64_t swarm_timeout_ns(const struct scenario *cluster)
{
    return max_u64(scenario_election_max_ns(cluster), 1000);
}

static void draw_open(struct draw *draw, const struct scenario *cluster, uint64_t key)
{
    static const uint64_t spans[] = {SPAN_TIMEOUTS_MIN, 2, 4, 8};
    *draw = (struct draw){.dice = {key, 0}, .cluster = cluster, .storm_ns = NS_MAX};
    draw->timeout_ns = swarm_timeout_ns(cluster);
    draw->span_ns = draw->timeout_ns * spans[dice_between(&draw->dice, 0, countof(spans) - 1)];
    if (dice_once_in(&draw->dice, 3))
        draw->storm_ns = dice_between(&draw->dice, 0, draw->span_ns - draw->timeout_ns / 2);
}

/* ---- faults ---- */

/* Half of the kinds are left out; of the others the most frequent is drawn 2^5 times as often as
 * the rarest. Some kinds hide what others would show. What the cluster was drawn for stays in. */
struct weights {
    uint32_t of[FAULTS_MAX], sum;
};

static void weigh(const struct swarm *swarm, struct draw *draw, struct weights *weights)
{
    *weights = (struct weights){.sum = 0};
    size_t count = swarm_fault_count();
    must(count <= FAULTS_MAX);
    while (weights->sum == 0)
        for (size_t i = 0; i < count; i++) {
            const struct action *action = swarm_fault_at(i);
            if (!swarm_fault_exists(draw->cluster, swarm->hosts, action))
                continue;
            uint64_t power = dice_between(&draw->dice, 0, 2 * WEIGHTS - 1);
            if (!swarm->base && swarm_fault_matters(draw->cluster, action))
                power = power < WEIGHTS ? WEIGHTS - 1 : power - WEIGHTS;
            if (power < WEIGHTS &&
                swarm_fault_suits(draw->cluster, swarm->hosts, swarm->base, action))
                weights->of[i] = (uint32_t)1 << power;
            weights->sum += weights->of[i];
        }
}

static size_t pick(struct draw *draw, const struct weights *weights)
{
    uint64_t left = dice_between(&draw->dice, 0, weights->sum - 1);
    size_t index = 0;
    while (left >= weights->of[index])
        left -= weights->of[index++];
    return index;
}

/* An id keys the item's chance, and stays with it when others are left out. */
static void add_item(cJSON *timeline, cJSON *item)
{
    unsigned highest = 0, number;
    char id[16];
    for (const cJSON *other = timeline->child; other; other = other->next) {
        const cJSON *named = json_member(other, "id");
        if (named && sscanf(named->valuestring, "f%u", &number) == 1 && number > highest)
            highest = number;
    }
    snprintf(id, sizeof id, "f%u", highest + 1);
    cJSON_AddStringToObject(item, "id", id);
    cJSON_AddItemToArray(timeline, item);
}

static void add_faults(const struct swarm *swarm, struct draw *draw, cJSON *timeline,
                       uint64_t count)
{
    struct weights weights;
    weigh(swarm, draw, &weights);
    for (uint64_t i = 0; i < count; i++)
        add_item(timeline, swarm_fault_draw(draw, pick(draw, &weights)));
}

/* ---- the core ---- */

/* A quorum, drawn, and sometimes more. */
static void draw_core(struct draw *draw, struct raft_set *core)
{
    const struct scenario *cluster = draw->cluster;
    uint64_t more = dice_once_in(&draw->dice, 3) ? dice_between(&draw->dice, 1, 2) : 0;
    *core = (struct raft_set){{0}};
    while (more > 0 || !members_can_serve(cluster, &cluster->members, core)) {
        uint64_t id = dice_between(&draw->dice, 1, cluster->node_count);
        if (members_can_serve(cluster, &cluster->members, core))
            more--;
        if (raft_set_has(&cluster->members.voters, (uint32_t)id))
            raft_set_add(core, (uint32_t)id);
    }
}

static void add_heal(struct draw *draw, cJSON *timeline, bool all)
{
    struct raft_set core;
    cJSON *item = OBJECT(KEY("at", time_value(draw->span_ns)), KEY("do", "heal"));
    if (!all && !dice_once_in(&draw->dice, 6)) {
        draw_core(draw, &core);
        ADD_KEYS(item, KEY("node", tree_of_nodes(draw->cluster, &core)));
    }
    ADD_ITEM(timeline, ADD_KEYS(item, KEY("id", "heal")));
}

/* ---- a schedule ---- */

static bool has_both(const struct scenario *cluster)
{
    const uint32_t both = 1U << ABILITY_PRE_VOTE | 1U << ABILITY_CHECK_QUORUM;
    for (uint32_t id = 1; id <= cluster->node_count; id++) {
        const struct node_plan *node = &cluster->nodes[id];
        if (!node->options.pre_vote || !node->options.check_quorum || node->backend.lacks & both)
            return false;
    }
    return true;
}

/* Nobody must disturb a core with both extensions. Of a user's own plan that is asked in any case:
 * what its settings do not promise is worth knowing. */
static void add_expectations(const struct swarm *swarm, const struct scenario *cluster, cJSON *plan)
{
    bool outsiders = swarm->base != NULL || has_both(cluster);
    ADD_KEYS(plan, KEY("expect", OBJECT(KEY("safety", "holds"),
                                        KEY("liveness", outsiders ? "holds:outsiders" : "holds"))));
}

/* A log that grows through a long calm only costs time: who cannot be reached is sent all of it
 * again and again. */
static void end_clients(cJSON *plan, uint64_t until_ns)
{
    cJSON *clients = json_member(plan, "clients");
    for (cJSON *client = clients ? clients->child : NULL; client; client = client->next)
        if (!json_member(client, "consume"))
            cJSON_ReplaceItemInObjectCaseSensitive(client->child, "until", time_value(until_ns));
}

static void put_duration(cJSON *plan, const struct scenario *cluster, uint64_t span_ns)
{
    put_time(plan, "duration",
             span_ns + liveness_longest_ns(cluster) + 8 * swarm_timeout_ns(cluster));
}

bool swarm_check_base(const struct swarm *swarm, struct error *error)
{
    struct scenario cluster, shortest;
    struct error why;
    if (!scenario_build(&cluster, swarm->file, swarm->base, &why)) {
        scenario_close(&cluster);
        return refuse(error, "%.150s is invalid without its own faults: %.250s", swarm->file,
                      why.text);
    }
    cJSON *plan = cJSON_Duplicate(swarm->base, true);
    put_duration(plan, &cluster, SPAN_TIMEOUTS_MIN * swarm_timeout_ns(&cluster));
    bool fits =
        scenario_build(&shortest, swarm->file, plan, &why) ||
        refuse(error, "%.150s: explore replaces \"duration\", and may end a run after %s: %.250s",
               swarm->file, json_member(plan, "duration")->valuestring, why.text);
    scenario_close(&shortest);
    scenario_close(&cluster);
    cJSON_Delete(plan);
    return fits;
}

static void add_schedule(const struct swarm *swarm, cJSON *plan, const struct scenario *cluster,
                         uint64_t seed)
{
    struct draw draw;
    draw_open(&draw, cluster, chance_draw(seed, 2));
    ADD_KEYS(plan, KEY("seed", seed));
    put_duration(plan, cluster, draw.span_ns);
    cJSON *timeline = cJSON_AddArrayToObject(plan, "timeline");
    uint64_t most = UINT64_C(2) << dice_between(&draw.dice, 0, 3);
    add_faults(swarm, &draw, timeline, dice_between(&draw.dice, 1, most));
    /* A drawn partition may have all its replicas outside a quorum. */
    add_heal(&draw, timeline, !swarm->base && cluster->layout.partition_count > 0);
    if (!swarm->base)
        end_clients(plan, draw.span_ns + 2 * draw.timeout_ns);
    add_expectations(swarm, cluster, plan);
}

static void add_accepted(const struct settings *settings, cJSON *plan)
{
    struct json json;
    settings_tree(&json, settings);
    if (json_member(json.root, "accept"))
        put_value(plan, "accept", cJSON_Duplicate(json_member(json.root, "accept"), true));
    json_close(&json);
}

cJSON *swarm_draw(const struct swarm *swarm, uint64_t seed)
{
    struct draft draft = {.dice = {chance_draw(seed, 1), 0}, .file = swarm->file};
    if (swarm->base) {
        draft.plan = cJSON_Duplicate(swarm->base, true);
        swarm_read(swarm->file, draft.plan, &draft.cluster);
    } else {
        swarm_cluster_begin(&draft, swarm->backend);
        swarm_cluster_finish(&draft);
    }
    if (swarm->hosts && dice_once_in(&draft.dice, 2))
        swarm_hosts_draw(&draft, swarm->base != NULL);
    add_schedule(swarm, draft.plan, &draft.cluster, seed);
    if (!swarm->base && swarm->settings)
        add_accepted(swarm->settings, draft.plan);
    scenario_close(&draft.cluster);
    return draft.plan;
}

/* ---- changes ---- */

static cJSON *any_fault(struct draw *draw, cJSON *timeline)
{
    uint64_t count = (uint64_t)cJSON_GetArraySize(timeline);
    cJSON *item = cJSON_GetArrayItem(timeline, (int)dice_between(&draw->dice, 0, count - 1));
    const cJSON *what = json_member(item, "do");
    return strcmp(what->valuestring, "heal") == 0 ? NULL : item;
}

static void change_time(struct draw *draw, cJSON *item)
{
    static const char *const keys[] = {"at", "when", "after"};
    for (size_t i = 0; i < countof(keys); i++)
        cJSON_DeleteItemFromObjectCaseSensitive(item, keys[i]);
    draw_begin(draw, item);
}

static void change_length(struct draw *draw, cJSON *item)
{
    const cJSON *what = json_member(item, "do");
    cJSON_DeleteItemFromObjectCaseSensitive(item, "for");
    draw_length(draw, item, what->valuestring);
}

static void change_once(const struct swarm *swarm, struct draw *draw, cJSON *schedule)
{
    cJSON *timeline = timeline_of(schedule), *item = any_fault(draw, timeline);
    uint64_t what = dice_between(&draw->dice, 0, 5);
    if (what <= 1 || !item)
        add_faults(swarm, draw, timeline, 1);
    else if (what == 2)
        cJSON_Delete(cJSON_DetachItemViaPointer(timeline, item));
    else if (what == 3)
        change_time(draw, item);
    else if (what == 4)
        change_length(draw, item);
    else
        put_value(schedule, "seed", tree_of_count(dice_between(&draw->dice, 0, WHOLE_MAX)));
}

/* Times are drawn before the schedule's own heal. */
cJSON *swarm_change(const struct swarm *swarm, const cJSON *schedule,
                    const struct scenario *cluster, uint64_t seed)
{
    struct draw draw;
    cJSON *copy = cJSON_Duplicate(schedule, true);
    const cJSON *heal = swarm_heal(schedule);
    draw_open(&draw, cluster, chance_draw(seed, 3));
    uint64_t changes = dice_between(&draw.dice, 1, CHANGES_MAX);
    if (heal)
        duration_parse(json_member(heal, "at")->valuestring, &draw.span_ns);
    draw.storm_ns = NS_MAX;
    for (uint64_t i = 0; i < changes; i++)
        change_once(swarm, &draw, copy);
    return copy;
}
