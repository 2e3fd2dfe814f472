#include "sim/scenario/bind.h"

#include <stdio.h>
#include <string.h>

#include "sim/base/escape.h"
#include "sim/base/input.h"
#include "sim/base/json_yaml.h"
#include "sim/base/paths.h"
#include "sim/base/quantity.h"
#include "sim/base/text.h"

/* ---- usable values ---- */

static bool has_errors(const struct reader *reader)
{
    return reader->errors && reader->errors->count;
}

bool note_usable(const struct reader *reader, const cJSON *value, bool ok)
{
    if (!ok && reader->errors)
        reader->errors->failures++;
    return reader->json->marks[value->valueint].is_usable = ok;
}

static bool path_is_usable(const struct json *json, const cJSON *object, const char *path)
{
    const cJSON *member = json_step(object, &path);
    if (!member)
        return cJSON_IsObject(object) && !json->marks[object->valueint].has_unknown_key;
    return *path == '.' ? path_is_usable(json, member, path + 1)
                        : json->marks[member->valueint].is_usable;
}

bool is_usable(const struct reader *reader, const cJSON *object, const char *paths)
{
    for (; has_errors(reader) && *paths; paths += *paths == ' ') {
        if (!path_is_usable(reader->json, object ? object : reader->json->root, paths))
            return false;
        paths += strcspn(paths, " ");
    }
    return true;
}

bool nodes_are_usable(const struct reader *reader)
{
    return reader->scenario->node_count && is_usable(reader, NULL, "cluster.nodes");
}

bool members_are_usable(const struct reader *reader)
{
    return nodes_are_usable(reader) && !reader->lacks_members;
}

bool topics_are_usable(const struct reader *reader)
{
    return !reader->lacks_topics && is_usable(reader, NULL, "topics");
}

/* ---- errors ---- */

const char *example_hint(const struct reader *reader)
{
    if (reader->action && reader->action->example)
        return str("; example: {\"%s\": \"5s\", \"do\": \"%s\", %s",
                   reader->example && strcmp(reader->example->name, "chaos") == 0 ? "every" : "at",
                   reader->action->name, reader->action->example + 1);
    return IF(reader->example, "; example: \"%s\": %s", reader->example->name,
              reader->example->example);
}

static void record_error(const struct reader *reader, const struct place *place, const char *format,
                         va_list arguments)
{
    struct error error;
    refuse_place(&error, reader->json->file, place, format, arguments);
    if (reader->errors)
        error_list_add(reader->errors, place, &error, reader->error);
    else
        *reader->error = error;
}

bool refuse_item(const struct reader *reader, const struct item *item, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    record_error(reader, &item->place, format, arguments);
    va_end(arguments);
    return false;
}

cJSON *raft_in(const struct json *json)
{
    return json_member(json_member(json->root, "cluster"), "raft");
}

bool refuse_value(const struct reader *reader, const cJSON *value, const char *format, ...)
{
    struct place place;
    va_list arguments;
    json_place(reader->json, value, false, &place);
    va_start(arguments, format);
    record_error(reader, &place, format, arguments);
    va_end(arguments);
    return false;
}

bool refuse_key(const struct reader *reader, const cJSON *value, const char *format, ...)
{
    struct place place;
    va_list arguments;
    json_place(reader->json, value, true, &place);
    va_start(arguments, format);
    record_error(reader, &place, format, arguments);
    va_end(arguments);
    return false;
}

bool refuse_unsupported(const struct reader *reader, const cJSON *value, bool key,
                        const char *format, ...)
{
    char *why = reader->scenario->unsupported, raw[sizeof reader->scenario->unsupported];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(raw, sizeof raw, format, arguments);
    va_end(arguments);
    if (!has_errors(reader))
        escape_into(why, sizeof raw, raw);
    return (key ? refuse_key : refuse_value)(reader, value, "%s", raw);
}

bool refuse_got(const struct reader *reader, const cJSON *value, const char *expected)
{
    bool glued = starts_with(expected, "an object") && cJSON_IsString(value) &&
                 yaml_key_lacks_space(value->valuestring);
    bool of_shape = (starts_with(expected, "an object") || strstr(expected, " list")) &&
                    !strstr(expected, "such as");
    return refuse_value(reader, value, "expected %s, got %s%s", expected, json_shown(value).text,
                        glued      ? "; in YAML, " YAML_NEEDS_BLANK
                        : of_shape ? example_hint(reader)
                                   : "");
}

