#include "sim/scenario/group_size.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/paths.h"
#include "sim/base/str.h"
#include "sim/config/lookup/shape_keys.h"
#include "sim/scenario/bind.h"
#include "sim/scenario/preset.h"

static const struct shape_key shape_keys[] = {
#define SHAPE(whose, ...) {.systems = whose, .name = __VA_ARGS__},
#include "sim/scenario/systems/systems.def"
};

/* ---- the key ---- */

/* Returns NULL if the scenario has no preset, or an unknown one. */
static const char *preset_in(const struct json *json)
{
    const char *name = cJSON_GetStringValue(json_member(raft_in(json), "preset"));
    return name && preset_find(name) ? preset_find(name)->name : NULL;
}

/* If `name` is NULL, returns the preset's first key. */
static const struct shape_key *find_key(const char *preset, const char *name, size_t size)
{
    for (const struct shape_key *key = shape_keys; preset && key < shape_keys + countof(shape_keys);
         key++)
        if (key->kind == CLUE_GROUP && !key->paths &&
            (!name || (strlen(key->name) == size && strncmp(key->name, name, size) == 0)) &&
            preset_has_row(key->systems, preset, INHERITS_SETTINGS))
            return key;
    return NULL;
}

const char *group_size_key_in(const char *preset, const char *argument)
{
    static const char path[] = "cluster.raft.";
    argument += starts_with(argument, "$.") ? 2 : 0;
    argument += starts_with(argument, path) ? strlen(path) : 0;
    const struct shape_key *key = find_key(preset, argument, strcspn(argument, "="));
    return key ? key->name : NULL;
}

const char *group_size_key_of(const char *preset)
{
    return find_key(preset, NULL, 0)->name;
}

uint32_t group_size_by_default(const char *preset)
{
    const struct shape_key *key = find_key(preset, NULL, 0);
    return key ? key->by_default : 0;
}

uint32_t group_size_parse(const char *text)
{
    uint64_t size = text && !text[strspn(text, "0123456789")] ? strtoull(text, NULL, 10) : 0;
    return size <= RAFT_VOTERS_MAX ? (uint32_t)size : 0;
}

/* Replaces the value of a key, or adds the key. */
static void put_member(struct json *json, struct json_mark mark, cJSON *object, const char *key,
                       cJSON *value)
{
    mark.parent = (uint32_t)object->valueint;
    json_put(object, key, value);
    json_adopt(json, value, &mark);
}

static void put_count(struct json *json, struct json_mark mark, cJSON *object, const char *key,
                      uint32_t count)
{
    put_member(json, mark, object, key, cJSON_CreateRaw(str("%u", count)));
}

bool group_size_store_argument(struct json *json, uint32_t position)
{
    const char *argument = json->settings[position];
    const char *key = group_size_key_in(preset_in(json), argument);
    if (!key || !strchr(argument, '='))
        return false;
    const char *value = strchr(argument, '=') + 1;
    bool is_number = *value && !value[strspn(value, "0123456789")];
    cJSON_DeleteItemFromObjectCaseSensitive(raft_in(json), key); /* The last size wins. */
    if (strcmp(value, "null") != 0)
        put_member(json, (struct json_mark){.setting = position + 1}, raft_in(json), key,
                   is_number ? cJSON_CreateRaw(value) : cJSON_CreateString(value));
    return true;
}

/* A size that the scenario or --set gives. {0} stands for none. */
struct own_size {
    uint32_t value;
    struct json_mark mark;
};

/* Removes the sizes from cluster.raft, and stores the last. `servers` is 0 if unknown. */
static bool take_own_size(struct json *json, uint32_t servers, struct own_size *own,
                          struct error *error)
{
    struct reader reader = {.json = json, .error = error};
    cJSON *raft = raft_in(json);
    for (cJSON *member = cJSON_IsObject(raft) ? raft->child : NULL, *next; member; member = next) {
        const struct shape_key *key =
            find_key(preset_in(json), member->string, strlen(member->string));
        next = member->next;
        if (!key)
            continue;
        *own =
            (struct own_size){group_size_parse(json_number(member)), json->marks[member->valueint]};
        if (!own->value)
            return refuse_got(&reader, member,
                              str("a number of replicas from 1 to %d", RAFT_VOTERS_MAX));
        if (key->needs_servers && servers && own->value > servers)
            return refuse_value(&reader, member,
                                "%u replicas need as many servers, but the cluster has %u",
                                own->value, servers);
        cJSON_Delete(cJSON_DetachItemViaPointer(raft, member));
    }
    return true;
}

