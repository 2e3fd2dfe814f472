#include "sim/logs/record.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "sim/logs/loose_json.h"

enum { DEPTH_MAX = 5, PATH_SIZE = 160 };

/* The known fields. A name also matches the end of a dotted name, as "pod" does
 * "kubernetes.pod". */
static const struct {
    const char *name;
    enum field_role role;
} fields[] = {
    {"log", FIELD_LINE},         /* Docker, Fluent Bit */
    {"line", FIELD_LINE},        /* Loki, Grafana */
    {"message", FIELD_LINE},     /* journal, Elasticsearch, CloudWatch, stern */
    {"@message", FIELD_LINE},    /* CloudWatch Logs Insights */
    {"textPayload", FIELD_LINE}, /* Google Cloud */
    {"_raw", FIELD_LINE},        /* Splunk */
    {"LogMessage", FIELD_LINE},  /* Azure Monitor */
    {"body", FIELD_LINE},
    {"content", FIELD_LINE},

    {"__REALTIME_TIMESTAMP", FIELD_TIME},
    {"tsNs", FIELD_TIME},
    {"timestamp", FIELD_TIME},
    {"@timestamp", FIELD_TIME},
    {"time", FIELD_TIME},
    {"_time", FIELD_TIME},
    {"timeMillis", FIELD_TIME},
    {"ts", FIELD_TIME},
    {"date", FIELD_TIME},

    {"pod", FIELD_LABEL},
    {"pod.name", FIELD_LABEL},
    {"pod_name", FIELD_LABEL},
    {"podName", FIELD_LABEL},
    {"k8s_pod_name", FIELD_LABEL},
    {"logStreamName", FIELD_LABEL},
    {"@logStream", FIELD_LABEL},
    {"_HOSTNAME", FIELD_LABEL},
    {"host.name", FIELD_LABEL},
    {"hostname", FIELD_LABEL},
    {"host", FIELD_LABEL},
    {"instance", FIELD_LABEL},
    {"node_name", FIELD_LABEL},

    {"container", FIELD_UNIT},
    {"container.name", FIELD_UNIT},
    {"container_name", FIELD_UNIT},
    {"containerName", FIELD_UNIT},
    {"compose_service", FIELD_UNIT},
    {"_SYSTEMD_UNIT", FIELD_UNIT},
    {"SYSLOG_IDENTIFIER", FIELD_UNIT},
    {"unit", FIELD_UNIT},
    {"filename", FIELD_UNIT},
    {"log.file.path", FIELD_UNIT},
};

struct field_use field_use_by_name(const char *name)
{
    size_t size = strlen(name);
    for (size_t i = 0; i < countof(fields); i++) {
        size_t known = strlen(fields[i].name);
        if (known > size || (known < size && name[size - known - 1] != '.') ||
            strcasecmp(name + size - known, fields[i].name) != 0)
            continue;
        /* Rank nested fields lower, so that a top-level "message" wins over "error.message" or
         * "log.origin.file.line". */
        size_t depth = 0;
        for (size_t j = 0; fields[i].role == FIELD_LINE && j < size; j++)
            depth += name[j] == '.';
        return (struct field_use){fields[i].role, 1 + i + depth * countof(fields)};
    }
    return (struct field_use){FIELD_NONE, 0};
}

/* Returns true if the field has a known role, and the record has no field for that role yet or only
 * a less preferred one. Lower ranks are preferred. */
static bool outranks_current_field(const struct record_fields *record, struct field_use use)
{
    return use.role && (!record->ranks[use.role] || use.rank < record->ranks[use.role]);
}

/* Stores `value` as the entry's line, time, pod or program, as `use` says. Ignores an empty value,
 * an invalid time, and a field that does not outrank the one already stored. */
void record_add_field(struct record_fields *record, struct field_use use, const char *value)
{
    struct log_entry *entry = record->entry;
    /* Kibana writes "-" for a field that a record lacks. */
    if (!outranks_current_field(record, use) || !*value || strcmp(value, "-") == 0)
        return;
    if (use.role == FIELD_TIME && !stamp_parse_field(value, &entry->received))
        return;
    if (use.role == FIELD_LINE)
        snprintf(entry->line, LINE_SIZE, "%s", value);
    if (use.role == FIELD_LABEL || use.role == FIELD_UNIT)
        snprintf(use.role == FIELD_LABEL ? entry->origin.label : entry->origin.unit, ORIGIN_SIZE,
                 "%s", value);
    record->ranks[use.role] = use.rank;
}

