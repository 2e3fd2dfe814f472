#include "sim/study/needless/quiet.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/json.h"
#include "sim/base/object.h"
#include "sim/base/quantity.h"
#include "sim/scenario/key_roles.h"
#include "sim/study/batch/batch.h"
#include "sim/study/needless/fault_effect.h"

static void set_json_key(cJSON *object, const char *name, cJSON *value)
{
    cJSON_DeleteItemFromObjectCaseSensitive(object, name);
    cJSON_AddItemToObject(object, name, value);
}

/* Removes the "from" and "until" times of a recurring fault or a client. In a link fault, "from"
 * names a node instead of a time. Such a "from" is kept, even if the node's name looks like a
 * duration, such as "1d". */
static void remove_start_and_end_times(const struct scenario *scenario, cJSON *object)
{
    static const char *const names[] = {"from", "until"};
    uint64_t ns;
    for (size_t i = 0; i < countof(names); i++) {
        const cJSON *value = json_member(object, names[i]);
        if (cJSON_IsString(value) && duration_parse(value->valuestring, &ns) &&
            !scenario_node(scenario, value->valuestring))
            cJSON_DeleteItemFromObjectCaseSensitive(object, names[i]);
    }
    for (cJSON *child = object->child; child; child = child->next)
        if (cJSON_IsObject(child))
            remove_start_and_end_times(scenario, child);
}

/* ---- faults ---- */

bool is_permanent_degradation(const struct scenario *scenario, const struct item *fault)
{
    uint64_t slows = EFFECT(SLOWS_STEPS) | EFFECT(SLOWS_WRITES) | EFFECT(DELAYS) |
                     EFFECT(LOSES_PACKETS) | EFFECT(REORDERS) | EFFECT(FLAPS_LINKS);
    return fault_has_effect(fault, slows) && fault_never_ends(scenario, fault);
}

static bool is_recurring_slowdown(const struct item *fault)
{
    return fault->chaos && fault->action->traits & ACTION_BACKGROUND &&
           !fault_has_effect(fault, EFFECT(CUTS_LINKS));
}

/* A link cut that nearly always lasts longer than this is a real outage. An election during such a
 * cut does not count as needless. */
#define SHORT_CUT_NS (10 * NS_PER_S)

bool is_everyday_fault(const struct scenario *scenario, const struct item *fault)
{
    if (fault->skip)
        return false;
    if (!fault->chaos)
        return is_permanent_degradation(scenario, fault);
    if (fault_has_effect(fault, EFFECT(CUTS_LINKS) | EFFECT(DROPS_MESSAGES)))
        return distribution_share_above(&fault->length, SHORT_CUT_NS) < UINT64_MAX / 100 * 99;
    return is_recurring_slowdown(fault) || fault_has_effect(fault, EFFECT(FLAPS_LINKS));
}

const struct item *fault_omitted_from_estimate(const struct scenario *scenario)
{
    uint64_t deposes = EFFECTS_ON_SOME_LINKS | EFFECT(FORCES_CAMPAIGN) | EFFECT(SETS_TIMEOUT) |
                       EFFECT(SILENCES_BROKER);
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct item *fault = &scenario->items[i];
        if (fault->chaos && fault_has_effect(fault, deposes) && !is_everyday_fault(scenario, fault))
            return fault;
        if (fault_has_effect(fault, EFFECTS_ON_SOME_LINKS) && fault_never_ends(scenario, fault) &&
            (!fault_has_effect(fault, EFFECT(CUTS_LINKS)) || ends_partly_connected(scenario)))
            return fault;
    }
    return NULL;
}

uint32_t fault_max_overlaps(const struct item *fault)
{
    /* The number of active instances follows a Poisson distribution. A minimum gap between
     * instances also caps the number. */
    enum { MOST = 1000 };
    if (!fault->chaos)
        return 1;
    double length_ns = (double)distribution_high(&fault->length);
    double gap_ns = (double)distribution_median(&fault->every) + 1;
    double most = 1 + length_ns / ((double)distribution_min(&fault->every) + 1);
    double times = 1000.0 * DAYS_A_MONTH * (double)DAY_NS / gap_ns * length_ns / gap_ns;
    uint32_t count = 1;
    for (; times >= 1 && count + 1 <= most && count < MOST; count++)
        times *= length_ns / gap_ns / (count + 1);
    return count;
}