/* ---- the nodes ---- */

/* Returns 0 if the value is missing or invalid, which is refused later. */
static uint32_t count_nodes(const cJSON *nodes)
{
    if (cJSON_IsArray(nodes))
        return (uint32_t)cJSON_GetArraySize(nodes);
    if (cJSON_IsNumber(nodes))
        return (uint32_t)nodes->valuedouble;
    const char *number = nodes ? json_number(nodes) : NULL;
    uint64_t count =
        number && !number[strspn(number, "0123456789")] ? strtoull(number, NULL, 10) : 0;
    return count <= RAFT_NODES_MAX ? (uint32_t)count : 0;
}

/* Returns true if the text has a name such as n4, whose number exceeds `size`. */
static bool names_later_node(const char *text, uint32_t size)
{
    for (const char *at = text; at && *at; at++)
        if (*at == 'n' && (at == text || !isalnum((unsigned char)at[-1])) &&
            isdigit((unsigned char)at[1]) && strtoull(at + 1, NULL, 10) > size)
            return true;
    return false;
}

static bool refers_to_later_node(const cJSON *value, uint32_t size)
{
    if (value->string && strcmp(value->string, "description") == 0)
        return false;
    bool refers = names_later_node(value->string, size) ||
                  names_later_node(cJSON_GetStringValue(value), size);
    for (const cJSON *child = value->child; child && !refers; child = child->next)
        refers = refers_to_later_node(child, size);
    return refers;
}

/* Leaves the servers outside the group out. If the scenario needs them, they stay as non-members.
 */
static void keep_only_group(struct json *json, struct json_mark mark, cJSON *cluster, uint32_t size)
{
    const cJSON *nodes = json_member(cluster, "nodes");
    bool needs_all = nodes && (cJSON_IsArray(nodes) || refers_to_later_node(json->root, size) ||
                               (uint32_t)cJSON_GetArraySize(json_member(cluster, "zones")) > size);
    put_count(json, mark, cluster, needs_all ? "voters" : "nodes", size);
}

static bool assigns_roles(const struct json *json, const cJSON *cluster)
{
    return json_member(json->root, "topics") || json_member(cluster, "voters") ||
           json_member(cluster, "learners") || json_member(cluster, "controllers");
}

bool group_size_apply(struct json *json, struct json_mark mark, struct cluster_shape *shape,
                      const char **key, struct error *error)
{
    cJSON *cluster = json_member(json->root, "cluster");
    const cJSON *nodes = json_member(cluster, "nodes");
    uint32_t servers = nodes || !shape ? count_nodes(nodes) : shape_servers(shape)->value;
    struct own_size own = {0};
    if (!take_own_size(json, servers, &own, error))
        return false;
    if (key && (own.value || (shape && shape->groups.smallest.state)))
        *key = group_size_key_of(preset_in(json));
    const cJSON *voters = json_member(cluster, "voters");
    if (shape)
        shape->groups.unknown.is_overridden = own.value || voters;
    if (own.value && voters) {
        if (own.value < count_nodes(voters))
            put_count(json, own.mark, cluster, "voters", own.value);
        return true;
    }
    if (own.value && assigns_roles(json, cluster))
        return refuse_value(&(struct reader){.json = json, .error = error}, cluster,
                            "beside learners or topics, the size of a group needs \"voters\"");
    if (shape && nodes)
        shape->groups.given_servers = servers;
    /* As for other settings, a file from --settings wins over the scenario, but not over --set. */
    uint32_t filed = shape ? shape->groups.smallest.value : 0;
    bool file_wins =
        !own.value || (filed && shape->groups.count && mark.setting && !own.mark.setting);
    uint32_t size = file_wins ? filed : own.value;
    if (shape && servers)
        size = (uint32_t)shape_group_among(shape, size, servers);
    if (!size || assigns_roles(json, cluster) || (nodes ? size >= servers : !own.value))
        return true;
    keep_only_group(json, file_wins ? mark : own.mark, cluster,
                    servers ? (uint32_t)min_u64(size, servers) : size);
    return true;
}
