#include "sim/scenario/settings.h"
#include "sim/scenario/time_scale.h"

#include <string.h>

#include "sim/base/input.h"
#include "sim/base/json_comments.h"
#include "sim/base/json_yaml.h"
#include "sim/base/paths.h"
#include "sim/base/quantity.h"
#include "sim/base/str.h"
#include "sim/scenario/bind.h"
#include "sim/scenario/deployed.h"
#include "sim/scenario/group_size.h"
#include "sim/scenario/groups.h"
#include "sim/scenario/histogram.h"
#include "sim/scenario/kafka_names.h"
#include "sim/scenario/own_names.h"
#include "sim/scenario/round_trip.h"
#include "sim/scenario/samples.h"
#include "sim/scenario/versions.h"

enum { KEY_MAX = 200, STEPS_MAX = SCAN_DEPTH_MAX };

/* One step of a path: a key, or a position in a list. */
struct step {
    char key[KEY_MAX];
    bool is_position;
    int position;
};

struct change {
    struct json *json;
    uint32_t number;
    const char *text; /* PATH=VALUE */
    struct error *error;
};

static bool refuse_change(const struct change *change, const char *why)
{
    return refuse(change->error, "--set %.300s: %s", change->text, why);
}

/* ---- the path ---- */

static bool take_key(const char **text, const char *stops, struct step *step)
{
    size_t size = strcspn(*text, stops);
    if (size == 0 || size >= KEY_MAX)
        return false;
    memcpy(step->key, *text, size);
    step->key[size] = '\0';
    *text += size;
    return true;
}

/* [2] or ["any key"] */
static bool take_bracket(const char **text, struct step *step)
{
    ++*text;
    bool quoted = **text == '"';
    *text += quoted;
    if (!take_key(text, quoted ? "\"" : "]", step))
        return false;
    if (quoted && *(*text)++ != '"')
        return false;
    if (*(*text)++ != ']')
        return false;
    size_t digits = strspn(step->key, "0123456789");
    step->is_position = !quoted;
    if (!quoted && (step->key[digits] || digits > 6))
        return false;
    for (const char *at = step->key; !quoted && *at; at++)
        step->position = step->position * 10 + (*at - '0');
    return true;
}

/* Keys of "expect" and "objectives" are names of metrics, dots and all: the rest is one key. */
static bool take_step(const char **text, bool first, struct step *step)
{
    bool metric = !first && !step->is_position &&
                  (strcmp(step->key, "expect") == 0 || strcmp(step->key, OBJECTIVES_KEY) == 0);
    *step = (struct step){.position = 0};
    if (**text == '[')
        return take_bracket(text, step);
    if (!first && *(*text)++ != '.')
        return false;
    return take_key(text, metric ? "=" : ".[=", step);
}

/* Skips the steps that the paths of the change and the key share. False: they lead apart. */
static bool skip_shared_steps(const char **item, const char **key)
{
    struct step own, other;
    *item += starts_with(*item, "$.") ? 2 : 0;
    *key += starts_with(*key, "$.") ? 2 : 0;
    for (bool first = true; **key && **item && **item != '='; first = false)
        if (!take_step(item, first, &own) || !take_step(key, first, &other) ||
            strcmp(own.key, other.key) != 0)
            return false;
    return true;
}

bool setting_affects(const char *item, const char *key)
{
    return skip_shared_steps(&item, &key);
}

bool setting_has_key(const char *item, const char *key)
{
    return skip_shared_steps(&item, &key) && !*key && (!*item || *item == '=');
}

/* ---- the tree ---- */

static cJSON *child_of(const cJSON *parent, const struct step *step)
{
    return step->is_position ? cJSON_GetArrayItem(parent, step->position)
                             : json_member(parent, step->key);
}

static bool check_parent(const struct change *change, const cJSON *parent, const struct step *step)
{
    if (step->is_position && !cJSON_IsArray(parent))
        return refuse_change(change, str("expected a list before position \"%s\"", step->key));
    if (!step->is_position && !cJSON_IsObject(parent))
        return refuse_change(change, str("expected an object before \"%s\"", step->key));
    return !step->is_position || step->position <= cJSON_GetArraySize(parent) ||
           refuse_change(change, str("the index must be at most %d, the length of the list",
                                     cJSON_GetArraySize(parent)));
}

