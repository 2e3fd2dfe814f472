#include "sim/scenario/edits.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/paths.h"
#include "sim/base/quantity.h"
#include "sim/base/str.h"
#include "sim/scenario/differences.h"
#include "sim/scenario/key_roles.h"
#include "sim/scenario/settings.h"
#include "sim/scenario/system_rows.h"
#include "sim/scenario/versions.h"

#define RAFT_PATH "cluster.raft."
#define REBALANCE_SWITCH "auto.leader.rebalance.enable"
enum { VALUE_COLUMNS = 100 };

/* ---- effective values, including defaults ---- */

struct effective_key {
    const char *path;
    struct short_text value; /* empty if unknown */
    const char *kafka_name;
};

/* Returns the options of the first node without per-node overrides, or else of the last node. */
static struct node_options shared_node_options(const struct scenario *scenario)
{
    uint32_t id = 1;
    while (id < scenario->node_count && scenario->nodes[id].overridden)
        id++;
    return (struct node_options){scenario->nodes[id].options, .host = scenario->nodes[id].host};
}

static struct short_text bool_text(bool on)
{
    return on ? (struct short_text){"true"} : (struct short_text){"false"};
}

/* Stores `value` and `kafka_name` in `key` if its path is `prefix` followed by `name`. */
static void fill_if_path_matches(struct effective_key *key, const char *prefix, const char *name,
                                 struct short_text value, const char *kafka_name)
{
    if (!starts_with(key->path, prefix) || strcmp(key->path + strlen(prefix), name) != 0)
        return;
    key->value = value;
    key->kafka_name = kafka_name;
}

/* If key->path is a Kafka option, stores its effective value and Kafka's name for it in `key`. */
static void fill_kafka_value(const struct scenario *scenario, struct effective_key *key)
{
    static const struct short_text acks[] = {{"0"}, {"1"}, {"all"}};
    const struct elector_options *elector = &scenario->elector_options;
    const char *prefix = "elector.";
    struct short_text rules;
    snprintf(rules.text, sizeof rules.text, "%s", scenario->elector->name);
    fill_if_path_matches(key, prefix, "rules", rules, NULL);
    fill_if_path_matches(key, prefix, "timeout", duration_write(elector->timeout_ns),
                         "broker.session.timeout.ms");
    fill_if_path_matches(key, prefix, "heartbeat", duration_write(elector->heartbeat_ns),
                         "broker.heartbeat.interval.ms");
    fill_if_path_matches(key, prefix, "replica_lag", duration_write(elector->lag_ns),
                         "replica.lag.time.max.ms");
    fill_if_path_matches(key, prefix, "rebalance", duration_write(elector->rebalance_ns),
                         elector->rebalance_ns ? "leader.imbalance.check.interval.seconds"
                                               : REBALANCE_SWITCH);
    fill_if_path_matches(key, prefix, "registration",
                         duration_write(broker_registration_ns(elector)),
                         "initial.broker.registration.timeout.ms");
    fill_if_path_matches(key, prefix, "elr", bool_text(elector->elr),
                         "eligible.leader.replicas.version");
    for (uint32_t i = 0; i < scenario->layout.topic_count; i++) {
        const struct metadata_topic *topic = &scenario->topics[i];
        prefix = str("topics[%u].", i);
        fill_if_path_matches(
            key, prefix, "replication_factor", short_count(topic->replication_factor),
            topic == scenario->offsets ? "offsets.topic.replication.factor" : "replication.factor");
        fill_if_path_matches(key, prefix, "min_insync_replicas", short_count(topic->min_insync),
                             "min.insync.replicas");
        fill_if_path_matches(key, prefix, "unclean_leader_election", bool_text(topic->unclean),
                             "unclean.leader.election.enable");
        fill_if_path_matches(key, prefix, "flush_each_record", bool_text(topic->flushes), NULL);
    }
    for (uint32_t i = 0; i < scenario->client_count; i++) {
        const struct client_plan *client = &scenario->clients[i];
        prefix = str("clients[%u].%s.", i, client->group ? "consume" : "produce");
        if (client_uses_topic(client))
            fill_if_path_matches(key, prefix, "timeout", duration_write(client->timeout_ns),
                                 "request.timeout.ms");
        if (client->kind != CLIENT_PRODUCES)
            continue;
        fill_if_path_matches(key, prefix, "acks", acks[client->acks], "acks");
        fill_if_path_matches(key, prefix, "give_up", duration_write(client->give_up_ns),
                             "delivery.timeout.ms");
        fill_if_path_matches(key, prefix, "retries", short_count(client->retries), "retries");
    }
}