/* Returns "cut" for any fault that cuts links, and otherwise the name of the fault's action. */
static const char *fault_kind_name(const struct item *fault)
{
    return fault_has_effect(fault, EFFECT(CUTS_LINKS)) ? "cut" : fault->action->name;
}

static bool have_same_kind_and_timing(const struct item *a, const struct item *b)
{
    return strcmp(fault_kind_name(a), fault_kind_name(b)) == 0 &&
           distribution_median(&a->every) == distribution_median(&b->every) &&
           distribution_median(&a->length) == distribution_median(&b->length);
}

/* Gives the fault an id that depends on neither its position nor any name. The id seeds the
 * fault's random draws, so reordering or renaming then leaves the estimate unchanged. */
static void assign_stable_id(const struct scenario *scenario, const struct item *fault, cJSON *tree)
{
    uint32_t before = 0;
    for (const struct item *other = scenario->items; other < fault; other++)
        before += have_same_kind_and_timing(fault, other);
    const char *id =
        str("%s %" PRIu64 " %" PRIu64 " %u", fault_kind_name(fault),
            distribution_median(&fault->every), distribution_median(&fault->length), before);
    set_json_key(tree, "id", TREE(id));
}

/* Removes all faults except recurring slowdowns from the scenario's JSON. If `keeps_everyday` is
 * true, also keeps the other faults of normal operation, such as permanent slowdowns and brief
 * recurring link cuts. A permanent fault is moved to start when the first leader is elected,
 * because it may target the leader. */
static void remove_all_but_everyday_faults(const struct scenario *scenario, bool keeps_everyday,
                                           cJSON *root)
{
    cJSON *timeline = json_member(root, "timeline"), *chaos = json_member(root, "chaos");
    int first_chaos = cJSON_GetArraySize(timeline);
    for (int i = (int)scenario->item_count; i-- > 0;) {
        const struct item *fault = &scenario->items[i];
        cJSON *list = fault->chaos ? chaos : timeline;
        int at = fault->chaos ? i - first_chaos : i;
        cJSON *tree = cJSON_GetArrayItem(list, at);
        if (fault->skip || (keeps_everyday ? !is_everyday_fault(scenario, fault)
                                           : !is_recurring_slowdown(fault))) {
            cJSON_DeleteItemFromArray(list, at);
            continue;
        }
        assign_stable_id(scenario, fault, tree);
        remove_start_and_end_times(scenario, tree);
        if (fault->chaos)
            continue;
        cJSON_DeleteItemFromObjectCaseSensitive(tree, "at");
        cJSON_DeleteItemFromObjectCaseSensitive(tree, "for");
        cJSON_DeleteItemFromObjectCaseSensitive(tree, "after");
        set_json_key(tree, "when", cJSON_Parse("{\"record\": \"serving\"}"));
        set_json_key(tree, "optional", cJSON_CreateTrue());
    }
}

/* ---- clients and topics ---- */

/* Returns true if the disk counts as slow. It does if a recurring or permanent fault slows
 * writes, if more than one sync in a million takes over 20 ms, or if a sync can take over 100
 * ms. */
static bool disk_is_slow(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct item *fault = &scenario->items[i];
        if (!fault->skip && action_does(fault->action, EFFECTS_DELAYING_WRITES) &&
            (fault->chaos || is_permanent_degradation(scenario, fault)))
            return true;
    }
    const struct distribution *fsync = &scenario->fsync;
    return distribution_share_above(fsync, 20 * NS_PER_MS) > UINT64_MAX / 1000000 ||
           distribution_share_above(fsync, 100 * NS_PER_MS) > UINT64_MAX / 1000000000000 ||
           distribution_high(fsync) > 100 * NS_PER_MS;
}

/* Makes the clients run all the time, and removes Kafka clients unless `topics` is set. Adds a
 * writing client if the disk is slow and no client writes often. */