/* Puts `value` where the step leads, in place of what is there. */
static void put(const struct change *change, cJSON *parent, const struct step *step, cJSON *value)
{
    struct json_mark mark = {.parent = (uint32_t)parent->valueint,
                             .position = (uint32_t)step->position,
                             .setting = change->number + 1};
    bool there = child_of(parent, step) != NULL;
    cJSON_bool ok;
    if (step->is_position)
        ok = there ? cJSON_ReplaceItemInArray(parent, step->position, value)
                   : cJSON_AddItemToArray(parent, value);
    else
        ok = there ? cJSON_ReplaceItemInObjectCaseSensitive(parent, step->key, value)
                   : cJSON_AddItemToObject(parent, step->key, value);
    must(ok);
    json_adopt(change->json, value, &mark);
}

/* The value's own tree: numbers become text there, as in a file. */
static cJSON *value_of(const char *text)
{
    struct json json;
    struct error ignored;
    cJSON *value = NULL;
    if (json_open(&json, "", text, strlen(text), &ignored)) {
        value = json.root;
        json.root = NULL;
    }
    json_close(&json);
    return value ? value : cJSON_CreateString(text);
}

/* "latency" and "rtt" are two ways to give one delay, so setting one replaces the other. */
static void drop_other_form(cJSON *parent, const struct step *step)
{
    if (strcmp(step->key, "rtt") == 0)
        cJSON_DeleteItemFromObjectCaseSensitive(parent, "latency");
    if (strcmp(step->key, "latency") == 0)
        cJSON_DeleteItemFromObjectCaseSensitive(parent, "rtt");
}

static bool apply(const struct change *change)
{
    const char *at = change->text;
    cJSON *parent = change->json->root;
    struct step step;
    if (strlen(at) > SCAN_SIZE_MAX || !scan_is_utf8(at))
        return refuse_change(change, "expected UTF-8 text");
    if (strncmp(at, "$.", 2) == 0)
        at += 2;
    for (int steps = 0; take_step(&at, steps == 0, &step) && steps < STEPS_MAX; steps++) {
        if (!check_parent(change, parent, &step))
            return false;
        if (strcmp(at, "=null") == 0) {
            cJSON_Delete(cJSON_DetachItemViaPointer(parent, child_of(parent, &step)));
            return true;
        }
        drop_other_form(parent, &step);
        if (*at == '=') {
            put(change, parent, &step, value_of(at + 1));
            return true;
        }
        if (!child_of(parent, &step))
            put(change, parent, &step,
                *at == '[' && at[1] != '"' ? cJSON_CreateArray() : cJSON_CreateObject());
        parent = child_of(parent, &step);
    }
    return refuse_change(change, "expected PATH=VALUE, such as cluster.raft.pre_vote=true or "
                                 "timeline[0].for=3s");
}

/* ---- Kafka's names for what is no setting of a broker ---- */

static const char *name_of_change(const char *item)
{
    return strchr(item, '=') ? str("%.*s", (int)strcspn(item, "="), item) : "";
}

/* Sets the row's key in the object at `path`. The value may also be written as the key's. */
static bool apply_kafka_name_at(const struct change *change, const struct kafka_name *row,
                                const char *path)
{
    const char *value = change->text + strlen(row->name) + 1;
    const char *json = kafka_value_as_json(row, value);
    const char *item = str("%s.%s=%s", path, row->key, json ? json : value);
    return apply(&(struct change){change->json, change->number, item, change->error});
}

/* Sets the key wherever it applies: in the elector, in each topic, or in each client. */
static bool apply_kafka_name(const struct change *change, const struct kafka_name *row)
{
    const cJSON *root = change->json->root;
    if (strcmp(row->part, "elector") == 0 && json_member(root, "topics"))
        return apply_kafka_name_at(change, row, row->part);
    bool of_topics = strcmp(row->part, "topics") == 0, found = false;
    const cJSON *list = json_member(root, of_topics ? "topics" : "clients");
    const cJSON *offsets = offsets_topic_find_or_add(change->json); /* has settings of its own */
    for (int i = 0; cJSON_IsArray(list) && i < cJSON_GetArraySize(list); i++) {
        const cJSON *item = cJSON_GetArrayItem(list, i);
        const char *part = of_topics                      ? "topics"
                           : json_member(item, "produce") ? "produce"
                                                          : "consume";
        const struct kafka_name *own = kafka_name_find(row->name, part);
        if (item == offsets || !own || !json_member(item, of_topics ? "name" : part))
            continue;
        if (!apply_kafka_name_at(change, own,
                                 of_topics ? str("topics[%d]", i) : str("clients[%d].%s", i, part)))
            return false;
        found = true;
    }
    return found ||
           refuse_change(change, "the scenario has no producer or topic with this setting");
}

