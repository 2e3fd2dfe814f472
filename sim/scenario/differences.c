#include "sim/scenario/differences.h"

#include <string.h>

#include "sim/base/str.h"
#include "sim/config/syntax/outline.h"
#include "sim/scenario/append_limit.h"
#include "sim/scenario/read.h"
#include "sim/scenario/system_rows.h"
#include "sim/scenario/versions.h"

/* ---- differences in the JSON text ---- */

/* Holds the state for comparing the JSON of two scenarios: the first (old) and the second (new). */
struct walk {
    /* The second scenario's JSON. Each differing key is briefly reverted in it, so that a copy
     * without that change can be saved. */
    const cJSON *root;
    const struct field *fields; /* fields of the current section, or NULL for the Raft options */
    const char *path;
    struct differences found;
};

static const struct field *find_field(const struct walk *walk, const char *key)
{
    return walk->fields ? field_find(walk->fields, key) : option_find(key);
}

static bool has_same_json_text(const cJSON *first, const cJSON *second)
{
    if (!first || !second)
        return first == second;
    char *one = json_text(first);
    char *other = json_text(second);
    bool same = strcmp(one, other) == 0;
    deallocate(one);
    deallocate(other);
    return same;
}

/* Adds `key` to the list of differences. Also stores a copy of the second scenario's JSON in which
 * only this key is reverted to `old`. */
static void add_difference(struct walk *walk, const cJSON *old, cJSON *object, const char *key)
{
    struct differences *found = &walk->found;
    cJSON *own = cJSON_DetachItemFromObjectCaseSensitive(object, key);
    if (old)
        cJSON_AddItemToObject(object, key, cJSON_Duplicate(old, true));
    found->items = make_room(found->items, &found->room, found->count + 1, sizeof *found->items);
    found->items[found->count++] = (struct key_difference){
        copy_text(walk->path), find_field(walk, key), .value = own ? json_text(own) : NULL,
        .undone = json_text(walk->root)};
    cJSON_DeleteItemFromObjectCaseSensitive(object, key);
    if (own)
        cJSON_AddItemToObject(object, key, own);
}

static void diff_key(struct walk *walk, const cJSON *first, cJSON *second, const char *key);

/* Compares every key of either object. Iterates over a copy of the keys, because diff_key reorders
 * the keys of `second`. */
// NOLINTNEXTLINE(misc-no-recursion): the parser limits JSON nesting to SCAN_DEPTH_MAX
static void diff_object(struct walk *walk, const cJSON *first, cJSON *second)
{
    cJSON *keys = cJSON_Duplicate(second, true);
    for (const cJSON *one = first ? first->child : NULL; one; one = one->next)
        if (!json_member(keys, one->string))
            cJSON_AddNullToObject(keys, one->string);
    for (const cJSON *one = keys->child; one; one = one->next)
        diff_key(walk, first, second, one->string);
    cJSON_Delete(keys);
}

static bool is_list_of_objects(const cJSON *value)
{
    return cJSON_IsArray(value) && cJSON_IsObject(value->child);
}

/* Records how `key` differs between two objects, descending into sections and lists of objects. */
// NOLINTNEXTLINE(misc-no-recursion): the parser limits JSON nesting to SCAN_DEPTH_MAX
static void diff_key(struct walk *walk, const cJSON *first, cJSON *second, const char *key)
{
    const cJSON *old = first ? json_member(first, key) : NULL;
    cJSON *own = json_member(second, key);
    if (has_same_json_text(old, own))
        return;
    const char *outer = walk->path, *path = str("%s%s", IF(outer, "%s.", outer), key);
    walk->path = path;
    if (!find_field(walk, key) && (!old || cJSON_IsObject(old)) && (!own || cJSON_IsObject(own))) {
        diff_object(walk, old, own ? own : cJSON_AddObjectToObject(second, key));
        if (!own)
            cJSON_DeleteItemFromObjectCaseSensitive(second, key);
    } else if (is_list_of_objects(old) && is_list_of_objects(own)) {
        for (int i = 0; i < cJSON_GetArraySize(old) && i < cJSON_GetArraySize(own); i++) {
            walk->path = str("%s[%d]", path, i);
            diff_object(walk, cJSON_GetArrayItem(old, i), cJSON_GetArrayItem(own, i));
        }
    } else {
        add_difference(walk, old, second, key);
    }
    walk->path = outer;
}

