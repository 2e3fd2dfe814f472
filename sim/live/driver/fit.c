#include "sim/live/driver/fit.h"

#include <cjson/cJSON.h>
#include <string.h>

struct fitting {
    const struct server *server;
    const char *key;
    struct text *changes;
};

void fit_add(struct text *changes, const char *path, const char *key, const char *value)
{
    text_add(changes, "%s%s%s=%s", path, *key ? "." : "", key, value);
    text_bytes(changes, "", 1);
}

static bool is_option(const char *key)
{
    for (size_t i = 0; i < option_count(); i++)
        if (strcmp(option_at(i)->name, key) == 0)
            return true;
    return false;
}

/* Returns true if `other` must be reset together with `key`. Timers depend on each other, so they
 * are all reset if one is. */
static bool is_reset_with(const char *key, const char *other)
{
    return strcmp(key, other) == 0 || (option_is_timer(key) && option_is_timer(other));
}

/* Adds the changes that undo the unsupported option. A cluster-wide boolean is inverted; any other
 * value is removed, so that the preset's value applies. An item's "set" that would be left empty is
 * removed. */
static void reset_option(const struct fitting *fitting, const cJSON *options, const char *path)
{
    bool keeps_any = false;
    for (const cJSON *option = options->child; option; option = option->next)
        keeps_any |= !is_reset_with(fitting->key, option->string);
    if (!keeps_any && strcmp(options->string, "set") == 0) {
        fit_add(fitting->changes, path, "", "null");
        return;
    }
    for (const cJSON *option = options->child; option; option = option->next) {
        bool turns = cJSON_IsBool(option) && strcmp(path, "cluster.raft") == 0;
        if (is_reset_with(fitting->key, option->string))
            fit_add(fitting->changes, path, option->string,
                    !turns                 ? "null"
                    : cJSON_IsTrue(option) ? "false"
                                           : "true");
    }
}

static void change_preset(const struct fitting *fitting, const cJSON *options, const char *path)
{
    const char *given = cJSON_GetStringValue(json_member(options, "preset"));
    if (given && preset_find(given) != preset_find(fitting->server->preset))
        fit_add(fitting->changes, path, "preset", fitting->server->preset);
}

typedef void options_visitor(const struct fitting *fitting, const cJSON *options, const char *path);

/* Visits the options of single nodes and those that items set. */
static void visit_overrides(const struct fitting *fitting, const cJSON *root,
                            options_visitor *visit)
{
    static const char *const lists[] = {"timeline", "chaos"};
    const cJSON *overrides = json_member(json_member(root, "cluster"), "overrides");
    struct text path = {0};
    for (const cJSON *one = overrides ? overrides->child : NULL; one; one = one->next) {
        text_clear(&path);
        text_add(&path, strpbrk(one->string, ".[=") ? "%s[\"%s\"]" : "%s.%s", "cluster.overrides",
                 one->string);
        visit(fitting, one, text_of(&path));
    }
    for (size_t i = 0; i < countof(lists); i++) {
        const cJSON *items = json_member(root, lists[i]);
        int index = 0;
        for (const cJSON *item = items ? items->child : NULL; item; item = item->next) {
            text_clear(&path);
            text_add(&path, "%s[%d].set", lists[i], index++);
            if (json_member(item, "set"))
                visit(fitting, json_member(item, "set"), text_of(&path));
        }
    }
    text_close(&path);
}

/* Tries the smallest change first. The caller checks the scenario again, and calls this for the
 * next change if needed. */
void fit_option(const struct server *server, const cJSON *root, const char *key,
                struct text *changes)
{
    const struct fitting fitting = {server, key, changes};
    const cJSON *raft = json_member(json_member(root, "cluster"), "raft");
    const char *preset = raft ? cJSON_GetStringValue(json_member(raft, "preset")) : NULL;
    const size_t before = changes->count;
    if (!is_option(key))
        return;
    if (*server->preset && !preset)
        fit_add(changes, "cluster.raft", "preset", server->preset);
    if (changes->count == before)
        visit_overrides(&fitting, root, reset_option);
    if (changes->count == before && raft)
        reset_option(&fitting, raft, "cluster.raft");
    if (changes->count == before && *server->preset) {
        change_preset(&fitting, raft, "cluster.raft");
        visit_overrides(&fitting, root, change_preset);
    }
}