/* ---- whose raft runs ---- */

static bool is_backend(const char *item)
{
    return strncmp(item, SETTING_BACKEND, strlen(SETTING_BACKEND)) == 0;
}

static bool calls_backend(const cJSON *parent, const char *name, size_t size)
{
    const cJSON *given = json_member(parent, "backend");
    return cJSON_IsString(given) && strlen(given->valuestring) == size &&
           memcmp(given->valuestring, name, size) == 0;
}

/* "./libmine.so" becomes the backend of the whole cluster; "mine=./libmine.so" is for the nodes
 * whose backend the scenario calls so already. */
static bool apply_backend(const struct change *change)
{
    static const struct step step = {.key = "backend"};
    const char *name = change->text + strlen(SETTING_BACKEND), *equals = strchr(name, '=');
    cJSON *cluster = json_member(change->json->root, "cluster");
    if (!cJSON_IsObject(cluster))
        return true; /* reading says what is wrong with it */
    size_t size = equals ? (size_t)(equals - name) : 0;
    if (!equals || memchr(name, '/', size)) {
        put(change, cluster, &step, cJSON_CreateString(name));
        return true;
    }
    bool called = calls_backend(cluster, name, size);
    const cJSON *overrides = json_member(cluster, "overrides");
    for (const cJSON *one = overrides ? overrides->child : NULL; one; one = one->next)
        called = called || calls_backend(one, name, size);
    return called ||
           refuse(change->error, "--backend %.300s: the scenario has no \"backend\": \"%.*s\"",
                  name, (int)size, name);
}

static bool is_elector(const char *item)
{
    return starts_with(item, SETTING_ELECTOR);
}

bool setting_loads_code(const char *item)
{
    return is_backend(item) || is_elector(item);
}

bool settings_load_code(const struct settings *settings)
{
    return settings_have_backend(settings) || settings_elector(settings);
}

static bool apply_elector(const struct change *change)
{
    static const struct step part = {.key = "elector"}, rules = {.key = "rules"};
    const char *file = change->text + strlen(SETTING_ELECTOR);
    cJSON *root = change->json->root;
    if (!json_member(root, "topics"))
        return refuse(change->error, "%.200s has no \"topics\", which --elector requires",
                      change->json->file);
    if (!json_member(root, part.key))
        put(change, root, &part, cJSON_CreateObject());
    if (cJSON_IsObject(json_member(root, part.key)))
        put(change, json_member(root, part.key), &rules, cJSON_CreateString(file));
    return true;
}

/* ---- objectives ---- */

bool setting_is_objective(const char *item)
{
    return starts_with(item, SETTING_OBJECTIVE) || setting_affects(item, OBJECTIVES_KEY);
}

/* The flag replaces the file's limits on its metric, and adds to the limits of earlier flags. */
static void put_limit(const struct change *change, cJSON *objectives, const struct step *metric,
                      const char *limit)
{
    struct place place = {0};
    const cJSON *earlier = child_of(objectives, metric);
    cJSON *value = cJSON_CreateString(limit);
    if (earlier)
        json_place(change->json, earlier, false, &place);
    if (starts_with(place.path, "--objective")) {
        cJSON *list = cJSON_IsArray(earlier) ? cJSON_Duplicate(earlier, true) : cJSON_CreateArray();
        if (!cJSON_IsArray(earlier))
            cJSON_AddItemToArray(list, cJSON_CreateString(cJSON_GetStringValue(earlier)));
        cJSON_AddItemToArray(list, value);
        value = list;
    }
    put(change, objectives, metric, value);
}

