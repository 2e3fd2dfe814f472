/* Tests, without any server, that `raftsim live` is ready for every action that it accepts. */
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/paths.h"
#include "sim/live/driver/accept.h"
#include "sim/live/driver/parts.h"
#include "tests/unit/unit.h"

#define ROW(name) &system_##name,
static const struct system *const systems[] = {
#include "sim/live/servers/servers.def"
};
#undef ROW
enum { SYSTEM_COUNT = sizeof systems / sizeof systems[0] };

/* ---- tables of hooks ---- */

typedef void (*any_hook)(void);

/* Fails if a function pointer between the offsets `first` and `end` of the table is NULL. This
 * reads the table's memory and not named members, so it also covers hooks that are added later. */
static void assert_hooks_are_set(const char *name, const void *table, size_t first, size_t end)
{
    for (size_t offset = first; offset < end; offset += sizeof(any_hook)) {
        any_hook hook;
        memcpy(&hook, (const char *)table + offset, sizeof hook);
        ck_assert_msg(hook != NULL, "hook %zu of %s is NULL", (offset - first) / sizeof hook + 1,
                      name);
    }
}

/* Exempts a hook whose callers check it for NULL. */
#define OPTIONAL(hook) memset(&(hook), 1, sizeof(hook))

TEST_EACH(live_sets_every_hook_that_the_world_calls, 0, SYSTEM_COUNT)
{
    const struct server server = {.system = systems[_i]};
    struct live *live = live_new(&(struct live_plan){.server = &server});
    assert_hooks_are_set("broker_hooks", &live->broker_hooks, 0, sizeof live->broker_hooks);
    assert_hooks_are_set("processes", &live->hooks, offsetof(struct processes, kill),
                         sizeof live->hooks);

    struct driver driver = live_driver(live);
    assert_hooks_are_set("driver", &driver, offsetof(struct driver, open), sizeof driver);

    struct raft_backend backend = mirror_backend(live);
    OPTIONAL(backend.election_due);
    OPTIONAL(backend.share);
    OPTIONAL(backend.crash);
    assert_hooks_are_set("raft_backend", &backend, offsetof(struct raft_backend, open),
                         sizeof backend);
    live_free(live);
}

TEST_EACH(each_server_sets_every_hook_that_its_features_need, 0, SYSTEM_COUNT)
{
    struct system system = *systems[_i];
    bool builtin = systems[_i] == &system_builtin;
    if (builtin) {
        OPTIONAL(system.start_client);
        OPTIONAL(system.read);
    }
    if (builtin || !system.inputs)
        OPTIONAL(system.operate);
    if (!system.has_topics)
        OPTIONAL(system.read_partition);
    OPTIONAL(system.is_warm);
    OPTIONAL(system.overridden_defaults);
    OPTIONAL(system.close);
    assert_hooks_are_set(system.name, &system, offsetof(struct system, find), sizeof system);
}

/* ---- the scenarios of `make live-actions` ---- */

static bool is_used(const struct scenario *scenario, const struct action *action)
{
    for (uint32_t i = 0; i < scenario->item_count; i++)
        if (scenario->items[i].action == action)
            return true;
    return false;
}

/* Fails unless the system's scenarios with topics, or those without, use all its actions. */
static void assert_actions_are_used(const struct system *system, bool topics)
{
    struct paths files = {0};
    struct error error;
    bool *used = allocate(action_count(), sizeof *used);
    ck_assert(paths_add_entries(&files, str("tests/live/actions/%s", system->name), &error));
    for (size_t i = 0; i < files.count; i++) {
        struct scenario scenario = {0};
        ck_assert_msg(scenario_read(&scenario, files.items[i], &(struct settings){0}, &error), "%s",
                      error.text);
        for (size_t k = 0; k < action_count(); k++)
            used[k] |=
                (scenario.layout.partition_count > 0) == topics && is_used(&scenario, action_at(k));
        scenario_close(&scenario);
    }
    for (size_t k = 0; k < action_count(); k++)
        ck_assert_msg(used[k] == live_supports_action(system, action_at(k)),
                      "tests/live/actions/%s %s \"%s\"%s", system->name,
                      used[k] ? "uses the unsupported action" : "lacks the action",
                      action_at(k)->name, topics ? " with topics" : "");
    free(used);
    paths_close(&files);
}

TEST_EACH(the_scenarios_of_each_server_use_every_action_that_live_accepts_for_it, 0, SYSTEM_COUNT)
{
    assert_actions_are_used(systems[_i], false);
    if (systems[_i]->has_topics)
        assert_actions_are_used(systems[_i], true);
}