bool refuse_no_name(const struct reader *reader, const cJSON *value, const char *expected)
{
    bool typed = reader->json->marks[value->valueint].setting; /* a shell takes quotes away */
    const char *quote = typed ? "'\"" : "\"", *end = typed ? "\"'" : "\"";
    if (!json_number(value) && !cJSON_IsBool(value) && !cJSON_IsNull(value))
        return refuse_got(reader, value, expected);
    return refuse_value(reader, value, "expected %s, got %s; put the name in quotes, as in %s%s%s",
                        expected, json_shown(value).text, quote, json_shown(value).text, end);
}

/* ---- one value of each kind ---- */

static bool refuse_kind(const struct reader *reader, const cJSON *value, enum field_kind kind)
{
    return refuse_got(reader, value, field_kind_info(kind)->expected);
}

bool bind_text(struct reader *reader, const cJSON *value, char **member)
{
    if (!cJSON_IsString(value) || !*value->valuestring)
        return refuse_got(reader, value, "a non-empty string");
    must(*member == NULL);
    *member = copy_text(value->valuestring);
    return true;
}

/* A number without a unit is read as text, so that the refusal shows how to write it. */
static const char *duration_text(const cJSON *value)
{
    return cJSON_IsString(value) ? value->valuestring : json_number(value);
}

bool means_duration(const cJSON *value)
{
    const char *text = duration_text(value);
    return text && *text >= '0' && *text <= '9';
}

/* Refuses a number without a unit if its key named one, so that the hint has the same unit. */
static bool check_unit_of_key(const struct reader *reader, const cJSON *value)
{
    for (const cJSON *outer = value; outer && json_number(value);
         outer = json_parent(reader->json, outer)) {
        const char *unit = reader->json->marks[outer->valueint].unit;
        if (*unit)
            return refuse_value(reader, value, "missing unit: write \"%.40s%s\"",
                                json_number(value), unit);
    }
    return true;
}

bool bind_duration(struct reader *reader, const cJSON *value, uint64_t *member)
{
    struct error error;
    const char *text = duration_text(value);
    if (!text)
        return refuse_kind(reader, value, FIELD_DURATION);
    return check_unit_of_key(reader, value) &&
           (duration_read(text, member, &error) || refuse_value(reader, value, "%s", error.text));
}

/* For a refusal of a value that would do as a number: "5" instead of 5. */
static const char *quotes_hint(const cJSON *value)
{
    const char *text = cJSON_IsString(value) ? value->valuestring : "";
    const char *end;
    struct decimal decimal;
    return decimal_parse(text, &end, &decimal) && !*end ? "; write it without quotes" : "";
}

static bool bind_bool(struct reader *reader, const cJSON *value, bool *member)
{
    *member = cJSON_IsTrue(value);
    return cJSON_IsBool(value) || refuse_kind(reader, value, FIELD_BOOL);
}

static bool bind_count(struct reader *reader, const struct field *field, const cJSON *value,
                       uint64_t *member)
{
    int64_t whole;
    const char *number = json_number(value);
    uint64_t high = field->high ? field->high : WHOLE_MAX;
    if (!number || !whole_parse(number, &whole) || whole < 0 || (uint64_t)whole < field->low ||
        (uint64_t)whole > high)
        return refuse_value(reader, value, "expected a whole number from %llu to %llu, got %s%s",
                            (unsigned long long)field->low, (unsigned long long)high,
                            json_shown(value).text, quotes_hint(value));
    *member = (uint64_t)whole;
    return true;
}

bool bind_positive(struct reader *reader, const cJSON *value, void *member)
{
    static const struct field field = {.kind = FIELD_COUNT, .low = 1, .high = UINT32_MAX};
    uint64_t count = 0;
    bool ok = bind_count(reader, &field, value, &count);
    *(uint32_t *)member = (uint32_t)count;
    return ok;
}