static bool apply_objective(const struct change *change)
{
    static const struct step part = {.key = OBJECTIVES_KEY};
    const char *given = change->text + strlen(SETTING_OBJECTIVE), *at = given + strspn(given, " ");
    cJSON *root = change->json->root;
    struct step metric = {.position = 0};
    bool named = scan_is_utf8(at) && take_key(&at, " <>=!", &metric);
    at += strspn(at, " ");
    int sign = (int)strspn(at, "<>=!");
    if (!named || !sign)
        return refuse(change->error,
                      "--objective: expected a metric and a limit in quotes, such as "
                      "'client.wait_ms.p99<=5s', got %s",
                      text_shown(given).text);
    if (cJSON_IsObject(root) && !child_of(root, &part))
        put(change, root, &part, cJSON_CreateObject());
    if (!cJSON_IsObject(child_of(root, &part)))
        return true; /* reading reports the wrong type */
    const char *limit = str("%.*s %s", sign, at, at + sign + strspn(at + sign, " "));
    put_limit(change, child_of(root, &part), &metric, limit);
    return true;
}

/* ---- accepted rules ---- */

/* Adds the names that `list` lacks. `names` is one name, a list or NULL. */
static void add_missing_names(cJSON *list, const cJSON *names)
{
    bool is_list = cJSON_IsArray(names);
    for (const cJSON *name = is_list ? names->child : names; name;
         name = is_list ? name->next : NULL) {
        const cJSON *same = list->child;
        while (same && !cJSON_Compare(same, name, true))
            same = same->next;
        if (same)
            continue;
        cJSON *copy = cJSON_Duplicate(name, true);
        cJSON_free(copy->string); /* an item of a list has no key */
        copy->string = NULL;
        cJSON_AddItemToArray(list, copy);
    }
}

static bool apply_accept(const struct change *change)
{
    static const struct step step = {.key = "accept"};
    cJSON *root = change->json->root;
    if (!check_parent(change, root, &step))
        return false;
    cJSON *rules = cJSON_CreateArray(), *added = value_of(change->text + strlen(SETTING_ACCEPT));
    add_missing_names(rules, child_of(root, &step));
    add_missing_names(rules, added);
    cJSON_Delete(added);
    put(change, root, &step, rules);
    return true;
}

/* ---- all changes ---- */

/* Can the change replace an option that a system's setting stands for? A file of settings is
 * read first wherever it is named, so it cannot. */
static bool meets_settings(const char *item)
{
    return (setting_affects(item, "cluster.raft") && !setting_has_key(item, DEPLOYED_KEY)) ||
           setting_affects(item, "elector") || setting_affects(item, "topics");
}

static bool apply_any(const struct change *change)
{
    const struct kafka_name *row = kafka_name_find(name_of_change(change->text), NULL);
    if (row)
        return apply_kafka_name(change, row);
    if (changes_size_by_own_name(cJSON_GetStringValue(json_member(raft_in(change->json), "preset")),
                                 change->text))
        return apply(&(struct change){change->json, change->number,
                                      str("cluster.nodes%s", strchr(change->text, '=')),
                                      change->error});
    if (starts_with(change->text, SETTING_OBJECTIVE))
        return apply_objective(change);
    if (starts_with(change->text, SETTING_ACCEPT))
        return apply_accept(change);
    if (is_elector(change->text))
        return apply_elector(change);
    if (setting_affects(change->text, "topics"))
        offsets_topic_find_or_add(change->json);
    return is_backend(change->text) ? apply_backend(change) : apply(change);
}

static void replace_preset(struct json *json, const struct preset *preset)
{
    cJSON *raft = raft_in(json);
    if (!cJSON_IsObject(raft))
        return;
    cJSON_DeleteItemFromObjectCaseSensitive(raft, "preset");
    cJSON_DeleteItemFromObjectCaseSensitive(raft, VERSION_KEY);
    json_add(json, raft, "preset", cJSON_CreateString(preset->name), raft);
}

/* What is applied to a tree. */
struct application {
    const struct settings *settings;
    bool reads_file; /* cluster.raft.settings is read even if no change needs it */
};

/* Applies the system's own names in cluster.raft. They override a file that the scenario names. */
static bool apply_own_names(struct json *json, struct application application,
                            struct deployed_file *deployed, struct error *error)
{
    if (!own_names_replace(json, error))
        return false;
    cJSON *members = own_names_detach_from_raft(json);
    if (!members)
        return true;
    bool reads_file = json_member(raft_in(json), "settings") != NULL;
    for (uint32_t i = 0; i < application.settings->count; i++)
        reads_file &= !setting_has_key(application.settings->items[i], DEPLOYED_KEY);
    size_t own_count = json->mark_count;
    bool ok =
        (!reads_file || settings_file_apply(json, deployed, error)) &&
        apply_system_setting_members(json, members, own_count, reads_file ? deployed : NULL, error);
    cJSON_Delete(members);
    return ok;
}

