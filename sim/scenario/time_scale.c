#include "sim/scenario/time_scale.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>

#include "sim/base/quantity.h"
#include "sim/base/str.h"
#include "sim/base/text.h"

#define NOTE "The file's times are multiplied by "

enum { MILLION = 1000000 };

static bool is_from_file(const struct json *json, const cJSON *value)
{
    return json->marks[value->valueint].setting == 0;
}

/* Gives a string or number a new text, which the value then owns. */
static void replace_text(cJSON *value, struct text *text)
{
    deallocate(value->valuestring);
    value->valuestring = text->data;
}

static uint64_t scaled(uint64_t value, double factor, uint64_t limit)
{
    return (uint64_t)fmin(round((double)value * factor), (double)limit);
}

/* Scales each time such as "5s", "-5s" or "<= 5s", at any depth. */
// NOLINTNEXTLINE(misc-no-recursion): the parser limits JSON nesting to SCAN_DEPTH_MAX
static void scale_times(const struct json *json, cJSON *value, double factor)
{
    for (cJSON *child = value->child; child; child = child->next)
        scale_times(json, child, factor);
    if (!cJSON_IsString(value) || !is_from_file(json, value))
        return;
    int prefix = (int)strspn(value->valuestring, "<>=!- ");
    uint64_t ns;
    if (!duration_parse(value->valuestring + prefix, &ns))
        return;
    struct text text = {0};
    text_add(&text, "%.*s%s", prefix, value->valuestring,
             duration_write(scaled(ns, factor, NS_MAX)).text);
    replace_text(value, &text);
}

/* A longer run has more events, because heartbeats need not slow down with the timeout. */
static void raise_max_events(const struct json *json, double factor)
{
    cJSON *limit = json_member(json->root, "max_events");
    int64_t count;
    if (factor < 1 || !json_number(limit) || !is_from_file(json, limit) ||
        !whole_parse(json_number(limit), &count) || count < 0)
        return;
    struct text text = {0};
    text_add(&text, "%" PRIu64, scaled((uint64_t)count, factor, WHOLE_MAX));
    replace_text(limit, &text);
}

static void add_to_description(struct json *json, const cJSON *key, const char *sentence)
{
    cJSON *description = json_member(json->root, "description");
    if (!description)
        description = json_add(json, json->root, "description", cJSON_CreateString(""), key);
    if (!cJSON_IsString(description))
        return;
    struct text text = {0};
    text_add(&text, "%s", SENTENCES(description->valuestring, sentence));
    replace_text(description, &text);
}

const char *time_scale_factor(const char *description)
{
    const char *note = strstr(description, NOTE);
    const char *factor = note ? note + strlen(NOTE) : "";
    return str("%.*s", (int)strcspn(factor, " "), factor);
}

void time_scale_apply(struct json *json, uint64_t timeout_ns)
{
    cJSON *key = json_member(json->root, TIME_SCALE_KEY);
    uint64_t written_ns;
    if (!cJSON_IsString(key) || !duration_parse(key->valuestring, &written_ns) || written_ns == 0)
        return;
    /* A factor of two digits keeps the times readable. */
    uint64_t millionths =
        round_near(scaled(MILLION, (double)timeout_ns / (double)written_ns, WHOLE_MAX), 2);
    if (millionths != MILLION) {
        double factor = (double)millionths / MILLION;
        for (cJSON *part = json->root->child; part; part = part->next)
            if (strcmp(part->string, "cluster") != 0 && strcmp(part->string, "name") != 0 &&
                strcmp(part->string, "objectives") != 0)
                scale_times(json, part, factor);
        raise_max_events(json, factor);
        add_to_description(json, key, str(NOTE "%g to suit the election timeout.", factor));
    }
    cJSON_DeleteItemFromObjectCaseSensitive(json->root, TIME_SCALE_KEY);
}

// NOLINTNEXTLINE(misc-no-recursion): as scale_times
static void scale_times_at_key(const struct json *json, cJSON *value, const char *key,
                               double factor)
{
    for (cJSON *child = value ? value->child : NULL; child; child = child->next)
        if (child->string && strcmp(child->string, key) == 0)
            scale_times(json, child, factor);
        else
            scale_times_at_key(json, child, key, factor);
}

void time_scale_links_and_disks(struct json *json, uint64_t needed_ns, uint64_t limit_ns)
{
    uint64_t millionths = (uint64_t)(MILLION * ((double)limit_ns / (double)needed_ns));
    double factor = (double)round_down(millionths, 2) / MILLION;
    scale_times_at_key(json, json_member(json->root, "network"), "latency", factor);
    scale_times_at_key(json, json_member(json->root, "disk"), "fsync", factor);
    add_to_description(json, json_member(json->root, "cluster"),
                       "Its links and disks are sped up to suit the library's longest round trip.");
}