bool bind_seed(struct reader *reader, const cJSON *value, void *member)
{
    const char *text = cJSON_IsString(value) ? value->valuestring : json_number(value);
    return (text && seed_parse(text, member)) ||
           refuse_got(reader, value,
                      "a whole number below 2^53, or 4 to 64 hexadecimal digits in quotes");
}

/* Refuses a percentage under a key that takes parts per million. */
static bool check_ppm(const struct reader *reader, const struct field *field, const cJSON *value)
{
    const char *text = cJSON_IsString(value) ? value->valuestring : "", *end;
    bool negative = *text == '-';
    struct decimal percent;
    uint64_t ppm;
    if (!strstr(field->name, "ppm") || !is_percent(text + negative) ||
        !decimal_parse(text + negative, &end, &percent) || !decimal_units(&percent, 10000, &ppm))
        return true;
    return refuse_value(reader, value, "expected parts per million, got %s; write %s%llu",
                        json_shown(value).text, negative ? "-" : "", (unsigned long long)ppm);
}

static bool bind_integer(struct reader *reader, const struct field *field, const cJSON *value,
                         int64_t *member)
{
    const char *number = json_number(value);
    int64_t high = (int64_t)(field->high ? field->high : WHOLE_MAX);
    int64_t low = field->low ? -(int64_t)field->low : -high;
    if (!number || !whole_parse(number, member) || *member < low || *member > high)
        return refuse_value(reader, value, "expected a whole number from %lld to %lld, got %s%s",
                            (long long)low, (long long)high, json_shown(value).text,
                            quotes_hint(value));
    return true;
}

static bool bind_signed_duration(struct reader *reader, const cJSON *value, int64_t *member)
{
    struct error error;
    const char *text = duration_text(value);
    if (!text)
        return refuse_kind(reader, value, FIELD_SIGNED_DURATION);
    return check_unit_of_key(reader, value) && (signed_duration_read(text, member, &error) ||
                                                refuse_value(reader, value, "%s", error.text));
}

/* The text of a number, or of a percentage, which stands in quotes; else NULL. */
static const char *number_text(const cJSON *value)
{
    bool percent = cJSON_IsString(value) && is_percent(value->valuestring);
    return percent ? value->valuestring : json_number(value);
}

static bool bind_probability(struct reader *reader, const cJSON *value, uint64_t *member)
{
    const char *number = number_text(value);
    return (number && probability_parse(number, member)) ||
           refuse_value(reader, value, "expected %s, got %s%s",
                        field_kind_info(FIELD_PROBABILITY)->expected, json_shown(value).text,
                        quotes_hint(value));
}

bool bind_factor(struct reader *reader, const cJSON *value, uint64_t *member)
{
    const char *number = number_text(value);
    return (number && factor_parse(number, member)) ||
           refuse_value(reader, value, "expected %s, got %s%s",
                        field_kind_info(FIELD_FACTOR)->expected, json_shown(value).text,
                        quotes_hint(value));
}

static bool bind_choice(struct reader *reader, const struct field *field, const cJSON *value,
                        uint32_t *member)
{
    struct suggestion suggestion = {.word = cJSON_IsString(value) ? value->valuestring : ""};
    struct strs known = {0};
    for (uint32_t i = 0; field->choices[i]; i++)
        if (strcmp(field->choices[i], suggestion.word) == 0) {
            *member = i;
            return true;
        }
    for (uint32_t i = 0; field->choices[i]; i++) {
        suggest_try(&suggestion, field->choices[i]);
        strs_add(&known, str("\"%s\"", field->choices[i]));
    }
    return refuse_value(reader, value, "expected one of %s, got %s%s", strs_join(known, ", "),
                        json_shown(value).text, suggest_hint(&suggestion).text);
}

bool bind_list(struct reader *reader, const cJSON *value, size_t most, uint32_t *count)
{
    if (!cJSON_IsArray(value) || !value->child)
        return refuse_got(reader, value, "a non-empty list");
    return bind_any_list(reader, value, most, count);
}

bool bind_any_list(struct reader *reader, const cJSON *value, size_t most, uint32_t *count)
{
    if (!cJSON_IsArray(value))
        return refuse_got(reader, value, "a list");
    size_t size = (size_t)cJSON_GetArraySize(value);
    if (most && size > most)
        return refuse_value(reader, value, "expected a list of at most %zu items, got %zu", most,
                            size);
    *count = (uint32_t)size;
    return true;
}

