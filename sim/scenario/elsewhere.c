/* Finds the part of the scenario in which a misplaced key belongs. */
#include <stdio.h>
#include <string.h>

#include "sim/scenario/read.h"

/* A scenario has each of these parts at most once, so a fixed path leads there. */
static const struct part {
    const char *path;
    struct keys keys;
} parts[] = {
    {"", {.tables = {scenario_fields}}},
    {"cluster", {.tables = {cluster_fields}}},
    {"cluster.raft", {.tables = {RAFT_BOUND_FIELDS}, .options = true}},
    {"network", {.tables = {network_fields, rule_fields}}},
    {"disk", {.tables = {disk_fields}}},
    {"sweep", {.tables = {sweep_fields}}},
    {"measured", {.tables = {measured_fields}}},
    {"elector", {.tables = {elector_fields}}},
    {"topics[0]", {.tables = {topic_fields}}},
};

/* Returns the first part that has this key, or NULL. */
static const struct part *part_with(const char *key)
{
    for (size_t i = 0; i < countof(parts); i++)
        if (keys_have(&parts[i].keys, key))
            return &parts[i];
    return NULL;
}

static bool is_in_list(const struct json *json, const cJSON *value)
{
    while ((value = json_parent(json, value)))
        if (cJSON_IsArray(value))
            return true;
    return false;
}

void suggest_keys_of_parts(struct suggestion *suggestion)
{
    for (size_t i = 0; i < countof(parts); i++)
        suggest_keys(NULL, &parts[i].keys, suggestion);
}

const char *key_elsewhere(const struct reader *reader, const cJSON *value, const char *name)
{
    const struct part *part = part_with(name);
    /* In a list's entry, keys such as "name" and "latency" are about that entry. */
    if (!part || is_in_list(reader->json, value))
        return NULL;
    if (!*part->path)
        return str(" here; move it to the top level%s",
                   IF(strcmp(name, value->string) != 0, " as \"%s\"", name));
    /* --set raft.pre_vote=true made an object of one key: that key is what was meant. */
    for (; cJSON_IsObject(value) && value->child && !value->child->next; value = value->child)
        name = str("%s.%s", name, value->child->string);
    return str(" here; did you mean %s.%s?", part->path, name);
}

/* Returns the part's value, or NULL. If there is a `misplaced` key that belongs in the part, absent
 * objects are added on the way. */
static cJSON *find_part(struct json *json, const struct part *part, const cJSON *misplaced)
{
    cJSON *value = json->root;
    for (const char *path = part->path; value && *path; path += *path == '.') {
        char key[16];
        snprintf(key, sizeof key, "%.*s", (int)strcspn(path, "."), path);
        cJSON *inner = json_step(value, &path);
        if (!inner && misplaced && cJSON_IsObject(value) && !strchr(key, '['))
            inner = json_add(json, value, key, cJSON_CreateObject(), misplaced);
        value = inner;
    }
    return value;
}

void bind_keys_of_parts(struct reader *reader)
{
    for (size_t i = 0; i < countof(parts); i++) {
        const cJSON *object = find_part(reader->json, &parts[i], NULL);
        const struct field *field = field_find(scenario_fields, parts[i].path);
        reader->example = field && field->example ? field : NULL;
        if (cJSON_IsObject(object))
            check_for_unknown_keys(reader, object, &parts[i].keys);
    }
    reader->example = NULL;
}

/* The value keeps its mark, and with it the path that the user wrote. */
bool key_move(const struct reader *reader, cJSON *value, const char *name)
{
    struct json *json = reader->json;
    cJSON *from = json_parent(json, value), *to = find_part(json, part_with(name), value);
    /* The user meant to give the absent part, so checks must not rely on its defaults. */
    if (!to)
        json->marks[json->root->valueint].has_unknown_key = true;
    if (!cJSON_IsObject(to) || !from || json_member(to, name) ||
        json_member(from, value->string) != value || json_contains(json, value, to))
        return false;
    json_rename(value, name);
    must(cJSON_AddItemToArray(to, cJSON_DetachItemViaPointer(from, value)));
    return true;
}
