#include "sim/scenario/own_names.h"

#include <string.h>

#include "sim/base/paths.h"
#include "sim/scenario/bind.h"
#include "sim/scenario/deployed.h"
#include "sim/scenario/kafka_names.h"
#include "sim/scenario/system_rows.h"

/* Replaces `member` with `key` and a value in JSON, at the same place. "" only removes it. */
static bool replace_member(const struct reader *reader, cJSON *object, cJSON *member,
                           const char *key, const char *value)
{
    struct json *json = reader->json, parsed;
    struct json_mark mark = json->marks[member->valueint];
    cJSON *other = json_member(object, key);
    if (other && json->marks[other->valueint].setting >= mark.setting)
        return refuse_key(reader, member, "\"%s\" and \"%s\" are the same setting; remove one",
                          member->string, key);
    value = str("%s", value); /* It may be the text of the member. */
    cJSON_Delete(cJSON_DetachItemViaPointer(object, other));
    cJSON_Delete(cJSON_DetachItemViaPointer(object, member));
    if (!*value)
        return true;
    must(json_open(&parsed, "", value, strlen(value), reader->error));
    must(cJSON_AddItemToObject(object, key, parsed.root));
    json_adopt(json, parsed.root, &mark);
    parsed.root = NULL;
    json_close(&parsed);
    return true;
}

/* Returns the scenario's key for a member that has one of Kafka's names, or NULL. */
static const char *key_of_member(const cJSON *member, const char *part)
{
    const struct kafka_name *row = kafka_name_find(member->string, part);
    if (!row)
        return broker_setting_key(member->string, part);
    return strcmp(row->key, row->name) != 0 ? row->key : NULL;
}

static bool replace_name(const struct reader *reader, cJSON *object, cJSON *member,
                         const char *part)
{
    const struct kafka_name *row = kafka_name_find(member->string, part);
    const char *text = scalar_text(member);
    const char *value = !text ? NULL
                        : row ? kafka_value_as_json(row, text)
                              : broker_value_as_json(member->string, text);
    /* As with --set, a client's value may also be written as the key's, such as "5s". */
    if (!value && row && text && cJSON_IsString(member) && !strpbrk(text, "\"\\") &&
        strcmp(str_escaped(text), text) == 0)
        value = str("\"%s\"", text);
    if (!value)
        return refuse_value(reader, member, "invalid value for %s: %s", member->string,
                            json_shown(member).text);
    return replace_member(reader, object, member, key_of_member(member, part), value);
}

static bool replace_names_in(const struct reader *reader, cJSON *object, const char *part)
{
    cJSON *member = cJSON_IsObject(object) ? object->child : NULL;
    while (member) {
        bool is_own_name = key_of_member(member, part) != NULL;
        if (is_own_name && !replace_name(reader, object, member, part))
            return false;
        member = is_own_name ? object->child : member->next;
    }
    return true;
}

static cJSON *first_item(const cJSON *root, const char *key)
{
    const cJSON *list = json_member(root, key);
    return cJSON_IsArray(list) ? list->child : NULL;
}

/* Turns a member of cluster.raft such as "bootstrap_expect" into cluster.nodes. */
static bool replace_size(const struct reader *reader)
{
    cJSON *cluster = json_member(reader->json->root, "cluster");
    cJSON *raft = json_member(cluster, "raft");
    const char *preset = cJSON_GetStringValue(json_member(raft, "preset"));
    for (cJSON *member = preset ? raft->child : NULL; member; member = member->next) {
        if (!is_size_setting(preset, member->string))
            continue;
        const cJSON *nodes = json_member(cluster, "nodes");
        if (!json_number(member))
            return refuse_got(reader, member, "a number of voters");
        const char *size = json_number(member);
        if (json_number(nodes) && strcmp(json_number(nodes), size) == 0) {
            cJSON_Delete(cJSON_DetachItemViaPointer(raft, member));
            return true;
        }
        must(cJSON_AddItemToArray(cluster, cJSON_DetachItemViaPointer(raft, member)));
        return replace_member(reader, cluster, member, "nodes", size);
    }
    return true;
}

bool changes_size_by_own_name(const char *preset, const char *item)
{
    item += starts_with(item, "cluster.raft.") ? strlen("cluster.raft.") : 0;
    return strchr(item, '=') && is_size_setting(preset, str("%.*s", (int)strcspn(item, "="), item));
}

bool own_names_replace(struct json *json, struct error *error)
{
    const struct reader reader = {.json = json, .error = error};
    bool ok = replace_size(&reader) &&
              replace_names_in(&reader, json_member(json->root, "elector"), "elector");
    for (cJSON *topic = first_item(json->root, "topics"); ok && topic; topic = topic->next)
        ok = replace_names_in(&reader, topic, "topics");
    for (cJSON *client = first_item(json->root, "clients"); ok && client; client = client->next)
        ok = replace_names_in(&reader, json_member(client, "produce"), "produce") &&
             replace_names_in(&reader, json_member(client, "consume"), "consume");
    return ok;
}