/* Converts a JSON array of byte values to text. journalctl writes a message that way if it has
 * control characters. */
static void decode_byte_array(const char *array, char *text, size_t room)
{
    size_t count = 0;
    for (struct json_item item; count + 1 < room && json_next(&array, &item);)
        text[count++] = (char)strtoul(item.value, NULL, 10);
    text[count] = '\0';
}

/* Decodes a JSON field's value and adds it to the record, if the field's name is known and outranks
 * the field already stored for that role. */
static void read_field_value(struct record_fields *record, const char *name, struct json_item *item)
{
    struct field_use use = field_use_by_name(name);
    const char *array = item->value;
    char value[LINE_SIZE];
    if (!outranks_current_field(record, use))
        return;
    if (*array == '[' && use.role == FIELD_LINE &&
        strspn(array + strspn(array, "[ "), "0123456789")) {
        decode_byte_array(array, value, sizeof value);
    } else {
        /* Elasticsearch's "fields" are arrays of one value. */
        if ((*array == '[' && !json_next(&array, item)) ||
            (*item->value != '"' && use.role != FIELD_TIME))
            return;
        json_copy_unescaped(item, value, sizeof value);
    }
    record_add_field(record, use, value);
}

/* Reads the fields of a JSON object, recursively. Returns the object that a program's logger (zap,
 * slog or hclog) wrote, which may be this one or a nested one. Returns NULL if there is none. */
static const char *read_object_fields(struct record_fields *record, const char *object,
                                      const char *path, size_t depth)
{
    const char *program = NULL, *at = object;
    for (struct json_item item; json_next(&at, &item);) {
        char name[PATH_SIZE];
        if (strcmp(item.key, "msg") == 0 || strcmp(item.key, "@level") == 0)
            program = object;
        snprintf(name, sizeof name, "%s%s%s", path, *path ? "." : "", item.key);
        if (*item.value != '{') {
            read_field_value(record, name, &item);
        } else if (depth < DEPTH_MAX) {
            const char *inner = read_object_fields(record, item.value, name, depth + 1);
            program = program ? program : inner;
        }
    }
    return program;
}

void record_add_json(struct record_fields *record, const char *json)
{
    read_object_fields(record, json, "", 0);
}

/* Reads Loki's ["time", "line"], or a row of Logs Insights: [{"field": "@message", "value": ..},
 * ..]. */
static void read_array_record(struct record_fields *record, const char *at)
{
    struct json_item item, name, value;
    for (size_t i = 0; json_next(&at, &item); i++) {
        if (*item.value == '"' && (i == 0 || (i == 1 && record->ranks[FIELD_TIME]))) {
            read_field_value(record, i ? "line" : "time", &item);
        } else if (*item.value == '{' && json_find(item.value, "field", &name) &&
                   json_find(item.value, "value", &value)) {
            json_copy_unescaped(&name, item.key, sizeof item.key);
            read_field_value(record, item.key, &value);
        }
    }
}

/* Returns true for a zap or hclog JSON line that no collector has wrapped. Its fields are not read
 * as metadata: a "host" field there does not name the writer. */
static bool is_bare_program_line(const char *json)
{
    return (strncmp(json, "{\"level\":", 9) == 0 || strncmp(json, "{\"@level\":", 10) == 0 ||
            strncmp(json, "{\"@caller\":", 11) == 0) &&
           (strstr(json, "\"msg\":") || strstr(json, "\"@message\":")) &&
           !strstr(json, "\"kubernetes\":");
}

enum log_record_kind record_read(const char *json, struct log_entry *entry)
{
    struct record_fields record = {.entry = entry};
    struct json_item level;
    struct stamp own;
    const char *program = NULL;
    if (*json == '[')
        read_array_record(&record, json);
    else
        program = is_bare_program_line(json) ? json : read_object_fields(&record, json, "", 0);
    /* Decide what the program itself logged:
     * - only the message field, if that has its own timestamp or nothing suggests a JSON logger;
     * - otherwise a whole JSON object, as TiKV and Log4j write. A "level" field suggests that. */
    if (record.ranks[FIELD_LINE] && (stamp_find(entry->line, &(struct date){1971, 1, 1}, &own) ||
                                     (!program && !json_find(json, "level", &level))))
        return LOG_RECORD_ENVELOPE;
    if (!program && !record.ranks[FIELD_LINE])
        return LOG_RECORD_NONE;
    snprintf(entry->line, LINE_SIZE, "%s", program ? program : json);
    return LOG_RECORD_PROGRAM;
}