/* The meaning of a system's names depends on the preset, so a change of the preset comes first. */
static void change_preset_ahead(struct json *json, const struct settings *settings)
{
    const struct preset *earlier = preset_named_in(raft_in(json));
    struct error reported_later;
    for (uint32_t i = 0; i < settings->count && cJSON_IsObject(raft_in(json)); i++)
        if (setting_has_key(settings->items[i], "cluster.raft.preset"))
            apply(&(struct change){json, i, settings->items[i], &reported_later});
    remove_version_of_replaced_preset(json, raft_in(json), earlier);
}

/* Returns true if the timers count ticks after all changes. A "heartbeat" beside them can then only
 * be the system's own setting. */
static bool keeps_ticks(const struct json *json, const struct settings *settings)
{
    bool has_ticks = json_member(raft_in(json), "heartbeat_ticks") != NULL;
    for (uint32_t i = 0; i < settings->count; i++) {
        const char *item = settings->items[i];
        if (setting_affects(item, "cluster.raft.heartbeat_ticks"))
            return false;
        has_ticks |= setting_has_key(item, "cluster.raft.election_timeout") &&
                     assigns_system_setting(json, item);
    }
    return has_ticks;
}

/* Changes by a system's own names wait, and are made together: a system may refuse a shorter
 * election timeout until its heartbeats are shorter too. Unless `preset` is NULL, it replaces
 * whichever preset the scenario or a change names in cluster.raft. */
static bool apply_under_preset(struct json *json, struct application application,
                               const struct preset *preset, struct deployed_file *deployed,
                               struct error *error)
{
    const struct settings *settings = application.settings;
    uint32_t *waiting = allocate(settings->count + 1U, sizeof *waiting), count = 0;
    cJSON *replaced = NULL;
    json->settings = settings->items;
    change_preset_ahead(json, settings);
    if (preset)
        replace_preset(json, preset);
    select_preset_of_version(json, raft_in(json));
    bool ok = apply_own_names(json, application, deployed, error);
    for (uint32_t i = 0; ok && i <= settings->count; i++) {
        const char *item = i < settings->count ? settings->items[i] : NULL;
        if (preset)
            replace_preset(json, preset);
        select_preset_of_version(json, raft_in(json));
        if (item && group_size_store_argument(json, i))
            continue;
        if (item && !setting_loads_code(item) && !setting_is_objective(item) &&
            (assigns_system_setting(json, item) ||
             (assigns_tick_as_heartbeat(json, item) && keeps_ticks(json, settings)))) {
            waiting[count++] = i;
            continue;
        }
        if (count && (!item || meets_settings(item))) {
            ok = check_preset_is_known(json, error) && settings_file_apply(json, deployed, error) &&
                 apply_system_setting_overrides(json, waiting, count, deployed, error);
            count = 0;
        }
        if (item && deployed && !replaced && setting_has_key(item, DEPLOYED_KEY) &&
            cJSON_IsString(json_member(raft_in(json), "settings")))
            deployed->replaced = replaced =
                cJSON_DetachItemFromObjectCaseSensitive(raft_in(json), "settings");
        const struct preset *earlier = preset_named_in(raft_in(json));
        ok = ok && (!item || apply_any(&(struct change){json, i, item, error}));
        if (remove_version_of_replaced_preset(json, raft_in(json), earlier) && deployed &&
            deployed->summary.count)
            text_add(&deployed->summary, "; --set overrides that version");
        ok = ok && (!item || apply_own_names(json, application, deployed, error));
    }
    ok = ok && (!application.reads_file || settings_file_apply(json, deployed, error));
    if (replaced)
        deployed->replaced = NULL;
    cJSON_Delete(replaced);
    deallocate(waiting);
    return ok;
}

/* ---- presets in "overrides" and "set" ---- */

/* A system's settings become keys of cluster.raft, and which keys depends on the preset: a timer
 * that the user did not set gets the preset's default. So the settings are applied again for each
 * preset that a node may get, and a different result is kept in cluster.raft_by_preset. */
struct other_presets {
    struct json *json;
    struct json original; /* the tree before any change */
    struct application application;
    const struct deployed_file *deployed;
    cJSON *results; /* {preset: keys} */
};