void correct_missing_list(struct reader *reader, const cJSON *value, const struct field *fields)
{
    while (fields->name && !json_member(value, fields->name))
        fields++;
    if (!fields->name || !cJSON_IsObject(value))
        return;
    refuse_value(reader, value, "expected a list, got an object; write it as [{...}]");
    struct json_mark mark = reader->json->marks[value->valueint];
    cJSON *list = mark.node, *entry = cJSON_CreateObject();
    mark.parent = (uint32_t)list->valueint;
    mark.position = 0;
    json_adopt(reader->json, entry, &mark);
    entry->child = list->child;
    for (const cJSON *member = entry->child; member; member = member->next)
        reader->json->marks[member->valueint].parent = (uint32_t)entry->valueint;
    list->child = NULL;
    list->type = cJSON_Array | (list->type & cJSON_StringIsConst);
    must(cJSON_AddItemToArray(list, entry));
}

static bool bind_range(struct reader *reader, const cJSON *value, uint64_t *member)
{
    if (!cJSON_IsArray(value) || cJSON_GetArraySize(value) != 2)
        return refuse_kind(reader, value, FIELD_RANGE);
    bool ok = bind_duration(reader, value->child, &member[0]);
    if (!should_continue(reader, ok) || !bind_duration(reader, value->child->next, &member[1]) ||
        !ok)
        return false;
    return member[0] <= member[1] ||
           refuse_value(reader, value, "expected [min, max], but max is below min");
}

bool bind_value(struct reader *reader, const struct field *field, const cJSON *value, void *target)
{
    void *member = (char *)target + field->offset;
    switch (field->kind) {
    case FIELD_TEXT:
        return bind_text(reader, value, member);
    case FIELD_BOOL:
        return bind_bool(reader, value, member);
    case FIELD_COUNT:
        return bind_count(reader, field, value, member);
    case FIELD_INTEGER:
        return check_ppm(reader, field, value) && bind_integer(reader, field, value, member);
    case FIELD_DURATION:
        return bind_duration(reader, value, member);
    case FIELD_SIGNED_DURATION:
        return bind_signed_duration(reader, value, member);
    case FIELD_PROBABILITY:
        return bind_probability(reader, value, member);
    case FIELD_FACTOR:
        return bind_factor(reader, value, member);
    case FIELD_CHOICE:
        return bind_choice(reader, field, value, member);
    case FIELD_DISTRIBUTION:
        return bind_distribution(reader, value, member);
    case FIELD_RTT:
        return bind_rtt(reader, value, member);
    case FIELD_TARGETS:
        return bind_targets(reader, value, member);
    case FIELD_SIDES:
        return bind_sides(reader, value, member);
    case FIELD_KINDS:
        return bind_kinds(reader, value, member);
    case FIELD_NODES:
        return bind_nodes(reader, value, member);
    case FIELD_OPTIONS:
        return bind_options(reader, value, member);
    case FIELD_RANGE:
        return bind_range(reader, value, member);
    case FIELD_SPECIAL:
        return field->read(reader, value, member);
    }
    must(field->kind <= FIELD_SPECIAL);
    return false;
}

/* ---- objects ---- */

/* Of a key that stands in two tables, the first takes durations and the second all else: the
 * `from` of chaos is a time, that of a link its senders. */
static bool is_its_own(const struct scenario *scenario, const struct field *others, bool first,
                       const cJSON *value)
{
    uint64_t ns;
    const char *text = cJSON_IsString(value) ? value->valuestring : "";
    return !field_find(others, value->string) ||
           (duration_parse(text, &ns) && !scenario_node(scenario, text)) == first;
}

static bool refuse_missing(const struct reader *reader, const cJSON *object,
                           const struct field *field)
{
    struct reader inner = *reader;
    if (field->example)
        inner.example = field;
    if (!is_usable(reader, object, field->name))
        return false;
    return refuse_value(
        reader, object, "missing key \"%s\" (%s)%s%s", field->name, field->help,
        field->kind == FIELD_KINDS
            ? "; to drop all messages, use the action cut, or loss for a share of them"
            : "",
        example_hint(&inner));
}