bool are_releases_of_one_system(const struct scenario *first, const struct scenario *second)
{
    return (first->release.is_given || second->release.is_given) && first->preset &&
           second->preset &&
           presets_are_of_one_system(preset_find(first->preset), preset_find(second->preset));
}

/* The release is no setting that a run must exercise. */
static void remove_release(struct differences *found)
{
    size_t kept = 0;
    for (size_t i = 0; i < found->count; i++)
        if (is_one_of("cluster.raft.preset cluster.raft." VERSION_KEY, found->items[i].path))
            difference_close(&found->items[i]);
        else
            found->items[kept++] = found->items[i];
    found->count = kept;
}

struct differences differences_find(const struct scenario *first, const struct scenario *second)
{
    static const struct {
        const char *key;
        const struct field *fields;
    } sections[] = {{"cluster", NULL}, {"elector", elector_fields}, {"topics", topic_fields}};
    struct error ignored;
    struct json old;
    struct json own;
    bool parsed = json_open(&old, "", first->text, strlen(first->text), &ignored);
    parsed = json_open(&own, "", second->text, strlen(second->text), &ignored) && parsed;
    must(parsed);
    struct walk walk = {.root = own.root};
    for (size_t i = 0; i < countof(sections); i++) {
        walk.fields = sections[i].fields;
        diff_key(&walk, old.root, own.root, sections[i].key);
    }
    json_close(&old);
    json_close(&own);
    if (are_releases_of_one_system(first, second))
        remove_release(&walk.found);
    return walk.found;
}

void difference_close(struct key_difference *difference)
{
    deallocate(difference->path);
    deallocate(difference->value);
    deallocate(difference->undone);
}

void differences_close(struct differences *differences)
{
    for (size_t i = 0; i < differences->count; i++)
        difference_close(&differences->items[i]);
    deallocate(differences->items);
    *differences = (struct differences){0};
}

/* ---- differences in the parsed settings ---- */

const char *system_setting_for_difference(const struct scenario *before,
                                          const struct scenario *after)
{
    const struct node_options from = {.raft = before->nodes[1].options,
                                      .host = before->nodes[1].host};
    const struct node_options to = {.raft = after->nodes[1].options, .host = after->nodes[1].host};
    if (system_allows_any_option(after->preset))
        return NULL;
    const struct node_options preset = system_preset_options(after->preset);
    uint32_t option_bit = 1;
    while (option_bit < OTHER &&
           node_option_value(&from, option_bit) == node_option_value(&to, option_bit))
        option_bit <<= 1;
    const struct setting *setting = recommended_setting_for(after->preset, option_bit);
    return setting && setting_can_express(setting, &preset, &to) ? setting->name : NULL;
}

/* Structs are compared member by member, because padding has no defined value.
 * tests/unit/test_differences.c changes each option, and fails if one is missing here. */
#define SAME(member) (a->member == b->member)

static bool have_same_timers(const struct raft_options *a, const struct raft_options *b)
{
    return SAME(tick_ns) && SAME(election_min) && SAME(election_max) && SAME(election_base) &&
           SAME(heartbeat) && SAME(candidate_min) && SAME(candidate_max) && SAME(backoff) &&
           SAME(election_timer) && SAME(grain) && SAME(quorum_timeout) && SAME(read_lease_ns) &&
           SAME(vote_timeout_ns.min) && SAME(vote_timeout_ns.max) &&
           SAME(newer_log_timeout_ns.min) && SAME(newer_log_timeout_ns.max);
}

static bool have_same_protocol_options(const struct raft_options *a, const struct raft_options *b)
{
    return SAME(flavor) && SAME(protocol) && SAME(pre_vote) && SAME(check_quorum) &&
           SAME(async_storage) && SAME(self_vote_durable) && SAME(leader_writes_first) &&
           SAME(candidates_refuse) && SAME(pre_vote_ignores_log) && SAME(step_down_on_removal) &&
           SAME(unchecked_changes) && SAME(read) && SAME(sticky) && SAME(refuse_until_timeout) &&
           SAME(votes_for_own_leader) && SAME(separate_heartbeats) && SAME(priority) &&
           SAME(stale_log_waits) && SAME(term_restarts_timer) && SAME(inflight_max) &&
           SAME(inflight_entries_max) && SAME(entries_max) && SAME(fallback) &&
           raft_steps_down(a) == raft_steps_down(b);
}