/* Returns the value in effect for the scenario key at `path`, even if the scenario omits the key.
 * Covers only timers, pre_vote, check_quorum and Kafka's options; otherwise the value is empty. */
static struct effective_key find_effective_value(const struct scenario *scenario, const char *path)
{
    const struct node_options options = shared_node_options(scenario);
    struct option_text timers[TIMER_OPTIONS_MAX];
    struct effective_key key = {.path = path};
    for (uint32_t i = timer_options(&options.raft, timers); i-- > 0;)
        fill_if_path_matches(&key, RAFT_PATH, timers[i].key, timers[i].value, NULL);
    fill_if_path_matches(&key, RAFT_PATH, "pre_vote", bool_text(options.raft.pre_vote), NULL);
    fill_if_path_matches(&key, RAFT_PATH, "check_quorum", bool_text(options.raft.check_quorum),
                         NULL);
    if (scenario->elector)
        fill_kafka_value(scenario, &key);
    return key;
}

const char *kafka_timer_text(const struct scenario *scenario, const char *change)
{
    const struct effective_key key =
        find_effective_value(scenario, str("%.*s", (int)strcspn(change, "="), change));
    uint64_t ns;
    if (!key.kafka_name || !ends_with(key.kafka_name, ".ms") ||
        !duration_parse(key.value.text, &ns))
        return "";
    return str("%s = %.0f", key.kafka_name, (double)ns / NS_PER_MS);
}

/* ---- keys ---- */

/* Lists the keys that changed between two versions of a scenario. In each pair, index 0 is the old
 * version and index 1 the new one. */
struct key_edits {
    struct paths *names; /* collects the name of each described change; may be NULL */
    const struct scenario *versions[2];
    struct key_edit {
        const char *path, *values[2];
    } * items;
    size_t count;
};

/* Returns the JSON value as text without quotes, or `otherwise` if `value` is NULL. */
static const char *unquoted_json_or_default(const cJSON *value, const char *otherwise)
{
    struct text text = {0};
    for (const char *at = value ? json_str(value) : otherwise; *at; at++)
        if (*at != '"')
            text_bytes(&text, at, 1);
    return str_take(&text);
}

/* Returns true if the two texts are equal, or are equal durations such as "1s" and "1000ms". */
static bool is_same_value(const char *old, const char *now)
{
    uint64_t ns[2];
    if (duration_parse(old, &ns[0]) && duration_parse(now, &ns[1]))
        return ns[0] == ns[1];
    return strcmp(old, now) == 0;
}

/* Returns the value in effect in one version. A path within a topic has the topic's position in the
 * new version, which may differ from its old one. */
static struct effective_key find_value_in_version(const struct key_edits *edits, int version,
                                                  const char *path)
{
    const struct scenario *before = edits->versions[0], *after = edits->versions[1];
    if (version == 0 && starts_with(path, "topics[")) {
        char *rest;
        unsigned long topic = strtoul(path + strlen("topics["), &rest, 10);
        if (topic < after->layout.topic_count)
            path = str("topics[%u%s", matching_topic(after, (uint32_t)topic, before), rest);
    }
    return find_effective_value(edits->versions[version], path);
}

/* Adds an edit for `path` if the two values differ. A NULL value stands for the value in effect in
 * its scenario, or for "not set" if that is unknown. */
static void add_edit_if_different(struct key_edits *edits, const char *path, const cJSON *old,
                                  const cJSON *now)
{
    struct key_edit edit = {.path = path};
    for (int version = 0; version < 2; version++) {
        struct short_text unwritten = find_value_in_version(edits, version, path).value;
        edit.values[version] = unquoted_json_or_default(
            version ? now : old, *unwritten.text ? unwritten.text : "not set");
    }
    if (is_same_value(edit.values[0], edit.values[1]))
        return;
    edits->items = str_scope_grow(edits->items, edits->count, sizeof edit);
    edits->items[edits->count++] = edit;
}

static bool is_object_list(const cJSON *value)
{
    return cJSON_IsArray(value) && cJSON_IsObject(value->child);
}

/* Returns true if the value is an object to compare key by key. An absent value counts as an empty
 * object. A distribution such as {"uniform": ["1ms", "2ms"]} is compared as a whole instead. It is
 * recognised as a nested object whose only member is a list. */
