#include "sim/base/json_yaml.h"

#include <string.h>
#include <yaml.h>

#include "sim/base/map.h"
#include "sim/base/quantity.h"
#include "sim/base/text.h"

struct loader {
    const char *file, *text;
    size_t size;
    struct error *error;
    yaml_parser_t parser;
    yaml_event_t event; /* the current event */
    /* Holds the source position of each value that was read. While loading, a node's `valueint` is
     * its index in this array. Nodes copied through an alias keep the index of their original. */
    struct json_mark *marks;
    size_t mark_count, mark_room;
    size_t values, bytes; /* totals so far, with aliases expanded */
    struct map anchors;   /* hash of a name -> index of `marks`, or OPEN_ANCHOR */
    cJSON *merged;        /* keeps values of << and x- keys alive, since aliases may use them */
};

#define OPEN_ANCHOR UINT64_MAX /* the anchor's value is still being parsed */

/* ---- events and errors ---- */

static struct spot line_and_column_of(yaml_mark_t mark)
{
    return (struct spot){(uint32_t)mark.line + 1, (uint32_t)mark.column + 1};
}

static bool refuse_at_position(const struct loader *loader, struct spot spot, const char *why)
{
    return refuse(loader->error, "%.120s:%u:%u: %s", loader->file, spot.line, spot.column, why);
}

static bool refuse_at_current_event(const struct loader *loader, const char *why)
{
    return refuse_at_position(loader, line_and_column_of(loader->event.start_mark), why);
}

/* Returns the byte at a libyaml mark, whose index counts characters rather than bytes. */
static int byte_at(const struct loader *loader, yaml_mark_t mark)
{
    for (size_t i = 0, index = 0; i < loader->size; i++)
        if (((unsigned char)loader->text[i] & 0xc0) != 0x80 && index++ == mark.index)
            return loader->text[i];
    return 0;
}