static bool have_same_host_options(const struct host_options *a, const struct host_options *b)
{
    return SAME(faults) && SAME(sync_blocks) && SAME(monotonic) && SAME(skip_first_ticks) &&
           SAME(hands_over) && SAME(hands_to_oldest) && SAME(closes_clients) && SAME(boltdb) &&
           SAME(restart_factor) && SAME(takeover_ns) && SAME(parting_ns) && SAME(leaves) &&
           SAME(stays_out) && SAME(min_voters) && SAME(dead_after_ns) && SAME(exits) &&
           SAME(exit_ns) && SAME(refuses) && SAME(proxies) && SAME(awaits_proxied) &&
           SAME(lock_retry_ns) && SAME(request_ns) && SAME(retry_min_ns) && SAME(retry_max_ns) &&
           SAME(restore_blocks) && SAME(apply_syncs) && SAME(applies_between_writes) &&
           SAME(blocking_sends) && SAME(batch_interval_ns) && SAME(target_voters) &&
           memcmp(&a->snapshot, &b->snapshot, sizeof a->snapshot) == 0;
}

static bool have_same_node_options(const struct node_plan *a, const struct node_plan *b)
{
    return have_same_timers(&a->options, &b->options) &&
           have_same_protocol_options(&a->options, &b->options) &&
           have_same_host_options(&a->host, &b->host) && SAME(burst) && SAME(tick_phase_given) &&
           SAME(tick_phase_ns);
}

static bool have_same_append_limit(const struct scenario *first, const struct scenario *second,
                                   uint32_t id)
{
    const struct node_plan *one = &first->nodes[id], *other = &second->nodes[id];
    const struct raft_append_limit a = append_limit_of_node(first, &one->options, &one->host);
    const struct raft_append_limit b = append_limit_of_node(second, &other->options, &other->host);
    /* Adding a size changes the load, not a setting. */
    bool both_have_sizes = first->command_bytes_max && second->command_bytes_max;
    return !both_have_sizes || (a.bytes == b.bytes && a.entries == b.entries);
}

static bool have_same_elector_options(const struct elector_options *a,
                                      const struct elector_options *b)
{
    return SAME(check_ns) && SAME(timeout_ns) && SAME(heartbeat_ns) && SAME(lag_ns) &&
           SAME(rebalance_ns) && broker_registration_ns(a) == broker_registration_ns(b) &&
           SAME(retry_ns) && SAME(elr) && SAME(at_start) && SAME(kafka_rules);
}

static bool have_same_topic_options(const struct metadata_topic *a, const struct metadata_topic *b)
{
    return SAME(count) && SAME(replication_factor) && SAME(min_insync) && SAME(unclean) &&
           SAME(flushes);
}

bool scenarios_have_same_settings(const struct scenario *first, const struct scenario *second)
{
    bool same = first->node_count == second->node_count && first->elector == second->elector &&
                first->layout.topic_count == second->layout.topic_count &&
                have_same_elector_options(&first->elector_options, &second->elector_options);
    for (uint32_t id = 1; same && id <= first->node_count; id++)
        same = have_same_node_options(&first->nodes[id], &second->nodes[id]) &&
               have_same_append_limit(first, second, id) &&
               node_may_lead(first, id) == node_may_lead(second, id) &&
               node_is_arbiter(first, id) == node_is_arbiter(second, id) &&
               node_is_delayed(first, id) == node_is_delayed(second, id);
    for (uint32_t i = 0; same && i < first->layout.topic_count; i++)
        same = have_same_topic_options(&first->topics[i], &second->topics[i]);
    return same;
}

uint32_t matching_topic(const struct scenario *one, uint32_t topic, const struct scenario *other)
{
    uint32_t found = scenario_topic(other, one->topic_names[topic]);
    if (found < other->layout.topic_count)
        return found;
    bool is_renamed = topic < other->layout.topic_count &&
                      scenario_topic(one, other->topic_names[topic]) == one->layout.topic_count;
    return is_renamed ? topic : NO_PARTNER;
}