static bool should_compare_by_key(const cJSON *value, const char *path)
{
    bool is_section = !strchr(path, '.') || strcmp(path, "cluster.raft") == 0;
    return !value || (cJSON_IsObject(value) &&
                      (is_section || !cJSON_IsArray(value->child) || value->child->next));
}

/* Returns true if the values have the same text without quotes, or are equal durations. */
static bool is_same_json(const cJSON *old, const cJSON *now)
{
    return is_same_value(unquoted_json_or_default(old, ""), unquoted_json_or_default(now, ""));
}

static void compare_values(struct key_edits *edits, const char *path, const cJSON *old,
                           const cJSON *now);

/* Compares two lists element by element. If one list is longer by n, its first n mismatching
 * elements count as added or removed. */
// NOLINTNEXTLINE(misc-no-recursion): the parser limits JSON nesting to SCAN_DEPTH_MAX
static void compare_lists(struct key_edits *edits, const char *path, const cJSON *old,
                          const cJSON *now)
{
    int added = cJSON_GetArraySize(now) - cJSON_GetArraySize(old);
    old = old->child;
    now = now->child;
    for (int old_at = 0, now_at = 0; old || now;) {
        int step = added == 0 || is_same_json(old, now) ? 0 : added > 0 ? 1 : -1;
        const char *inner = str("%s[%d]", path, step < 0 ? old_at : now_at);
        (step ? add_edit_if_different : compare_values)(edits, inner, step > 0 ? NULL : old,
                                                        step < 0 ? NULL : now);
        added -= step;
        old_at += step <= 0;
        now_at += step >= 0;
        old = old && step <= 0 ? old->next : old;
        now = now && step >= 0 ? now->next : now;
    }
}

/* Returns the item of `others` that matches the topic at this position, or NULL. */
static const cJSON *matching_item(const struct scenario *one, uint32_t topic,
                                  const struct scenario *other, const cJSON *others)
{
    uint32_t found = matching_topic(one, topic, other);
    return found == NO_PARTNER ? NULL : cJSON_GetArrayItem(others, (int)found);
}

/* Compares each topic with its former self. The others count as removed or added. */
// NOLINTNEXTLINE(misc-no-recursion): the parser limits JSON nesting to SCAN_DEPTH_MAX
static void compare_topics(struct key_edits *edits, const cJSON *old, const cJSON *now)
{
    const struct scenario *before = edits->versions[0], *after = edits->versions[1];
    uint32_t at = 0;
    for (const cJSON *topic = old->child; topic; topic = topic->next, at++)
        if (!matching_item(before, at, after, now))
            add_edit_if_different(edits, str("topics[%u]", at), topic, NULL);
    at = 0;
    for (const cJSON *topic = now->child; topic; topic = topic->next, at++) {
        const cJSON *former = matching_item(after, at, before, old);
        (former ? compare_values : add_edit_if_different)(edits, str("topics[%u]", at), former,
                                                          topic);
    }
}

/* Adds an edit for each difference between the JSON values `old` and `now`, at any depth. */
// NOLINTNEXTLINE(misc-no-recursion): the parser limits JSON nesting to SCAN_DEPTH_MAX
static void compare_values(struct key_edits *edits, const char *path, const cJSON *old,
                           const cJSON *now)
{
    if (is_object_list(old) && is_object_list(now)) {
        if (strcmp(path, "topics") == 0)
            compare_topics(edits, old, now);
        else
            compare_lists(edits, path, old, now);
        return;
    }
    if (!should_compare_by_key(old, path) || !should_compare_by_key(now, path)) {
        add_edit_if_different(edits, path, old, now);
        return;
    }
    const cJSON *const objects[2] = {old, now};
    for (int version = 0; version < 2; version++)
        for (const cJSON *key = objects[version] ? objects[version]->child : NULL; key;
             key = key->next) {
            const char *inner = str("%s%s%s", path, *path ? "." : "", key->string);
            if (version == 0 || !json_member(old, key->string))
                compare_values(edits, inner, json_member(old, key->string),
                               json_member(now, key->string));
        }
}