static bool may_change_raft(const struct json *json, const struct settings *settings)
{
    for (uint32_t i = 0; i < settings->count; i++)
        if (setting_affects(settings->items[i], "cluster.raft") ||
            assigns_system_setting(json, settings->items[i]))
            return true;
    const cJSON *raft = raft_in(json);
    for (const cJSON *member = cJSON_IsObject(raft) ? raft->child : NULL; member;
         member = member->next)
        if (is_system_setting_member(json, member))
            return true;
    return json_member(raft, "settings") != NULL;
}

/* Returns a copy of cluster.raft without its preset. */
static cJSON *copy_raft_keys(const struct json *json)
{
    cJSON *keys = cJSON_Duplicate(raft_in(json), true);
    cJSON_DeleteItemFromObjectCaseSensitive(keys, "preset");
    cJSON_DeleteItemFromObjectCaseSensitive(keys, VERSION_KEY);
    return keys;
}

/* `object` is an override, a "set" or NULL. An unknown preset is reported when it is bound. */
static bool apply_for_preset_in(struct other_presets *others, const cJSON *object,
                                struct error *error)
{
    const cJSON *name = json_member(object, "preset");
    const struct preset *preset = cJSON_IsString(name) ? preset_find(name->valuestring) : NULL;
    if (!preset || json_member(others->results, preset->name))
        return true;
    struct json copy = json_copy(&others->original);
    struct deployed_file deployed = {.before_upgrade = others->deployed};
    struct error why;
    cJSON *cluster = json_member(copy.root, "cluster");
    cJSON *earlier = json_member(cluster, BY_PRESET_KEY),
          *keys = json_member(earlier, preset->name);
    if (keys) {
        cJSON_DeleteItemFromObjectCaseSensitive(cluster, "raft");
        cJSON_AddItemToObject(cluster, "raft", cJSON_DetachItemViaPointer(earlier, keys));
    }
    bool ok = apply_under_preset(&copy, others->application, preset, &deployed, &why) ||
              refuse_value(&(struct reader){.json = others->json, .error = error}, name,
                           "the cluster's settings do not fit this preset: %s", why.text);
    if (ok && raft_in(&copy))
        cJSON_AddItemToObject(others->results, preset->name, copy_raft_keys(&copy));
    deployed_file_close(&deployed);
    json_close(&copy);
    return ok;
}

static bool apply_for_other_presets(struct other_presets *others, struct error *error)
{
    const cJSON *root = others->json->root;
    const cJSON *lists[] = {json_member(root, "timeline"), json_member(root, "chaos")};
    const cJSON *overrides = json_member(json_member(root, "cluster"), "overrides");
    bool ok = true;
    for (const cJSON *one = overrides ? overrides->child : NULL; ok && one; one = one->next)
        ok = apply_for_preset_in(others, one, error);
    for (size_t i = 0; i < countof(lists); i++)
        for (const cJSON *item = lists[i] ? lists[i]->child : NULL; ok && item; item = item->next)
            ok = apply_for_preset_in(others, json_member(item, "set"), error);
    return ok;
}

static void keep_differing_results(struct json *json, const cJSON *results)
{
    cJSON *cluster = json_member(json->root, "cluster"), *usual = copy_raft_keys(json);
    cJSON *differing = cJSON_CreateObject();
    for (const cJSON *keys = results->child; keys; keys = keys->next)
        if (!cJSON_Compare(keys, usual, true))
            cJSON_AddItemToObject(differing, keys->string, cJSON_Duplicate(keys, true));
    cJSON_DeleteItemFromObjectCaseSensitive(cluster, BY_PRESET_KEY);
    if (differing->child)
        json_add(json, cluster, BY_PRESET_KEY, differing, usual ? raft_in(json) : cluster);
    else
        cJSON_Delete(differing);
    cJSON_Delete(usual);
}

/* `deployed` may be NULL. */
static bool apply_all(struct json *json, struct application application,
                      struct deployed_file *deployed, struct error *error)
{
    if (!may_change_raft(json, application.settings))
        return apply_under_preset(json, application, NULL, deployed, error) &&
               own_names_replace_for_nodes(json, error);
    struct deployed_file own = {0};
    deployed = deployed ? deployed : &own;
    struct other_presets others = {json, json_copy(json), application, deployed,
                                   cJSON_CreateObject()};
    bool ok = apply_under_preset(json, application, NULL, deployed, error) &&
              own_names_replace_for_nodes(json, error) && apply_for_other_presets(&others, error);
    if (ok && others.results->child)
        keep_differing_results(json, others.results);
    cJSON_Delete(others.results);
    json_close(&others.original);
    deployed_file_close(&own);
    return ok;
}

