/* The plans that are run: the user's own with other timers, and one experiment in it. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/analysis/batch/batch.h"
#include "sim/analysis/tune/tune.h"
#include "sim/base/json.h"
#include "sim/base/quantity.h"

static void drop(cJSON *object, const char *name)
{
    cJSON_DeleteItemFromObjectCaseSensitive(object, name);
}

/* "from" and "until" of what happens again and again; of links "from" is no time but a node, which
 * may be called 1d. */
static void drop_times(const struct scenario *scenario, cJSON *object)
{
    static const char *const names[] = {"from", "until"};
    uint64_t ns;
    for (size_t i = 0; i < countof(names); i++) {
        const cJSON *value = json_member(object, names[i]);
        if (cJSON_IsString(value) && duration_parse(value->valuestring, &ns) &&
            !scenario_node(scenario, value->valuestring))
            drop(object, names[i]);
    }
    for (cJSON *child = object->child; child; child = child->next)
        if (cJSON_IsObject(child))
            drop_times(scenario, child);
}

static void keep_weather(const struct scenario *scenario, cJSON *chaos)
{
    for (int i = cJSON_GetArraySize(chaos); i-- > 0;) {
        cJSON *item = cJSON_GetArrayItem(chaos, i);
        const struct action *action = action_find(json_member(item, "do")->valuestring);
        if (action->traits & ACTION_BACKGROUND)
            drop_times(scenario, item);
        else
            cJSON_DeleteItemFromArray(chaos, i);
    }
}

static void leave_out(const struct scenario *scenario, cJSON *plan)
{
    static const char *const parts[] = {"timeline", "until", "windows",
                                        "expect",   "sweep", STRICT_KEY};
    for (size_t i = 0; i < countof(parts); i++)
        drop(plan, parts[i]);
    keep_weather(scenario, json_member(plan, "chaos"));
    for (cJSON *client = json_member(plan, "clients") ? json_member(plan, "clients")->child : NULL;
         client; client = client->next)
        drop_times(scenario, client);
}

/* Nodes that start late must start within it. */
static uint64_t whole_ns(const struct scenario *scenario, uint64_t duration_ns)
{
    uint64_t latest_ns = 0;
    for (uint32_t id = 1; id <= scenario->node_count; id++)
        if (scenario->nodes[id].start_ns > latest_ns)
            latest_ns = scenario->nodes[id].start_ns;
    return latest_ns + duration_ns;
}

/* The crash is at a random instant of a heartbeat interval, soon after the first leader serves. */
static void add_crash(struct text *timeline, const struct raft_options *timers)
{
    uint64_t heartbeat_ns = timers->heartbeat * timer_unit_ns(timers);
    text_add(timeline,
             "timeline=[{\"id\": \"tune\", \"when\": {\"record\": \"serving\"}, "
             "\"after\": {\"uniform\": [\"%" PRIu64 "ns\", \"%" PRIu64 "ns\"]}, "
             "\"do\": \"crash\", \"node\": \"leader\", \"optional\": true}]",
             3 * heartbeat_ns, 4 * heartbeat_ns);
}

bool experiment_plan(const struct scenario *scenario, const struct candidate *candidate,
                     enum experiment experiment, uint64_t duration_ns, struct scenario *plan)
{
    enum { MORE = 2 };
    struct text texts[TIMER_OPTIONS_MAX + MORE] = {{0}};
    const char *items[countof(texts)];
    struct settings settings = {.items = items};
    struct option_text options[TIMER_OPTIONS_MAX];
    uint32_t count = candidate->present ? 0 : timer_options(&candidate->timers, options);
    struct json json;
    struct error error;
    bool ok = json_open(&json, scenario->file, scenario->text, strlen(scenario->text), &error);
    must(ok);
    if (experiment != WHOLE_SCENARIO)
        leave_out(scenario, json.root);
    for (uint32_t i = 0; i < count; i++)
        text_add(&texts[i], "cluster.raft.%s=%s", options[i].key, options[i].value.text);
    if (experiment != WHOLE_SCENARIO)
        text_add(&texts[count++], "duration=%" PRIu64 "ns", whole_ns(scenario, duration_ns));
    if (experiment == CRASH_OF_LEADER)
        add_crash(&texts[count++], &candidate->timers);
    for (; settings.count < count; settings.count++)
        items[settings.count] = text_of(&texts[settings.count]);
    char *text = json_text(json.root);
    ok = variant_read(plan, scenario->file, text, &settings, &error);
    /* Not by the key "until", which is refused with topics: tune measures the Raft leader alone. */
    plan->until_failover |= experiment == CRASH_OF_LEADER;
    free(text);
    json_close(&json);
    for (uint32_t i = 0; i < count; i++)
        text_close(&texts[i]);
    return ok;
}