/* Returns the keys whose values differ between the scenarios, ignoring labels and "strict". */
static struct key_edits find_edits(const struct scenario *before, const struct scenario *after)
{
    struct key_edits edits = {.versions = {before, after}};
    struct json trees[2];
    struct error ignored;
    for (int version = 0; version < 2; version++) {
        const char *text = edits.versions[version]->text;
        bool parsed = json_open(&trees[version], "", text, strlen(text), &ignored);
        must(parsed);
        remove_keys_with_role(trees[version].root, KEY_LABEL);
        cJSON_DeleteItemFromObjectCaseSensitive(trees[version].root, STRICT_KEY);
    }
    compare_values(&edits, "", trees[0].root, trees[1].root);
    json_close(&trees[0]);
    json_close(&trees[1]);
    return edits;
}

static bool has_edit(const struct key_edits *edits, const char *path)
{
    for (size_t i = 0; i < edits->count; i++)
        if (strcmp(edits->items[i].path, path) == 0)
            return true;
    return false;
}

/* ---- names ---- */

/* Returns true if one of the user's --set overrides, `typed`, names exactly this scenario path. */
static bool is_overridden_by_path(const struct settings *typed, const char *path)
{
    for (uint32_t i = 0; i < typed->count; i++)
        if (starts_with(typed->items[i], path) && typed->items[i][strlen(path)] == '=')
            return true;
    return false;
}

/* Returns Kafka's name for the scenario key at `path`. Returns NULL if Kafka has no such setting,
 * or if either scenario is not Kafka. */
static const char *kafka_name_of(const struct key_edits *edits, const char *path)
{
    const char *names[2];
    for (int version = 0; version < 2; version++) {
        const char *preset = edits->versions[version]->preset;
        names[version] = find_value_in_version(edits, version, path).kafka_name;
        if (!names[version] || !preset || !preset_has_row("kraft", preset, INHERITS_SETTINGS))
            return NULL;
    }
    return strcmp(names[0], REBALANCE_SWITCH) == 0 ? names[0] : names[1];
}

/* Returns the value as Kafka's setting `kafka_name` takes it: in ms, as a boolean or as a version
 * number. Any other value, also with an empty `kafka_name`, is escaped and shortened. */
static const char *value_in_kafka_format(const char *kafka_name, const char *value)
{
    uint64_t ns;
    bool is_time = duration_parse(value, &ns);
    if (is_time && ends_with(kafka_name, ".ms"))
        return str("%.10g ms", (double)ns / NS_PER_MS);
    if (is_time && ends_with(kafka_name, ".enable"))
        return ns > 0 ? "true" : "false";
    if (ends_with(kafka_name, ".version"))
        return strcmp(value, "true") == 0 ? "1" : "0";
    return str_shortened(str_escaped(value), VALUE_COLUMNS);
}

/* Appends a line "KEY: OLD → NEW". Uses Kafka's name for the key if it has one, unless the user
 * named the key by its path in `typed`, the --set arguments. */
static void describe_changed_key(const struct key_edits *edits, const struct key_edit *edit,
                                 const struct settings *typed, struct text *lines)
{
    const struct scenario *after = edits->versions[1];
    const char *path = edit->path,
               *name = is_overridden_by_path(typed, path) ? NULL : kafka_name_of(edits, path);
    if (edits->names)
        paths_add(edits->names, name ? name : path);
    bool is_ambiguous = name && ((starts_with(path, "topics") && after->layout.topic_count > 1) ||
                                 (starts_with(path, "clients") && after->client_count > 1));
    text_add(lines, "%s%s: %s → %s\n", str_escaped(name ? name : path),
             IF(is_ambiguous, " of %.*s", (int)strcspn(path, "."), path),
             value_in_kafka_format(name ? name : "", edit->values[0]),
             value_in_kafka_format(name ? name : "", edit->values[1]));
}

/* If the real system's setting differs between the two scenarios, appends a line "NAME: OLD → NEW"
 * and returns the override NAME=NEW. Otherwise returns NULL. */
static const char *describe_setting_if_changed(const struct key_edits *edits,
                                               const struct setting *setting, struct text *lines)
{
    const struct node_options preset = system_preset_options(edits->versions[0]->preset);
    double values[2];
    bool only_follows = setting->follows;
    for (int version = 0; version < 2; version++) {
        const struct node_options options = shared_node_options(edits->versions[version]);
        values[version] = setting_value_for_options(setting, &preset, &options);
        only_follows &= is_near(values[version], setting_default(setting, &preset, &options));
        if (values[version] < 0 || !setting_can_express(setting, &preset, &options))
            return NULL;
    }
    if (only_follows || !is_whole(values[0]) || !is_whole(values[1]) ||
        llround(values[0]) == llround(values[1]))
        return NULL;
    size_t start = strlen(setting->name) + strlen(" = ");
    const char *now = setting_text(setting, values[1]) + start,
               *argument = strchr(setting->name, '=');
    const char *name = argument ? argument + 1 : setting->name;
    text_add(lines, "%s: %s → %s\n", name, setting_text(setting, values[0]) + start, now);
    if (edits->names)
        paths_add(edits->names, name);
    return str("%s%s=%.*s%s", RAFT_PATH, name, (int)strcspn(now, " "), now,
               setting_is_time(setting) ? "ms" : "");
}