bool settings_apply(struct json *json, const struct settings *settings, struct error *error)
{
    return apply_all(json, (struct application){settings, .reads_file = false}, NULL, error);
}

bool settings_apply_and_read(struct json *json, const struct settings *settings,
                             struct error *error)
{
    struct deployed_file deployed = {0};
    bool ok =
        apply_all(json, (struct application){settings, .reads_file = true}, &deployed, error) &&
        (!deployed.is_empty || refuse(error, "%.500s", text_of(&deployed.summary)));
    deployed_file_close(&deployed);
    return ok && histograms_embed(json, error);
}

void settings_tree(struct json *json, const struct settings *settings)
{
    static const char empty[] = "{\"cluster\": {}, \"topics\": []}";
    struct error ignored;
    must(json_open(json, "", empty, sizeof empty - 1, &ignored));
    json->settings = settings->items;
    for (uint32_t i = 0; i < settings->count; i++)
        apply_any(&(struct change){json, i, settings->items[i], &ignored});
}

/* ---- the file ---- */

/* {"cluster": {"nodes": 3}}, and perhaps a seed and what is for people and editors. */
static bool says_nodes_only(const cJSON *plan)
{
    static const char *const others[] = {"$schema", "name", "description", "seed"};
    const cJSON *cluster = json_member(plan, "cluster");
    if (!cJSON_IsObject(plan) || !json_member(cluster, "nodes") || cluster->child->next)
        return false;
    size_t count = 1;
    for (size_t i = 0; i < countof(others); i++)
        count += json_member(plan, others[i]) != NULL;
    return (size_t)cJSON_GetArraySize(plan) == count;
}

/* The ending says whether it is JSON or YAML; without one, the text's beginning does. */
bool scenario_open_file(struct json *json, const char *file, struct error *error)
{
    struct text text = {0};
    bool ok = strcmp(file, INPUT_STANDARD) == 0 ? input_read_standard(SCAN_SIZE_MAX, &text, error)
                                                : input_read(file, SCAN_SIZE_MAX, &text, error);
    bool yaml = ends_with(file, ".yaml") || ends_with(file, ".yml") ||
                (!ends_with(file, ".json") && !json_begins_object(text_of(&text), text.count));
    ok = ok && (yaml ? json_open_yaml : json_open_commented)(json, file, text_of(&text), text.count,
                                                             error);
    text_close(&text);
    return ok;
}

/* Leaves room for a second sync, which may be in progress when a request arrives. */
static void fit_to_round_trip(struct json *json, uint64_t limit_ns)
{
    struct scenario scenario;
    struct error ignored;
    if (scenario_build(&scenario, json->file, json->root, &ignored)) {
        const struct round_trip trip = scenario_round_trip(&scenario);
        uint64_t needed_ns = trip.total_ns + trip.sync_ns;
        if (needed_ns > limit_ns)
            time_scale_links_and_disks(json, needed_ns, limit_ns);
    }
    scenario_close(&scenario);
}

/* Reads "cluster" alone to find its timeouts. Its errors are reported with the whole scenario. */
static void scale_to_timeouts(struct json *json)
{
    struct scenario scenario;
    struct error ignored;
    cJSON *plan = cJSON_CreateObject();
    cJSON_AddItemToObject(plan, "cluster",
                          cJSON_Duplicate(json_member(json->root, "cluster"), true));
    if (scenario_build(&scenario, json->file, plan, &ignored)) {
        const struct raft_backend *library = round_trip_strictest_library(&scenario);
        time_scale_apply(json, scenario_election_max_ns(&scenario));
        if (library)
            fit_to_round_trip(json, library->round_trip_max_ns);
    }
    scenario_close(&scenario);
    cJSON_Delete(plan);
}

bool scenario_tree(struct json *json, const char *file, const struct settings *settings,
                   struct deployed_file *deployed, struct error *error)
{
    *json = (struct json){.file = file};
    bool ok = scenario_open_file(json, file, error);
    if (ok && says_nodes_only(json->root)) {
        cJSON *duration = cJSON_AddStringToObject(json->root, "duration", "30s");
        json_adopt(json, duration, &(struct json_mark){.value = {1, 1}});
    }
    const struct application application = {settings ? settings : &(struct settings){0},
                                            .reads_file = true};
    ok = ok && apply_all(json, application, deployed, error) && histograms_embed(json, error) &&
         samples_embed(json, error);
    if (ok)
        offsets_topic_fill_defaults(json);
    if (ok && json_member(json->root, TIME_SCALE_KEY))
        scale_to_timeouts(json);
    return ok;
}

