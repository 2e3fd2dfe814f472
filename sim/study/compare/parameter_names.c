/* Builds readable names for the parameters of a study and their values. JSON and CSV keep the
 * paths. */
#include <stdlib.h>
#include <string.h>

#include "sim/base/paths.h"
#include "sim/scenario/settings.h"
#include "sim/study/compare/parameter.h"

/* Appends one part of a setting's path as words, such as "round trip" for "rtt". The parts
 * "cluster" and "raft" are dropped. */
static void add_readable_key(const char *key, size_t size, struct text *text)
{
    static const char *const names[][2] = {
        {"cluster", ""},       {"raft", ""},        {"pre_vote", "pre-vote"}, {"for", "duration"},
        {"at", "start"},       {"after", "delay"},  {"every", "interval"},    {"do", "action"},
        {"clients", "client"}, {"topics", "topic"}, {"rtt", "round trip"}};
    for (size_t i = 0; i < countof(names); i++)
        if (strlen(names[i][0]) == size && strncmp(key, names[i][0], size) == 0) {
            key = names[i][1];
            size = strlen(key);
        }
    text_add(text, "%s", text->count && size ? " " : "");
    for (size_t i = 0; i < size; i++)
        text_add(text, "%c", key[i] == '_' ? ' ' : key[i]);
}

/* Appends the fault's name if the path begins with an entry such as "timeline[0]". Returns the
 * rest of the path. */
static const char *add_fault_name(const char *path, const struct scenario *scenario,
                                  struct text *text)
{
    bool chaos = starts_with(path, "chaos[");
    char *end = NULL;
    if (!chaos && !starts_with(path, "timeline["))
        return path;
    uint64_t at = strtoull(strchr(path, '[') + 1, &end, 10);
    uint32_t alike = 0, number = 0;
    for (uint32_t i = 0; chaos && i < scenario->item_count; i++)
        at += !scenario->items[i].chaos;
    if (at >= scenario->item_count || *end != ']')
        return path;
    if (!end[1] || strcmp(end, "].do") == 0) { /* The action itself is what varies. */
        text_add(text, scenario->item_count > 1 ? "fault %u" : "fault", (uint32_t)at + 1);
        return end + 1;
    }
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        alike += scenario->items[i].action == scenario->items[at].action;
        number = i == at ? alike : number;
    }
    text_add(text, alike > 1 ? "%s %u" : "%s", scenario->items[at].action->name, number);
    return end + 1;
}

static bool is_node_count(const struct parameter *parameter)
{
    const char *value = parameter_value(parameter, 0);
    return setting_has_key(parameter->path, "cluster.nodes") &&
           amount_read(value, strlen(value)).unit == AMOUNT_PLAIN;
}

/* Derives a readable title from the parameter's path. An etcd or Kafka setting, such as
 * request.timeout.ms, keeps the name that its users know. */
void parameter_set_title(struct parameter *parameter, const struct scenario *scenario)
{
    const char *path = parameter->path;
    struct text words = {0};
    if (is_node_count(parameter)) {
        text_add(&words, "cluster size");
    } else if (strchr(path, '[') || starts_with(path, "cluster.") ||
               starts_with(path, "network.") || starts_with(path, "disk.") ||
               starts_with(path, "elector.")) {
        for (path = add_fault_name(path, scenario, &words); *path; path += *path != 0) {
            size_t size = strcspn(path, ".[]");
            unsigned long position = strtoul(path, NULL, 10);
            if (path[size] != ']')
                add_readable_key(path, size, &words);
            else if (position)
                text_add(&words, " %lu", position + 1);
            path += size;
        }
    }
    const char *title = str_take(&words);
    parameter->title = str_escaped(*title ? title : parameter->path);
}

/* Returns true if this value of a parameter is "true" or "false". */
bool parameter_is_boolean(const char *value)
{
    return strcmp(value, "true") == 0 || strcmp(value, "false") == 0;
}

bool is_parameter_named_in_labels(const struct parameter *parameter)
{
    return parameter->of_files || is_node_count(parameter) ||
           parameter_is_boolean(parameter_value(parameter, 0));
}

/* Returns true if the list holds two ascending amounts with the same unit. */
static bool is_interval(const char *list)
{
    size_t size = strcspn(++list, ",]");
    if (list[size] != ',')
        return false;
    const char *second = list + size + 1 + strspn(list + size + 1, " ");
    struct amount low = amount_read(list, size), high = amount_read(second, strcspn(second, "]"));
    return low.unit != AMOUNT_NONE && low.unit == high.unit && low.number <= high.number;
}

const char *parameter_plain_value_text(const char *value)
{
    if (parameter_is_boolean(value))
        return *value == 't' ? "on" : "off";
    struct text plain = {0};
    bool quoted = false, interval = false;
    for (const char *at = value; strchr("[{\"", *value) && *at; at++) {
        if (*at == '"')
            quoted = !quoted;
        else if (quoted || !strchr("[]{}:, ", *at))
            text_bytes(&plain, at, 1);
        else if (*at == ',')
            text_add(&plain, interval ? "-" : at[-1] == ']' || at[-1] == '}' ? "; " : ", ");
        else if (*at == ':')
            text_add(&plain, " ");
        else if (*at != ' ')
            interval = *at == '[' && is_interval(at);
    }
    return plain.count ? str_take(&plain) : value;
}

const char *parameter_label_text(const struct parameter *parameter, const char *value)
{
    const char *nodes = strcmp(value, "1") == 0 ? "node" : "nodes";
    return JOIN(" ", parameter_is_boolean(value) ? parameter->title : "",
                str_escaped(parameter_plain_value_text(value)),
                is_node_count(parameter) ? nodes : IF(parameter->in_ms, "ms"));
}

const char *parameter_setting_text(const struct parameter *parameter, const char *value)
{
    bool label_suffices =
        parameter->of_files || parameter_is_boolean(value) || is_node_count(parameter);
    return JOIN(" = ", label_suffices ? "" : parameter->title,
                parameter_label_text(parameter, value));
}