/* Appends a line for each real system's setting, such as election-timeout, that differs between the
 * old and the new scenario. Then applies the new values to a copy of the old scenario, `applied`,
 * so that the caller can see which differences remain. The caller must always close `applied`.
 * Returns false and appends nothing if the values cannot be applied. */
static bool describe_and_apply_settings(const struct key_edits *edits, struct scenario *applied,
                                        struct text *lines)
{
    const char *preset = edits->versions[0]->preset, *other = edits->versions[1]->preset;
    if (!preset || !other || strcmp(preset, other) != 0 || system_allows_any_option(preset))
        return false;
    const char *items[SYSTEM_SETTINGS_MAX];
    struct settings changes = {.items = items};
    struct text found = {0};
    struct error ignored;
    for (size_t i = 0; i < system_setting_count(); i++) {
        const struct setting *setting = setting_at(i);
        if (!setting_applies(setting, preset) ||
            resolve_setting_alias(setting, preset) != setting || setting->unit == UNIT_OF_WORD)
            continue;
        items[changes.count] = describe_setting_if_changed(edits, setting, &found);
        changes.count += items[changes.count] != NULL;
    }
    bool ok = scenario_change(applied, edits->versions[0], &changes, &ignored);
    text_add(lines, "%s", ok ? text_of(&found) : "");
    text_close(&found);
    return ok;
}

/* A client's file sets how it sends, but not when it begins and ends. */
static bool may_come_from_file(const char *path)
{
    if (starts_with(path, "clients"))
        return !ends_with(path, ".from") && !ends_with(path, ".until");
    return starts_with(path, "cluster") || starts_with(path, "elector") ||
           starts_with(path, "topics");
}

/* With `server_names`, describes only the settings that files can give, and collects their names.
 */
static void describe_changes(const struct scenario *before, const struct scenario *after,
                             const struct settings *typed, struct text *lines,
                             struct paths *server_names)
{
    struct key_edits edits = find_edits(before, after);
    edits.names = server_names;
    struct scenario applied = {0};
    bool renames = false, changes_raft = false;
    for (size_t i = 0; i < edits.count; i++) {
        bool is_of_raft = starts_with(edits.items[i].path, RAFT_PATH);
        changes_raft |= is_of_raft;
        renames |= is_of_raft && !is_overridden_by_path(typed, edits.items[i].path);
    }
    renames = renames && describe_and_apply_settings(&edits, &applied, lines);
    /* Do not report one change twice. If a line such as "election-timeout: ..." was already
     * appended, skip the keys of cluster.raft that this setting changes. `left` holds the
     * differences that no such line explains. */
    struct key_edits left = {0};
    if (renames && !scenarios_have_same_settings(&applied, after))
        left = find_edits(&applied, after);
    for (size_t i = 0; i < edits.count; i++) {
        const char *path = edits.items[i].path;
        if (server_names && !may_come_from_file(path))
            continue;
        if (changes_raft && starts_with(path, "cluster." BY_PRESET_KEY))
            continue; /* it follows from the change of cluster.raft */
        if (!renames || !starts_with(path, RAFT_PATH) || has_edit(&left, path) ||
            strcmp(path, RAFT_PATH VERSION_KEY) == 0)
            describe_changed_key(&edits, &edits.items[i], typed, lines);
    }
    scenario_close(&applied);
}

struct strs describe_scenario_changes(const struct scenario *before, const struct scenario *after,
                                      const struct settings *typed)
{
    struct text text = {0};
    struct strs lines = {0};
    describe_changes(before, after, typed, &text, NULL);
    for (const char *line = str_take(&text); *line; line = strchr(line, '\n') + 1)
        strs_add(&lines, str("%.*s", (int)strcspn(line, "\n"), line));
    return lines;
}

void describe_server_changes(const struct scenario *before, const struct scenario *after,
                             struct text *lines, struct paths *names)
{
    describe_changes(before, after, &(struct settings){0}, lines, names);
}