/* `flag` is for a change that has no flag of its own. */
static const char *as_flag(const char *item, const char *flag)
{
    int64_t count;
    if (starts_with(item, SETTING_MAX_EVENTS) &&
        whole_parse(item + strlen(SETTING_MAX_EVENTS), &count) && count > 0)
        return str(" --max-events %s", str_shell(item + strlen(SETTING_MAX_EVENTS)));
    if (starts_with(item, SETTING_OBJECTIVE))
        return str(" --objective %s", str_shell(item + strlen(SETTING_OBJECTIVE)));
    if (is_elector(item))
        return str(" --elector %s", str_shell(item + strlen(SETTING_ELECTOR)));
    if (is_backend(item))
        return str(" --backend %s", str_shell(item + strlen(SETTING_BACKEND)));
    return str(" %s %s", flag, str_shell(item));
}

bool settings_change_runs(const struct settings *settings)
{
    for (uint32_t i = 0; i < settings->count; i++)
        if (!setting_has_key(settings->items[i], STRICT_KEY) &&
            !setting_is_objective(settings->items[i]))
            return true;
    return false;
}

bool settings_are_strict(const struct settings *settings)
{
    struct json json;
    settings_tree(&json, settings);
    bool strict = cJSON_IsTrue(json_member(json.root, STRICT_KEY));
    json_close(&json);
    return strict;
}

static bool names_stream(const cJSON *value)
{
    for (const cJSON *child = value->child; child; child = child->next)
        if (names_stream(child))
            return true;
    return cJSON_IsString(value) && input_is_stream(value->valuestring);
}

bool settings_name_stream(const struct settings *settings)
{
    for (uint32_t i = 0; i < settings->count; i++) {
        const char *equals = strchr(settings->items[i], '=');
        cJSON *value = value_of(equals ? equals + 1 : "");
        bool found = names_stream(value);
        cJSON_Delete(value);
        if (found)
            return true;
    }
    return false;
}

bool settings_have_backend(const struct settings *settings)
{
    for (uint32_t i = 0; i < settings->count; i++)
        if (is_backend(settings->items[i]))
            return true;
    return false;
}

const char *settings_elector(const struct settings *settings)
{
    for (uint32_t i = settings->count; i-- > 0;)
        if (is_elector(settings->items[i]))
            return settings->items[i] + strlen(SETTING_ELECTOR);
    return NULL;
}

const char *settings_backend_flags(const struct settings *settings)
{
    struct strs flags = {0};
    for (uint32_t i = 0; i < settings->count; i++)
        if (setting_loads_code(settings->items[i]))
            strs_add(&flags, as_flag(settings->items[i], "--set"));
    return strs_join(flags, "");
}

const char *settings_flags(const struct settings *settings)
{
    struct strs flags = {0};
    for (uint32_t i = 0; i < settings->count; i++) {
        const char *item = settings->items[i];
        strs_add(&flags, strcmp(item, SETTING_STRICT) == 0 ? " --strict" : as_flag(item, "--set"));
    }
    return strs_join(flags, "");
}

const char *settings_flags_as(const struct settings *settings, const char *flag)
{
    struct strs flags = {0};
    for (uint32_t i = 0; i < settings->count; i++)
        strs_add(&flags, as_flag(settings->items[i], flag));
    return strs_join(flags, "");
}

/* The other commands have no --strict, or one with another meaning. */
static bool has_strict_flag(const char *command)
{
    static const char *const commands[] = {"run",    "explain", "plot", "sweep",
                                           "report", "shrink",  "test", "live"};
    for (size_t i = 0; i < countof(commands); i++)
        if (strcmp(command, commands[i]) == 0)
            return true;
    return false;
}

const char *settings_command(const struct settings *settings, const char *program,
                             const char *command, const char *file)
{
    bool looks_like_flag = *file == '-' && file[1];
    const char *flags =
        has_strict_flag(command) ? settings_flags(settings) : settings_flags_as(settings, "--set");
    return str("%s %s %s%s%s", str_shell(program), command, IF(looks_like_flag, "./"),
               str_shell(file), flags);
}