bool yaml_key_lacks_space(const char *text)
{
    size_t key = strspn(text, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-.$");
    return key > 0 && text[key] == ':' && text[key + 1] && !strchr(" \t\r\n", text[key + 1]);
}

/* Looks for a key without a space after its colon, such as "nodes:3". Checks only the last line
 * with content before line `end`. Returns the key's position, or line 0 if there is no such key.
 * YAML reads such a key as a multi-line string, so libyaml reports the error on a later line. */
static struct spot find_key_lacking_space(const struct loader *loader, size_t end)
{
    struct spot spot = {0, 0};
    struct text line = {0};
    for (size_t at = 0, number = 0; number < end && at < loader->size; number++) {
        const char *stop = memchr(loader->text + at, '\n', loader->size - at);
        size_t size = stop ? (size_t)(stop - loader->text) - at : loader->size - at;
        text_clear(&line);
        text_bytes(&line, loader->text + at, size);
        size_t indent = strspn(text_of(&line), " -\r");
        const char *content = text_of(&line) + indent;
        if (*content && *content != '#')
            spot = (struct spot){yaml_key_lacks_space(content) ? (uint32_t)number + 1 : 0,
                                 (uint32_t)indent + 1};
        at += size + 1;
    }
    text_close(&line);
    return spot;
}

/* Reports a syntax error that a malformed "key: value" line caused. Returns false if the error has
 * another cause. */
static bool report_malformed_key(const struct loader *loader)
{
    const yaml_parser_t *parser = &loader->parser;
    const char *problem = parser->problem ? parser->problem : "";
    bool no_colon = strstr(problem, "expected ':'") != NULL;
    if (!no_colon && !strstr(problem, "mapping values") && !strstr(problem, "expected key") &&
        !strstr(problem, "expected <document start>"))
        return false;
    struct spot spot = find_key_lacking_space(loader, no_colon ? parser->context_mark.line + 1
                                                               : parser->problem_mark.line);
    if (spot.line)
        refuse_at_position(loader, spot, "invalid YAML: " YAML_NEEDS_BLANK);
    else if (no_colon)
        refuse_at_position(
            loader, line_and_column_of(parser->context_mark),
            "invalid YAML: expected a key, a colon and a space, such as \"nodes: 3\"");
    return spot.line || no_colon;
}

/* Returns advice to append to libyaml's message for a common mistake, or "". */
static const char *syntax_hint(const struct loader *loader, const char *problem)
{
    const yaml_parser_t *parser = &loader->parser;
    int first = parser->error == YAML_SCANNER_ERROR ? byte_at(loader, parser->context_mark) : 0;
    if (first == '>')
        return "; a string that begins with > needs quotes, such as \">= 3\"";
    if (first == '\t')
        return "; indent with spaces, not tabs";
    if (strstr(problem, "mapping values"))
        return "; quote strings that contain \": \", or check the indentation";
    if (strstr(problem, "expected ','") && byte_at(loader, parser->problem_mark) == '[')
        return "; inside { } or [ ], quote strings that contain [";
    return "";
}

/* Advances to the next libyaml event. Returns false after reporting a syntax error. */
static bool next_event(struct loader *loader)
{
    const yaml_parser_t *parser = &loader->parser;
    yaml_event_delete(&loader->event);
    if (yaml_parser_parse(&loader->parser, &loader->event))
        return true;
    if (report_malformed_key(loader))
        return false;
    struct spot spot = parser->error == YAML_READER_ERROR
                           ? scan_spot(loader->text, min_u64(parser->problem_offset, loader->size))
                           : line_and_column_of(parser->problem_mark);
    const char *problem = parser->problem ? parser->problem : "out of memory";
    struct error why;
    refuse(&why, "invalid YAML: %s%s", problem, syntax_hint(loader, problem));
    return refuse_at_position(loader, spot, why.text);
}

static const char no_tags[] =
    "YAML tags are not supported; a string that begins with ! needs quotes, such as \"!= 0\"";

/* Refuses %TAG directives before parsing starts. With many such directives, libyaml takes quadratic
 * time before it returns its first event. */
static bool check_no_tag_directives(const struct loader *loader)
{
    static const char directive[] = "%TAG";
    const char *text = loader->text;
    for (size_t i = 0; i + strlen(directive) <= loader->size; i++) {
        unsigned char before = i ? (unsigned char)text[i - 1] : '\n';
        if ((before < ' ' || before > '~') && memcmp(text + i, directive, strlen(directive)) == 0)
            return refuse_at_position(loader, scan_spot(text, i), "YAML tags are not supported");
    }
    return true;
}

/* Adds a value of `bytes` bytes to the totals. Fails if the document then exceeds the JSON parser's
 * limit on depth, number of values or size. */
static bool count_value_within_limits(struct loader *loader, unsigned depth, size_t bytes)
{
    loader->bytes += bytes;
    if (depth >= SCAN_DEPTH_MAX)
        return refuse_at_current_event(loader, "lists and objects are nested more than 64 deep");
    if (++loader->values > SCAN_VALUES_MAX)
        return refuse_at_current_event(
            loader, "the file has more than a million values once aliases are expanded");
    return loader->bytes <= SCAN_SIZE_MAX ||
           refuse_at_current_event(loader,
                                   "the file is larger than 16 MiB once aliases are expanded");
}

/* ---- scalars ---- */

static bool matches_keyword(const char *text, const char *lower, const char *capital,
                            const char *upper)
{
    return strcmp(text, lower) == 0 || strcmp(text, capital) == 0 || strcmp(text, upper) == 0;
}

static int count_digits(const char *at)
{
    return (int)strspn(at, "0123456789");
}

/* Appends a YAML 1.2 decimal number in JSON notation: +1 and 1. become 1, and .5 becomes 0.5.
 * Returns false if the text is not a number. Leading zeros are kept so that the scanner refuses
 * them, because 010 is 8 in YAML 1.1 and 10 in 1.2. */
static bool append_as_json_number(const char *at, struct text *json)
{
    const char *sign = *at == '-' ? "-" : "", *whole = at + (*at == '-' || *at == '+');
    int wholes = count_digits(whole);
    const char *fraction = whole + wholes + (whole[wholes] == '.');
    int fractions = count_digits(fraction);
    const char *exponent = fraction + fractions, *end = exponent;
    if (*end == 'e' || *end == 'E') {
        end += 1 + (end[1] == '+' || end[1] == '-');
        if (!count_digits(end))
            return false;
        end += count_digits(end);
    }
    if (*end || (!wholes && !fractions))
        return false;
    text_add(json, "%s%s%.*s%s%.*s%s", sign, wholes ? "" : "0", wholes, whole, fractions ? "." : "",
             fractions, fraction, exponent);
    return true;
}

/* Returns a raw JSON node with the number's text, or NULL after reporting that the JSON scanner
 * refuses it. */
static cJSON *load_number(const struct loader *loader, const char *text)
{
    struct scan scan;
    struct error why;
    bool ok = scan_open(&scan, text, strlen(text));
    if (!ok) {
        refuse(&why, "%s; if this is a string, put it in quotes", scan.why);
        refuse_at_current_event(loader, why.text);
    }
    scan_close(&scan);
    return ok ? cJSON_CreateRaw(text) : NULL;
}

/* Returns the text of the current scalar, or NULL after reporting an error. */
static const char *text_of_scalar(const struct loader *loader)
{
    const char *text = (const char *)loader->event.data.scalar.value;
    if (loader->event.data.scalar.tag)
        refuse_at_current_event(loader, no_tags);
    else if (strlen(text) != loader->event.data.scalar.length)
        refuse_at_current_event(loader, "a string cannot contain \\0");
    else
        return text;
    return NULL;
}

static cJSON *load_scalar(const struct loader *loader)
{
    const char *text = text_of_scalar(loader);
    if (!text)
        return NULL;
    if (loader->event.data.scalar.style != YAML_PLAIN_SCALAR_STYLE)
        return cJSON_CreateString(text);
    if (!*text || strcmp(text, "~") == 0 || matches_keyword(text, "null", "Null", "NULL"))
        return cJSON_CreateNull();
    if (matches_keyword(text, "true", "True", "TRUE"))
        return cJSON_CreateTrue();
    if (matches_keyword(text, "false", "False", "FALSE"))
        return cJSON_CreateFalse();
    struct text number = {0};
    cJSON *node = append_as_json_number(text, &number) ? load_number(loader, text_of(&number))
                                                       : cJSON_CreateString(text);
    text_close(&number);
    return node;
}

/* ---- aliases and merge keys ---- */

/* Counts a subtree towards the document's totals, before the subtree is copied. Fails if the
 * document then has too many values or bytes, or is nested too deeply. */
static bool count_subtree_within_limits(struct loader *loader, const cJSON *node, unsigned depth)
{
    size_t bytes = (node->string ? strlen(node->string) : 0) +
                   (node->valuestring ? strlen(node->valuestring) : 0);
    bool ok = count_value_within_limits(loader, depth, bytes);
    for (const cJSON *child = node->child; ok && child; child = child->next)
        ok = count_subtree_within_limits(loader, child, depth + 1);
    return ok;
}

/* Returns a copy of the value that the current alias refers to, or NULL after reporting an
 * error. */
static cJSON *load_alias(struct loader *loader, unsigned depth)
{
    const char *name = (const char *)loader->event.data.alias.anchor;
    const uint64_t *index = map_find(&loader->anchors, name_hash(name), 0);
    if (!index || *index == OPEN_ANCHOR) {
        refuse_at_current_event(loader, index ? "this alias refers to a value that contains it"
                                              : "invalid YAML: this alias has no anchor before it");
        return NULL;
    }
    const cJSON *original = loader->marks[*index].node;
    if (!count_subtree_within_limits(loader, original, depth))
        return NULL;
    cJSON *copy = cJSON_Duplicate(original, true);
    cJSON_free(copy->string);
    copy->string = NULL;
    return copy;
}

/* Copies the members of `from` into `object`, except those whose key is already in `keys`. */
static bool merge_members(struct loader *loader, cJSON *object, const cJSON *from, struct map *keys)
{
    if (!cJSON_IsObject(from))
        return refuse_at_position(loader, loader->marks[from->valueint].value,
                                  "expected an object after <<, or a list of objects");
    for (const cJSON *member = from->child; member; member = member->next) {
        /* A key that occurs twice in `from` is copied twice, so that the check for duplicates
         * refuses it later. */
        uint64_t source = (uint64_t)from->valueint + 1;
        if (*map_put(keys, name_hash(member->string), 0, source) != source)
            continue;
        if (!count_subtree_within_limits(loader, member, 0))
            return false;
        cJSON_AddItemToObject(object, member->string, cJSON_Duplicate(member, true));
    }
    return true;
}

/* Applies a merge key, "<<: *a" or "<<: [*a, *b]". The object's own keys override merged keys, and
 * keys from *a override keys from *b. */
static bool apply_merge_key(struct loader *loader, cJSON *object, const cJSON *value)
{
    struct map keys = {0};
    for (const cJSON *member = object->child; member; member = member->next)
        map_put(&keys, name_hash(member->string), 0, 0);
    bool list = cJSON_IsArray(value), ok = list || merge_members(loader, object, value, &keys);
    for (const cJSON *from = list ? value->child : NULL; ok && from; from = from->next)
        ok = merge_members(loader, object, from, &keys);
    map_close(&keys);
    return ok;
}

/* ---- values ---- */

static cJSON *load_value(struct loader *loader, unsigned depth);

/* Loads the member whose key is the current event. Stores the value of a merge key in `*merges`. */
static bool load_member(struct loader *loader, cJSON *object, unsigned depth, cJSON **merges)
{
    const yaml_event_t *event = &loader->event;
    if (event->type != YAML_SCALAR_EVENT || event->data.scalar.anchor)
        return refuse_at_current_event(
            loader, "a key must be a string, not a list, object, anchor or alias");
    const char *text = text_of_scalar(loader);
    if (!text)
        return false;
    bool is_merge = event->data.scalar.style == YAML_PLAIN_SCALAR_STYLE && strcmp(text, "<<") == 0;
    if (is_merge && *merges)
        return refuse_at_current_event(loader, "duplicate key \"<<\": write <<: [*a, *b]");
    struct spot spot = line_and_column_of(event->start_mark);
    char *key = copy_text(text);
    loader->bytes += strlen(key);
    cJSON *value = next_event(loader) ? load_value(loader, depth) : NULL;
    if (value) {
        loader->marks[value->valueint].key = spot;
        /* Leave merge keys (<<) and top-level keys that begin with "x-" out of the object. As in
         * Docker Compose files, an x- key exists only to define anchors. */
        bool hidden = is_merge || (depth == 1 && strncmp(key, "x-", 2) == 0);
        cJSON_AddItemToObject(hidden ? loader->merged : object, key, value);
        *merges = is_merge ? value : *merges;
    }
    deallocate(key);
    return value != NULL;
}

static bool load_members(struct loader *loader, cJSON *object, unsigned depth)
{
    cJSON *merges = NULL;
    while (next_event(loader)) {
        if (loader->event.type == YAML_MAPPING_END_EVENT)
            return !merges || apply_merge_key(loader, object, merges);
        if (!load_member(loader, object, depth, &merges))
            return false;
    }
    return false;
}

static bool load_list_elements(struct loader *loader, cJSON *list, unsigned depth)
{
    while (next_event(loader)) {
        if (loader->event.type == YAML_SEQUENCE_END_EVENT)
            return true;
        cJSON *item = load_value(loader, depth);
        if (!item)
            return false;
        cJSON_AddItemToArray(list, item);
    }
    return false;
}

static cJSON *load_collection(struct loader *loader, unsigned depth)
{
    const yaml_event_t *event = &loader->event;
    bool object = event->type == YAML_MAPPING_START_EVENT;
    if (object ? event->data.mapping_start.tag : event->data.sequence_start.tag) {
        refuse_at_current_event(loader, no_tags);
        return NULL;
    }
    cJSON *node = object ? cJSON_CreateObject() : cJSON_CreateArray();
    if ((object ? load_members : load_list_elements)(loader, node, depth + 1))
        return node;
    cJSON_Delete(node);
    return NULL;
}

/* Loads the value that begins with the current event. Returns NULL after reporting an error. */
static cJSON *load_value(struct loader *loader, unsigned depth)
{
    const yaml_event_t *event = &loader->event;
    bool alias = event->type == YAML_ALIAS_EVENT, scalar = event->type == YAML_SCALAR_EVENT;
    const yaml_char_t *anchor = alias    ? NULL
                                : scalar ? event->data.scalar.anchor
                                : event->type == YAML_MAPPING_START_EVENT
                                    ? event->data.mapping_start.anchor
                                    : event->data.sequence_start.anchor;
    bool anchored = anchor != NULL;
    uint64_t name = anchored ? name_hash((const char *)anchor) : 0;
    struct spot spot = line_and_column_of(event->start_mark);
    if (!alias && !count_value_within_limits(loader, depth, scalar ? event->data.scalar.length : 0))
        return NULL;
    if (anchored)
        *map_put(&loader->anchors, name, 0, 0) = OPEN_ANCHOR;
    cJSON *node = alias    ? load_alias(loader, depth)
                  : scalar ? load_scalar(loader)
                           : load_collection(loader, depth);
    if (!node)
        return NULL;
    /* If the value contains an anchor of the same name, that later definition wins. */
    uint64_t *index = anchored ? map_find(&loader->anchors, name, 0) : NULL;
    if (index && *index == OPEN_ANCHOR)
        *index = loader->mark_count;
    loader->marks =
        make_room(loader->marks, &loader->mark_room, loader->mark_count + 1, sizeof *loader->marks);
    node->valueint = (int)loader->mark_count;
    loader->marks[loader->mark_count++] = (struct json_mark){.node = node, .value = spot};
    return node;
}

/* ---- the document ---- */

/* Returns true for the empty scalar of a document that has only markers and comments. */
static bool is_empty_document(const yaml_event_t *event)
{
    return event->type == YAML_SCALAR_EVENT && event->start_mark.index == event->end_mark.index;
}

/* Loads the file's only non-empty document. Fails if there is none, or more than one. */
static bool load_document(struct loader *loader, cJSON **root)
{
    const yaml_event_t *event = &loader->event;
    while (next_event(loader)) {
        if (event->type == YAML_STREAM_END_EVENT)
            return *root || refuse_at_position(loader, (struct spot){1, 1}, "the file is empty");
        if (event->type != YAML_DOCUMENT_START_EVENT)
            continue;
        struct spot spot = line_and_column_of(event->start_mark);
        if (!next_event(loader))
            return false;
        if (is_empty_document(event))
            continue;
        if (*root)
            return refuse_at_position(
                loader, spot, "a second YAML document begins here, but only one is allowed");
        *root = load_value(loader, 0);
        if (!*root)
            return false;
    }
    return false;
}

/* Stores each node's source position and parent in json->marks, for error messages. Nodes that were
 * copied through an alias get their own entries. */
static void assign_source_positions(struct json *json, const struct loader *loader, cJSON *node,
                                    struct json_mark mark)
{
    mark.node = node;
    mark.value = loader->marks[node->valueint].value;
    mark.key = loader->marks[node->valueint].key;
    struct json_mark inner = {.parent = (uint32_t)json->mark_count};
    node->valueint = (int)json->mark_count++;
    json->marks = make_room(json->marks, &json->mark_room, json->mark_count, sizeof *json->marks);
    json->marks[inner.parent] = mark;
    for (cJSON *child = node->child; child; child = child->next, inner.position++)
        assign_source_positions(json, loader, child, inner);
}

/* Fails if the YAML document exceeds 16 MiB once it is written as JSON. Results files and baselines
 * store it in that form. */
static bool check_size_as_json(struct json *json, struct error *error)
{
    char *text = json_text(json->root);
    json->size = max_u64(json->size, strlen(text));
    deallocate(text);
    return json->size <= SCAN_SIZE_MAX ||
           refuse(error,
                  "%.120s: the file is larger than the limit of 16 MiB when converted to JSON",
                  json->file);
}

bool json_open_yaml(struct json *json, const char *file, const char *text, size_t size,
                    struct error *error)
{
    *json = (struct json){.file = file, .size = size};
    if (size > SCAN_SIZE_MAX)
        return refuse(error, "%.120s: the file is larger than the limit of 16 MiB", file);
    struct loader loader = {
        .file = file, .text = text, .size = size, .error = error, .merged = cJSON_CreateObject()};
    bool ok = yaml_parser_initialize(&loader.parser);
    must(ok);
    yaml_parser_set_encoding(&loader.parser, YAML_UTF8_ENCODING);
    yaml_parser_set_input_string(&loader.parser, (const unsigned char *)text, size);
    ok = check_no_tag_directives(&loader) && load_document(&loader, &json->root);
    if (ok)
        assign_source_positions(json, &loader, json->root, (struct json_mark){0});
    yaml_event_delete(&loader.event);
    yaml_parser_delete(&loader.parser);
    map_close(&loader.anchors);
    cJSON_Delete(loader.merged);
    deallocate(loader.marks);
    return ok && json_keys_differ(json, error) && check_size_as_json(json, error);
}
