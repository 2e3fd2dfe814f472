/* Finds the part of the scenario in which a misplaced key belongs. */
#include "sim/scenario/read.h"

/* A scenario has each of these parts at most once, so a fixed path leads there. */
static const struct part {
    const char *path;
    struct keys keys;
} parts[] = {
    {"", {.tables = {scenario_fields}}},
    {"cluster", {.tables = {cluster_fields}}},
    {"cluster.raft", {.options = true}},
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

bool key_elsewhere(const struct reader *reader, const cJSON *value, struct text *text)
{
    const struct part *part = part_with(value->string);
    /* In a list's entry, keys such as "name" and "latency" are about that entry. */
    if (!part || is_in_list(reader->json, value))
        return false;
    if (!*part->path) {
        text_add(text, " here; move it to the top level");
        return true;
    }
    text_add(text, " here; did you mean %s.%s", part->path, value->string);
    /* --set raft.pre_vote=true made an object of one key: that key is what was meant. */
    for (; cJSON_IsObject(value) && value->child && !value->child->next; value = value->child)
        text_add(text, ".%s", value->child->string);
    text_add(text, "?");
    return true;
}

/* Returns the part's value, or NULL. `outer` gets the last value on the way there. */
static cJSON *find_part(const struct json *json, const struct part *part, const cJSON **outer)
{
    cJSON *value = json->root;
    for (const char *path = part->path; value && *path; path += *path == '.') {
        *outer = value;
        value = json_step(value, &path);
    }
    return value;
}

void bind_keys_of_parts(struct reader *reader)
{
    for (size_t i = 0; i < countof(parts); i++) {
        const cJSON *outer, *object = find_part(reader->json, &parts[i], &outer);
        const struct field *field = field_find(scenario_fields, parts[i].path);
        reader->example = field && field->example ? field : NULL;
        if (cJSON_IsObject(object))
            check_for_unknown_keys(reader, object, &parts[i].keys);
    }
    reader->example = NULL;
}

/* The value keeps its mark, and with it the path that the user wrote. */
bool key_move(const struct reader *reader, cJSON *value)
{
    const cJSON *outer = reader->json->root;
    cJSON *from = json_parent(reader->json, value);
    cJSON *to = find_part(reader->json, part_with(value->string), &outer);
    /* The user meant to give the absent part, so checks must not rely on its defaults. */
    if (!to)
        reader->json->marks[outer->valueint].has_unknown_key = true;
    if (!cJSON_IsObject(to) || !from || json_member(to, value->string) ||
        json_member(from, value->string) != value || json_contains(reader->json, value, to))
        return false;
    must(cJSON_AddItemToArray(to, cJSON_DetachItemViaPointer(from, value)));
    return true;
}