/* Moves a member to `detached`, which is made if it is NULL. Returns `detached`. */
static cJSON *move_member(cJSON *object, cJSON *member, cJSON *detached)
{
    detached = detached ? detached : cJSON_CreateObject();
    /* Unlike cJSON_AddItemToObject, this keeps the member's key. */
    must(cJSON_AddItemToArray(detached, cJSON_DetachItemViaPointer(object, member)));
    return detached;
}

/* In a system such as etcd, the election timeout is counted in heartbeats. So beside the system's
 * own election timeout, "heartbeat" is the system's setting too, and gets that name. */
static void rename_heartbeat(const struct json *json, cJSON *object)
{
    cJSON *heartbeat = json_member(object, "heartbeat");
    if (!heartbeat)
        return;
    uint32_t named = 0;
    for (const cJSON *member = object->child; member; member = member->next)
        named |= options_of_member(json, member);
    const char *name = named & ELECTION && !(named & HEARTBEAT) ? tick_setting_name(json) : NULL;
    if (name)
        must(cJSON_AddItemToObject(object, name, cJSON_DetachItemViaPointer(object, heartbeat)));
}

cJSON *own_names_detach_from_raft(struct json *json)
{
    cJSON *raft = raft_in(json), *detached = NULL;
    rename_heartbeat(json, raft);
    for (cJSON *member = cJSON_IsObject(raft) ? raft->child : NULL, *next; member; member = next) {
        next = member->next;
        if (is_system_setting_member(json, member))
            detached = move_member(raft, member, detached);
    }
    return detached;
}

/* ---- the options of single nodes ---- */

struct node_objects {
    struct node_object {
        cJSON *object;
        uint32_t named; /* the options that it gives by the system's names */
        bool has_timer; /* it also gives a timer by raftsim's name */
    } * items;
    size_t count;
};

static void add_node_object(struct node_objects *all, const struct json *json, cJSON *object)
{
    if (!cJSON_IsObject(object))
        return;
    rename_heartbeat(json, object);
    struct node_object found = {.object = object};
    for (const cJSON *member = object->child; member; member = member->next) {
        uint32_t named = options_of_member(json, member);
        found.named |= named;
        found.has_timer |= !named && option_find(member->string) && option_is_timer(member->string);
    }
    all->items = str_scope_grow(all->items, all->count, sizeof found);
    all->items[all->count++] = found;
}

/* A timer's name is translated to all timers, which would undo another change of the node's. */
static bool check_undoes_nothing(const struct reader *reader, const struct node_objects *all,
                                 const struct node_object *one)
{
    for (const struct node_object *other = all->items; other < all->items + all->count; other++)
        if (one->named & TIMERS && (other->has_timer || other->named & TIMERS & ~one->named))
            return refuse_value(reader, one->object,
                                "to use the system's names for timers here, every override and "
                                "\"set\" that changes timers must give the same settings");
    return true;
}

/* Applies the names to a copy of cluster.raft, and takes the keys that this writes. */
static bool replace_for_node(struct json *json, cJSON *object, struct error *error)
{
    struct json copy = json_copy(json);
    cJSON *names = NULL, *raft = raft_in(&copy);
    for (cJSON *member = object->child, *next; member; member = next) {
        next = member->next;
        if (options_of_member(json, member))
            names = move_member(object, member, names);
    }
    must(names != NULL);
    cJSON_DeleteItemFromObjectCaseSensitive(raft, "snapshot"); /* it is taken as a whole below */
    size_t old_count = copy.mark_count;
    bool ok = apply_system_setting_members(&copy, names, 0, NULL, error);
    for (const cJSON *key = raft->child; ok && key; key = key->next) {
        if ((size_t)key->valueint < old_count || !option_find(key->string))
            continue;
        ok = !json_member(object, key->string) ||
             refuse_key(&(struct reader){.json = json, .error = error},
                        json_member(object, key->string),
                        "the system's own setting beside this key sets it too; remove one");
        if (ok)
            json_add(json, object, key->string, cJSON_Duplicate(key, true), names->child);
    }
    cJSON_Delete(names);
    json_close(&copy);
    return ok;
}

bool own_names_replace_for_nodes(struct json *json, struct error *error)
{
    static const char *const lists[] = {"timeline", "chaos"};
    const cJSON *overrides = json_member(json_member(json->root, "cluster"), "overrides");
    struct node_objects all = {0};
    for (cJSON *one = overrides ? overrides->child : NULL; one; one = one->next)
        add_node_object(&all, json, one);
    for (size_t i = 0; i < countof(lists); i++)
        for (const cJSON *item = first_item(json->root, lists[i]); item; item = item->next)
            add_node_object(&all, json, json_member(item, "set"));
    for (size_t i = 0; i < all.count; i++)
        if (all.items[i].named &&
            (!check_undoes_nothing(&(struct reader){.json = json, .error = error}, &all,
                                   &all.items[i]) ||
             !replace_for_node(json, all.items[i].object, error)))
            return false;
    return true;
}