/* A round trip fills the same distribution as an earlier row, so only one of them may be given. */
static bool check_rtt(const struct reader *reader, const cJSON *object, const struct field *first,
                      const struct field *rtt)
{
    for (const struct field *field = first; field < rtt; field++)
        if (field->offset == rtt->offset && json_member(object, field->name))
            return refuse_key(reader, json_member(object, rtt->name),
                              "expected \"%s\" or \"%s\", got both", field->name, rtt->name);
    return true;
}

static bool bind_member(struct reader *reader, const struct field *field, const cJSON *value,
                        void *target)
{
    const struct field *outer = reader->example;
    if (field->example)
        reader->example = field;
    bool ok = bind_value(reader, field, value, target);
    reader->example = outer;
    if (ok && field->given)
        *(bool *)((char *)target + field->given) = true;
    return note_usable(reader, value, ok);
}

static bool bind_rows(struct reader *reader, const cJSON *object, const struct binding *binding,
                      const struct field *others, bool first)
{
    bool ok = true;
    for (const struct field *field = binding->fields;
         field && field->name && should_continue(reader, ok); field++) {
        const cJSON *value = json_member(object, field->name);
        if (!value && field->required)
            ok &= refuse_missing(reader, object, field);
        else if (value && is_its_own(reader->scenario, others, first, value))
            ok &= (field->kind != FIELD_RTT || check_rtt(reader, object, binding->fields, field)) &&
                  bind_member(reader, field, value, binding->target);
    }
    return ok;
}

bool bind_members(struct reader *reader, const cJSON *object, const struct binding *bindings,
                  size_t count)
{
    bool ok = true;
    for (size_t i = 0; i < count && should_continue(reader, ok); i++)
        ok &=
            bind_rows(reader, object, &bindings[i], count > 1 ? bindings[!i].fields : NULL, i == 0);
    return ok;
}

bool bind_object(struct reader *reader, const cJSON *object, const struct binding *bindings,
                 size_t count)
{
    must(count <= BINDINGS_MAX);
    if (!cJSON_IsObject(object))
        return refuse_got(reader, object, "an object");
    struct keys keys = {.tables = {bindings[0].fields, count > 1 ? bindings[1].fields : NULL}};
    bool ok = check_for_unknown_keys(reader, object, &keys);
    return should_continue(reader, ok) && bind_members(reader, object, bindings, count) && ok;
}

bool bind_fields(struct reader *reader, const cJSON *object, const struct field *fields,
                 void *target)
{
    return bind_object(reader, object, &(struct binding){fields, target}, 1);
}

static void close_targets(struct targets *targets)
{
    deallocate(targets->items);
    *targets = (struct targets){0};
}

static void close_sides(struct sides *sides)
{
    for (uint32_t i = 0; i < sides->count; i++)
        close_targets(&sides->items[i]);
    deallocate(sides->items);
    *sides = (struct sides){0};
}

static void close_changes(struct option_changes **changes)
{
    if (*changes)
        options_close(*changes);
    deallocate(*changes);
    *changes = NULL;
}

void bind_close(const struct field *fields, void *target)
{
    for (const struct field *field = fields; field && field->name; field++) {
        void *member = (char *)target + field->offset;
        if (field->kind == FIELD_TEXT)
            deallocate(*(char **)member);
        else if (field->kind == FIELD_DISTRIBUTION)
            distribution_close(member);
        else if (field->kind == FIELD_TARGETS)
            close_targets(member);
        else if (field->kind == FIELD_SIDES)
            close_sides(member);
        else if (field->kind == FIELD_OPTIONS)
            close_changes(member);
    }
}

char *path_beside(const char *file, const char *name)
{
    struct text path = {0};
    const char *slash = strrchr(file, '/');
    if (name[0] != '/' && slash && !input_is_descriptor(file))
        text_bytes(&path, file, (size_t)(slash + 1 - file));
    text_add(&path, "%s", name);
    return path.data;
}

bool is_from_flag(const struct json *json, const cJSON *value)
{
    return value && json->marks[value->valueint].setting != 0;
}

char *path_given(const struct json *json, const cJSON *value)
{
    return is_from_flag(json, value) ? copy_text(value->valuestring)
                                     : path_beside(json->file, value->valuestring);
}
