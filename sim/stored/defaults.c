#include "sim/stored/defaults.h"

#include <string.h>

#include "sim/backends/backend.h"
#include "sim/base/object.h"
#include "sim/base/paths.h"
#include "sim/scenario/preset.h"
#include "sim/stored/origin.h"

static bool has_kafka_preset(const cJSON *cluster)
{
    const char *preset = cJSON_GetStringValue(json_member(json_member(cluster, "raft"), "preset"));
    return preset && (starts_with(preset, "kraft") || starts_with(preset, "kafka"));
}

static bool names_library(const cJSON *nodes)
{
    const char *name = cJSON_GetStringValue(json_member(nodes, "backend"));
    for (size_t i = 0; name && i < backend_count(); i++)
        if (strcmp(backend_at(i)->name, name) == 0)
            return false;
    return name != NULL;
}

static bool runs_library(const cJSON *cluster)
{
    const cJSON *one;
    cJSON_ArrayForEach(one, json_member(cluster, "overrides"))
    {
        if (names_library(one))
            return true;
    }
    return names_library(cluster);
}

/* Returns true if the scenario asks for TCP, and its system got its own connections in 2.0. */
static bool had_plain_connections(const cJSON *plan)
{
    static const char *const since_2_0[] = {"dqlite", "kudu",     "logcabin",
                                            "nats",   "redpanda", "tikv"};
    const cJSON *raft = json_member(json_member(plan, "cluster"), "raft");
    const char *name = cJSON_GetStringValue(json_member(raft, "preset"));
    const char *transport =
        cJSON_GetStringValue(json_member(json_member(plan, "network"), "transport"));
    const struct preset *preset = name ? preset_find(name) : NULL;
    if (!preset || !transport || strcmp(transport, "tcp") != 0)
        return false;
    for (size_t i = 0; i < countof(since_2_0); i++)
        if (strcmp(connection_style_of(preset->name)->name, since_2_0[i]) == 0)
            return true;
    return false;
}

/* Returns NULL if the default is unknown. */
static const char *default_of_release(const char *version, const cJSON *plan,
                                      enum default_kind kind)
{
    const cJSON *cluster = json_member(plan, "cluster");
    switch (kind) {
    case DEFAULT_TRANSPORT: /* a library could ask for TCP, and no file says whether it did */
        return runs_library(cluster) ? NULL : "messages";
    case DEFAULT_CONNECTIONS:
        return had_plain_connections(plan) ? "plain" : NULL;
    case DEFAULT_LINK_BOTH:
    case DEFAULT_BLOCKING_SENDS:
        return "false";
    case DEFAULT_ELECTOR:
        return has_kafka_preset(cluster) && !release_is_before(version, 0, 5) ? "kraft" : "fixed";
    case DEFAULT_KEEPALIVE:
        return "0s";
    case DEFAULT_WRITE_ASK:
    case DEFAULT_READ_ASK:
        break;
    }
    return "leader";
}

cJSON *defaults_of_release(const char *version, const char *scenario_text)
{
    cJSON *plan = cJSON_Parse(scenario_text), *defaults = cJSON_CreateObject();
    const struct unset_keys keys = find_unset_keys(plan);
    for (const struct unset_key *key = keys.items; key < keys.items + keys.count; key++) {
        const char *value = default_of_release(version, plan, key->kind);
        ADD_KEYS(defaults, KEY_IF(value, key->path, value));
    }
    cJSON_Delete(plan);
    return defaults;
}

struct changed_defaults find_changed_defaults(const char *scenario_text, const cJSON *recorded,
                                              const struct scenario *today)
{
    struct changed_defaults changed = {0};
    cJSON *plan = cJSON_Parse(scenario_text), *current = today ? scenario_defaults(today) : NULL;
    const struct unset_keys keys = find_unset_keys(plan);
    for (const struct unset_key *key = keys.items; key < keys.items + keys.count; key++) {
        const char *then = cJSON_GetStringValue(json_member(recorded, key->path));
        const char *now = cJSON_GetStringValue(json_member(current, key->path));
        if (!then || strcmp(then, now ? now : DEFAULT_USUAL_CLIENT) == 0)
            continue;
        changed.items = str_scope_grow(changed.items, changed.count, sizeof *changed.items);
        changed.items[changed.count++] = (struct changed_default){
            key->path, str("%s", then), now ? str("%s", now) : NULL, str("%s=%s", key->path, then)};
    }
    cJSON_Delete(current);
    cJSON_Delete(plan);
    return changed;
}
