/* Finds the settings that a scenario contains, wherever they are, and changes or undoes them. */
#include <string.h>

#include "sim/base/quantity.h"
#include "sim/explain/advice/fix.h"

/* Lists the object and those nested in it, such as "snapshot". */
static void add_object(struct fixes *fixes, const char *path, const cJSON *json,
                       enum settings_owner owner)
{
    static const char *const parts[] = {NULL, "snapshot"};
    for (size_t i = 0; i < countof(parts); i++) {
        const cJSON *part = parts[i] ? json_member(json, parts[i]) : json;
        if (!cJSON_IsObject(part))
            continue;
        fixes->objects =
            str_scope_grow(fixes->objects, fixes->object_count, sizeof *fixes->objects);
        fixes->objects[fixes->object_count++] =
            (struct settings_object){parts[i] ? str("%s.%s", path, parts[i]) : path, part, owner};
    }
}

void list_settings_objects(struct fixes *fixes)
{
    const struct scenario *scenario = fixes->scenario;
    const cJSON *cluster = json_member(fixes->tree, "cluster");
    const cJSON *overrides = json_member(cluster, "overrides");
    add_object(fixes, "cluster.raft", json_member(cluster, "raft"), OF_CLUSTER);
    for (const cJSON *one = overrides ? overrides->child : NULL; one; one = one->next)
        add_object(fixes, str("cluster.overrides%s", path_key(one->string)), one, OF_NODE);
    for (uint32_t i = 0; i < scenario->item_count; i++)
        add_object(fixes, str("%s.set", timeline_entry_path(scenario, &scenario->items[i])),
                   json_member(timeline_entry_json(fixes, &scenario->items[i]), "set"), OF_NODE);
    add_object(fixes, "elector", json_member(fixes->tree, "elector"), OF_ELECTOR);
}

bool changes_key(const struct fix *fix, const char *path)
{
    size_t size = strlen(path);
    for (size_t i = 0; i < fix->variant.sets.count; i++)
        if (strncmp(fix->variant.sets.items[i], path, size) == 0 &&
            fix->variant.sets.items[i][size] == '=')
            return true;
    return false;
}

/* Makes the fix delete a key. An action's "set" may not be empty, so it goes with its last key. */
static void remove_key(struct fix *fix, const struct settings_object *object, const cJSON *key)
{
    bool whole = object->owner == OF_NODE && strcmp(object->json->string, "set") == 0;
    for (const cJSON *other = object->json->child; other; other = other->next)
        whole &= other == key || changes_key(fix, str("%s.%s", object->path, other->string));
    fix_set(fix, "%s%s=null", object->path, IF(!whole, ".%s", key->string));
}

void remove_timers(const struct fixes *fixes, struct fix *fix, enum settings_owner owner)
{
    for (size_t i = 0; i < fixes->object_count; i++) {
        const struct settings_object *object = &fixes->objects[i];
        bool of_node = object->owner == OF_NODE;
        for (const cJSON *key = object->json->child; key; key = key->next)
            if (option_is_timer(key->string) ? of_node || object->owner == owner
                                             : of_node && strcmp(key->string, "preset") == 0)
                remove_key(fix, object, key);
    }
}

bool is_set_for_some_node(const struct fixes *fixes, const char *key)
{
    for (size_t i = 0; i < fixes->object_count; i++)
        if (fixes->objects[i].owner == OF_NODE && json_member(fixes->objects[i].json, key))
            return true;
    return false;
}

/* Timers are left alone: they make sense only together, and a node's own may be the longer ones. */
static void repeat_change_for_nodes(const struct fixes *fixes, struct fix *fix, const char *change)
{
    const char *value = change + strcspn(change, "=");
    if (strstr(change, "cluster.raft.") != change)
        return;
    const char *key = strrchr(str("%.*s", (int)(value - change), change), '.') + 1;
    for (size_t i = 0; i < fixes->object_count && !option_is_timer(key); i++)
        if (fixes->objects[i].owner == OF_NODE && json_member(fixes->objects[i].json, key))
            fix_set(fix, "%s.%s%s", fixes->objects[i].path, key, value);
}

void extend_fixes_to_all_nodes(struct fixes *fixes)
{
    for (size_t i = 0; i < fixes->count; i++)
        for (size_t k = 0, count = fixes->items[i].variant.sets.count; k < count; k++)
            repeat_change_for_nodes(fixes, &fixes->items[i], fixes->items[i].variant.sets.items[k]);
}

/* Facts about the system and its load are not choices. Protections and Raft's timers have fixes of
 * their own that state the risk of each direction. */
static bool may_undo(const struct fixes *fixes, const struct settings_object *object,
                     const cJSON *key)
{
    static const char facts[] = " preset flavor protocol backend rules needs start at term log "
                                "tick_phase every size make restore delays_syncs snapshot ";
    static const char protections[] =
        " pre_vote check_quorum step_down_on_removal read read_lease min_voters elr ";
    const char *word = str(" %s ", key->string), *path = str("%s.%s", object->path, key->string);
    for (size_t i = 0; cJSON_IsBool(key) && i < fixes->count; i++)
        if (changes_key(&fixes->items[i], path))
            return false;
    return !strstr(facts, word) && !strstr(protections, word) &&
           (object->owner == OF_ELECTOR || !option_is_timer(key->string));
}

/* Proposes to delete the key from all objects of one owner, such as all nodes. */
static void propose_undoing(struct fixes *fixes, enum settings_owner owner, const cJSON *key)
{
    static const struct fix_kind kind = {EFFORT_DEFAULTS, .does = "",
                                         .price = "you lose what the setting was meant for"};
    static const char *const owners[] = {[OF_CLUSTER] = "the cluster's",
                                         [OF_NODE] = "the servers' own",
                                         [OF_ELECTOR] = "the elector's"};
    struct fix *fix = fix_add(fixes, &kind);
    for (size_t i = 0; i < fixes->object_count; i++) {
        const cJSON *same = json_member(fixes->objects[i].json, key->string);
        if (same && fixes->objects[i].owner == owner)
            remove_key(fix, &fixes->objects[i], same);
    }
    fix->traits = cJSON_IsBool(key) ? KEEPS_SAFE | KEEPS_DATA : owner == OF_ELECTOR ? TIMERS : 0;
    fix->condition = str("%s setting \"%s\"", owners[owner], key->string);
    fix->does = str("Remove %s setting %s%s", owners[owner], key->string,
                    IF(!key->child, " = %s", json_str(key)));
    fix->undone = name_hash(fix->condition);
}

void propose_undoing_settings(struct fixes *fixes)
{
    for (size_t i = 0; i < fixes->object_count; i++)
        for (const cJSON *key = fixes->objects[i].json->child; key; key = key->next)
            if (may_undo(fixes, &fixes->objects[i], key))
                propose_undoing(fixes, fixes->objects[i].owner, key);
}