static void adapt_clients_for_long_run(const struct scenario *scenario, bool topics, cJSON *root)
{
    cJSON *clients = json_member(root, "clients");
    bool proposes = false;
    for (int i = cJSON_GetArraySize(clients); i-- > 0;) {
        cJSON *client = cJSON_GetArrayItem(clients, i);
        proposes |= json_member(client, "propose") &&
                    distribution_median(&scenario->clients[i].every) <= QUIET_WRITE_GAP_NS;
        if (!topics && (json_member(client, "produce") || json_member(client, "consume")))
            cJSON_DeleteItemFromArray(clients, i);
        else
            remove_start_and_end_times(scenario, client);
    }
    if (proposes || topics || scenario_is_kraft(scenario) || !disk_is_slow(scenario))
        return;
    cJSON_AddItemToArray(clients ? clients : cJSON_AddArrayToObject(root, "clients"),
                         cJSON_Parse("{\"propose\": {\"every\": \"100ms\", \"ask\": \"leader\"}}"));
}

/* Returns true if the traffic of Kafka partitions can delay Raft. That needs a voter that is also a
 * broker, and either limited bandwidth or a processing time above zero. */
static bool partition_load_can_slow_voters(const struct scenario *scenario)
{
    bool shared = false;
    for (uint32_t id = 0; (id = raft_set_next(&scenario->brokers, id));)
        shared |= raft_set_has(&scenario->members.voters, id);
    return shared && (scenario->any_bandwidth || distribution_high(&scenario->step_time));
}

/* Saves simulation time by not starting KRaft's observers, the non-voters that only fetch the log.
 * They are kept if their fetches cost the leader anything, or if a fault may hit an observer
 * instead of a voter. */
static void disable_irrelevant_observers(struct scenario *crash_free)
{
    if (!scenario_is_kraft(crash_free) || crash_free->elector || crash_free->any_bandwidth ||
        crash_free->client_count || distribution_high(&crash_free->step_time))
        return;
    for (uint32_t i = 0; i < crash_free->item_count; i++)
        if (is_everyday_fault(crash_free, &crash_free->items[i]))
            return;
    for (uint32_t id = 1; id <= crash_free->node_count; id++)
        if (!raft_set_has(&crash_free->members.voters, id))
            crash_free->nodes[id].start = NODE_NEVER;
}

/* ---- the scenario ---- */

uint64_t last_node_start_ns(const struct scenario *scenario)
{
    uint64_t latest_ns = 0;
    for (uint32_t id = 1; id <= scenario->node_count; id++)
        latest_ns = max_u64(latest_ns, scenario->nodes[id].start_ns);
    return latest_ns;
}

/* Edits the scenario's JSON into a run of the planned duration without crashes, checks or
 * objectives, and reads it into `crash_free`. Keeps the Kafka topics if `topics` is set. Returns
 * false if the result is invalid. */
static bool build_crash_free_scenario(const struct scenario *scenario,
                                      const struct quiet_plan *plan, bool topics,
                                      struct scenario *crash_free)
{
    struct json json = scenario_json(scenario);
    struct error error;
    remove_keys_with_role(json.root, KEY_STOP | KEYS_JUDGING);
    if (!topics) {
        cJSON_DeleteItemFromObjectCaseSensitive(json.root, "topics");
        cJSON_DeleteItemFromObjectCaseSensitive(json.root, "elector");
    }
    remove_all_but_everyday_faults(scenario, plan->standing, json.root);
    adapt_clients_for_long_run(scenario, topics, json.root);
    set_json_key(
        json.root, "duration",
        cJSON_CreateString(duration_write(last_node_start_ns(scenario) + plan->duration_ns).text));
    bool ok = variant_read(crash_free, scenario->file, json_str(json.root), &plan->changes, &error);
    json_close(&json);
    return ok;
}

bool crash_free_scenario_read(const struct scenario *scenario, const struct quiet_plan *plan,
                              struct scenario *crash_free)
{
    bool topics = scenario->elector && (plan->topics || partition_load_can_slow_voters(scenario));
    bool ok = build_crash_free_scenario(scenario, plan, topics, crash_free);
    if (!ok && scenario->elector && !topics) { /* a fault or a node option needs the topics */
        scenario_close(crash_free);
        ok = build_crash_free_scenario(scenario, plan, true, crash_free);
    }
    if (ok)
        disable_irrelevant_observers(crash_free);
    return ok;
}
