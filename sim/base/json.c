#include "sim/base/json.h"

#include <stdio.h>
#include <string.h>

#include "sim/base/str.h"

const char *json_number(const cJSON *value)
{
    return cJSON_IsRaw(value) ? value->valuestring : NULL;
}

cJSON *json_member(const cJSON *object, const char *name)
{
    return cJSON_GetObjectItemCaseSensitive(object, name);
}

char *json_text(const cJSON *value)
{
    char *text = cJSON_PrintUnformatted(value);
    must(text != NULL);
    return text;
}

const char *json_str(const cJSON *value)
{
    return str_take(&(struct text){.data = json_text(value)});
}

const char *json_quoted(const char *text)
{
    cJSON *string = cJSON_CreateString(text);
    const char *quoted = json_str(string);
    cJSON_Delete(string);
    return quoted;
}

void json_put(cJSON *object, const char *key, cJSON *value)
{
    if (json_member(object, key))
        cJSON_ReplaceItemInObjectCaseSensitive(object, key, value);
    else
        cJSON_AddItemToObject(object, key, value);
}

static uint32_t mark_of(const struct json *json, const cJSON *node)
{
    must(node->valueint >= 0 && (size_t)node->valueint < json->mark_count);
    return (uint32_t)node->valueint;
}

cJSON *json_step(const cJSON *object, const char **path)
{
    const char *key = *path;
    size_t size = strcspn(key, ". ");
    cJSON *member = cJSON_IsObject(object) ? object->child : NULL;
    while (member && (strncmp(member->string, key, size) != 0 || member->string[size]))
        member = member->next;
    *path += size;
    return member;
}

cJSON *json_parent(const struct json *json, const cJSON *value)
{
    uint32_t number = mark_of(json, value), parent = json->marks[number].parent;
    return parent == number ? NULL : json->marks[parent].node;
}

bool json_contains(const struct json *json, const cJSON *value, const cJSON *inner)
{
    while (inner && inner != value)
        inner = json_parent(json, inner);
    return inner != NULL;
}

void json_rename(cJSON *member, const char *key)
{
    char *copy = copy_text(key); /* `key` may be the old key itself. */
    if (!(member->type & cJSON_StringIsConst))
        deallocate(member->string);
    member->type &= ~cJSON_StringIsConst;
    member->string = copy;
}

static uint32_t add_mark(struct json *json, cJSON *node, const struct json_mark *mark)
{
    size_t number = json->mark_count++;
    json->marks = make_room(json->marks, &json->mark_room, json->mark_count, sizeof *json->marks);
    json->marks[number] = *mark;
    json->marks[number].node = node;
    node->valueint = (int)number;
    return (uint32_t)number;
}

void json_adopt(struct json *json, cJSON *node, const struct json_mark *mark)
{
    struct json_mark inner = *mark;
    inner.parent = add_mark(json, node, mark);
    inner.position = 0;
    for (cJSON *child = node->child; child; child = child->next, inner.position++)
        json_adopt(json, child, &inner);
}

cJSON *json_add(struct json *json, cJSON *object, const char *key, cJSON *node, const cJSON *origin)
{
    const struct json_mark *from = &json->marks[mark_of(json, origin)];
    must(cJSON_AddItemToObject(object, key, node));
    json_adopt(json, node,
               &(struct json_mark){.parent = mark_of(json, object),
                                   .setting = from->setting,
                                   .value = from->key,
                                   .key = from->key});
    return node;
}

/* cJSON keeps numbers as doubles; what is bound is the text, so the text takes their place. */
static void keep_number(cJSON *node, const char *text, const struct scan_mark *mark)
{
    size_t size = mark->end - mark->begin;
    char *copy = allocate(size + 1, 1);
    memcpy(copy, text + mark->begin, size);
    must(node->valuestring == NULL);
    node->type = cJSON_Raw;
    node->valuestring = copy;
}

/* The tree and the scanner's marks are in the same order, so they are walked side by side. */
struct pairing {
    const char *text;
    const struct scan *scan;
    size_t next;
};

static void pair(struct json *json, struct pairing *pairing, cJSON *node, struct json_mark mark)
{
    must(pairing->next < pairing->scan->count);
    const struct scan_mark *found = &pairing->scan->marks[pairing->next++];
    mark.value = found->value;
    mark.key = found->key;
    if (cJSON_IsNumber(node))
        keep_number(node, pairing->text, found);
    struct json_mark inner = {.parent = add_mark(json, node, &mark)};
    for (cJSON *child = node->child; child; child = child->next, inner.position++)
        pair(json, pairing, child, inner);
}

static int by_key(const void *a, const void *b)
{
    const cJSON *left = *(const cJSON *const *)a, *right = *(const cJSON *const *)b;
    int order = strcmp(left->string, right->string);
    return order ? order : (left->valueint > right->valueint) - (left->valueint < right->valueint);
}

/* The member whose key an earlier one has, or NULL. */
static const cJSON *second_of_name(const cJSON *object)
{
    size_t count = 0, room = 0;
    const cJSON **members = NULL, *found = NULL;
    for (const cJSON *child = object->child; child; child = child->next) {
        members = make_room(members, &room, count + 1, sizeof *members);
        members[count++] = child;
    }
    stable_sort(members, count, sizeof *members, by_key);
    for (size_t i = 1; i < count && !found; i++)
        if (strcmp(members[i]->string, members[i - 1]->string) == 0)
            found = members[i];
    deallocate(members);
    return found;
}

