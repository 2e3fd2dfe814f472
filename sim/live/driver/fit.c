#include "sim/live/driver/fit.h"

#include <cjson/cJSON.h>
#include <string.h>

struct fitting {
    const struct server *server;
    const char *key;
    struct strs *changes;
};

/* Returns true if resetting the option `key` must also reset the option `other`. Timer options
 * depend on each other, so resetting one resets them all. */
static bool is_reset_with(const char *key, const char *other)
{
    return strcmp(key, other) == 0 || (option_is_timer(key) && option_is_timer(other));
}

/* Appends overrides that undo the unsupported option (`fitting->key`) in the JSON object
 * `options`. A boolean in cluster.raft is inverted. Any other value is removed, so that the
 * preset's value applies. A timeline entry's "set" object is removed entirely if nothing would
 * be left in it. */
static void suggest_option_reset(const struct fitting *fitting, const cJSON *options,
                                 const char *path)
{
    bool keeps_any = false;
    for (const cJSON *option = options->child; option; option = option->next)
        keeps_any |= !is_reset_with(fitting->key, option->string);
    if (!keeps_any && strcmp(options->string, "set") == 0) {
        strs_add(fitting->changes, str("%s=null", path));
        return;
    }
    for (const cJSON *option = options->child; option; option = option->next) {
        bool turns = cJSON_IsBool(option) && strcmp(path, "cluster.raft") == 0;
        const char *value = !turns ? "null" : cJSON_IsTrue(option) ? "false" : "true";
        if (is_reset_with(fitting->key, option->string))
            strs_add(fitting->changes, str("%s.%s=%s", path, option->string, value));
    }
}

/* If `options` names a preset other than the server's, appends an override that selects the
 * server's. */
static void suggest_server_preset(const struct fitting *fitting, const cJSON *options,
                                  const char *path)
{
    const char *given = cJSON_GetStringValue(json_member(options, "preset"));
    if (given && preset_find(given) != preset_find(fitting->server->preset))
        strs_add(fitting->changes, str("%s.preset=%s", path, fitting->server->preset));
}

typedef void options_visitor(const struct fitting *fitting, const cJSON *options, const char *path);

/* Calls `visit` for each per-node object in cluster.overrides, and for the "set" object of each
 * timeline or chaos entry. */
static void visit_overrides(const struct fitting *fitting, const cJSON *root,
                            options_visitor *visit)
{
    static const char *const lists[] = {"timeline", "chaos"};
    const cJSON *overrides = json_member(json_member(root, "cluster"), "overrides");
    for (const cJSON *one = overrides ? overrides->child : NULL; one; one = one->next)
        visit(fitting, one,
              str(strpbrk(one->string, ".[=") ? "%s[\"%s\"]" : "%s.%s", "cluster.overrides",
                  one->string));
    for (size_t i = 0; i < countof(lists); i++) {
        const cJSON *items = json_member(root, lists[i]);
        int index = 0;
        for (const cJSON *entry = items ? items->child : NULL; entry; entry = entry->next, index++)
            if (json_member(entry, "set"))
                visit(fitting, json_member(entry, "set"), str("%s[%d].set", lists[i], index));
    }
}

void suggest_option_overrides(const struct server *server, const cJSON *root, const char *key,
                              struct strs *changes)
{
    /* Try these fixes in order, and stop at the first that adds an override: add a missing preset;
     * reset the option in per-node overrides and timeline entries; reset it in cluster.raft; switch
     * to the server's preset. The caller then checks the scenario, and calls again if needed. */
    const struct fitting fitting = {server, key, changes};
    const cJSON *raft = json_member(json_member(root, "cluster"), "raft");
    const char *preset = raft ? cJSON_GetStringValue(json_member(raft, "preset")) : NULL;
    const size_t before = changes->count;
    if (!option_find(key))
        return;
    if (*server->preset && !preset)
        strs_add(changes, str("cluster.raft.preset=%s", server->preset));
    if (changes->count == before)
        visit_overrides(&fitting, root, suggest_option_reset);
    if (changes->count == before && raft)
        suggest_option_reset(&fitting, raft, "cluster.raft");
    if (changes->count == before && *server->preset) {
        suggest_server_preset(&fitting, raft, "cluster.raft");
        visit_overrides(&fitting, root, suggest_server_preset);
    }
}