static bool keys_differ(const struct json *json, const cJSON *node, struct error *error)
{
    const cJSON *second = cJSON_IsObject(node) ? second_of_name(node) : NULL;
    if (second) {
        struct place place;
        json_place(json, second, true, &place);
        return refuse(error, "%.120s:%u:%u: %s: duplicate key %s", json->file, place.line,
                      place.column, place.path, text_shown(second->string).text);
    }
    for (const cJSON *child = node->child; child; child = child->next)
        if (!keys_differ(json, child, error))
            return false;
    return true;
}

bool json_keys_differ(const struct json *json, struct error *error)
{
    return keys_differ(json, json->root, error);
}

static void build(struct json *json, const char *text, size_t size, const struct scan *scan)
{
    struct pairing pairing = {text, scan, 0};
    json->root = cJSON_ParseWithLength(text, size);
    must(json->root != NULL);
    pair(json, &pairing, json->root, (struct json_mark){0});
    must(pairing.next == scan->count);
}

bool json_open(struct json *json, const char *file, const char *text, size_t size,
               struct error *error)
{
    *json = (struct json){.file = file, .size = size};
    if (size > SCAN_SIZE_MAX)
        return refuse(error, "%.120s: the file is larger than the limit of 16 MiB", file);
    struct scan scan;
    bool ok = scan_open(&scan, text, size);
    if (ok)
        build(json, text, size, &scan);
    else
        refuse(error, "%.120s:%u:%u: invalid JSON: %s", file, scan.wrong.line, scan.wrong.column,
               scan.why);
    scan_close(&scan);
    return ok && json_keys_differ(json, error);
}

void json_close(struct json *json)
{
    cJSON_Delete(json->root);
    deallocate(json->marks);
    *json = (struct json){0};
}

static void point_marks_at(struct json *json, cJSON *node)
{
    json->marks[node->valueint].node = node;
    for (cJSON *child = node->child; child; child = child->next)
        point_marks_at(json, child);
}

struct json json_copy(const struct json *json)
{
    struct json copy = *json;
    copy.root = cJSON_Duplicate(json->root, true);
    copy.marks = allocate(json->mark_count, sizeof *copy.marks);
    copy.mark_room = json->mark_count;
    memcpy(copy.marks, json->marks, json->mark_count * sizeof *copy.marks);
    point_marks_at(&copy, copy.root);
    return copy;
}

/* ---- what a message shows ---- */

/* One line of at most `room` - 1 bytes, whole characters, with "..." where it was cut. */
static void put_shown(char *shown, size_t room, const char *text)
{
    struct text safe = {0};
    text_escape(&safe, text);
    size_t size = safe.count, kept = size < room ? size : room - 4;
    while (kept < size && kept && ((unsigned char)safe.data[kept] & 0xc0) == 0x80)
        kept--;
    memcpy(shown, text_of(&safe), kept);
    snprintf(shown + kept, room - kept, kept < size ? "..." : "");
    text_close(&safe);
}

struct shown text_shown(const char *text)
{
    struct shown shown;
    char inner[sizeof shown.text - 2];
    put_shown(inner, sizeof inner, text);
    snprintf(shown.text, sizeof shown.text, "\"%s\"", inner);
    return shown;
}

struct shown json_shown(const cJSON *value)
{
    struct shown shown = {"null"};
    if (cJSON_IsString(value))
        return text_shown(value->valuestring);
    if (cJSON_IsRaw(value))
        snprintf(shown.text, sizeof shown.text, "%s", value->valuestring);
    else if (cJSON_IsBool(value))
        snprintf(shown.text, sizeof shown.text, cJSON_IsTrue(value) ? "true" : "false");
    else if (cJSON_IsArray(value))
        snprintf(shown.text, sizeof shown.text, value->child ? "a list" : "an empty list");
    else if (cJSON_IsObject(value))
        snprintf(shown.text, sizeof shown.text, value->child ? "an object" : "an empty object");
    return shown;
}

/* ---- places ---- */

static bool is_plain_key(const char *key)
{
    static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-";
    return *key && strspn(key, plain) == strlen(key);
}

static void add_path(const struct json *json, uint32_t number, struct text *path)
{
    const struct json_mark *mark = &json->marks[number];
    if (mark->parent == number) {
        text_add(path, "$");
        return;
    }
    add_path(json, mark->parent, path);
    const char *key = mark->node->string;
    if (!key)
        text_add(path, "[%u]", mark->position);
    else if (is_plain_key(key))
        text_add(path, ".%s", key);
    else
        text_add(path, "[%s]", text_shown(key).text);
}

/* Of a path that is too long the end says more than the beginning. */
static void put_path(const struct json *json, uint32_t number, struct place *place)
{
    struct text path = {0};
    add_path(json, number, &path);
    const char *all = text_of(&path);
    if (path.count < sizeof place->path)
        memcpy(place->path, all, path.count + 1);
    else
        snprintf(place->path, sizeof place->path, "...%s",
                 all + path.count - (sizeof place->path - 4));
    text_close(&path);
}

void json_place(const struct json *json, const cJSON *value, bool key, struct place *place)
{
    uint32_t number = mark_of(json, value);
    const struct json_mark *mark = &json->marks[number];
    *place = (struct place){0};
    if (mark->setting) {
        char setting[sizeof place->path - 6];
        put_shown(setting, sizeof setting, json->settings[mark->setting - 1]);
        char *equals = strncmp(setting, "--", 2) == 0 ? strchr(setting, '=') : NULL;
        if (equals) /* the change has a flag of its own */
            *equals = ' ';
        snprintf(place->path, sizeof place->path, "%s%s", equals ? "" : "--set ", setting);
        return;
    }
    struct spot spot = key && mark->key.line ? mark->key : mark->value;
    place->line = spot.line;
    place->column = spot.column;
    put_path(json, number, place);
}
