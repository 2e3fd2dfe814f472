/* Keeps a changed default of raftsim from counting as the user's edit, and the reverse.
 *
 * If the current scenario sets a key that the saved one left to its default, the saved scenario
 * gets the recorded value. If neither sets it, both take today's default, and the check warns. */
#include <stdlib.h>
#include <string.h>

#include "sim/base/object.h"
#include "sim/config/lookup/shape_record.h"
#include "sim/scenario/differences.h"
#include "sim/scenario/settings.h"
#include "sim/scenario/versions.h"
#include "sim/stored/origin.h"
#include "sim/study/baseline/baseline.h"
#include "sim/study/sides/clients.h"

bool baseline_read_with_defaults(struct scenario *scenario, const struct baseline_check *check,
                                 struct changed_defaults defaults)
{
    struct strs items = {0};
    for (size_t i = 0; i < defaults.count; i++)
        strs_add(&items, defaults.items[i].setting);
    const struct settings settings = {(uint32_t)items.count, items.items};
    scenario_close(scenario);
    return variant_read(scenario, check->now->file, check->baseline.text,
                        defaults.count ? &settings : NULL, &(struct error){0});
}

/* Returns true if the JSON of the current scenario sets this key of the saved one. `partners`
 * matches their clients. */
static bool is_set_in(const cJSON *plan, const struct unset_key *key, const uint32_t *partners)
{
    if (key->kind == DEFAULT_TRANSPORT)
        return json_member(json_member(plan, "network"), "transport");
    if (key->kind == DEFAULT_CONNECTIONS)
        return json_member(json_member(json_member(plan, "network"), "connections"), "like");
    if (key->kind == DEFAULT_LINK_BOTH) {
        const cJSON *links = json_member(json_member(plan, "network"), "links");
        return json_member(cJSON_GetArrayItem(links, (int)key->position), "both");
    }
    if (key->kind == DEFAULT_ELECTOR)
        return json_member(json_member(plan, "elector"), "rules");
    if (key->kind == DEFAULT_BLOCKING_SENDS)
        return json_member(json_member(json_member(plan, "cluster"), "raft"), "blocking_sends");
    if (partners[key->position] == NO_PARTNER)
        return false;
    const cJSON *client =
        cJSON_GetArrayItem(json_member(plan, "clients"), (int)partners[key->position]);
    if (key->kind == DEFAULT_KEEPALIVE)
        return json_member(client, "keepalive");
    return json_member(json_member(client, key->kind == DEFAULT_WRITE_ASK ? "propose" : "read"),
                       "ask");
}

/* Returns the `changed` defaults of `saved` for which `now` sets the key. */
static struct changed_defaults defaults_set_in(const struct scenario *now,
                                               const struct scenario *saved,
                                               struct changed_defaults changed)
{
    struct changed_defaults set = {0};
    struct json old = scenario_json(saved), own = scenario_json(now);
    uint32_t *partners = match_clients_across_scenarios(saved, now);
    const struct unset_keys keys = find_unset_keys(old.root);
    for (size_t i = 0; i < changed.count; i++)
        for (const struct unset_key *key = keys.items; key < keys.items + keys.count; key++)
            if (strcmp(key->path, changed.items[i].path) == 0 &&
                is_set_in(own.root, key, partners)) {
                set.items = str_scope_grow(set.items, set.count, sizeof *set.items);
                set.items[set.count++] = changed.items[i];
            }
    free(partners);
    json_close(&old);
    json_close(&own);
    return set;
}

static void replace_saved_text(struct baseline *baseline, const struct scenario *scenario,
                               bool keeps_digest)
{
    free(baseline->text);
    baseline->text = copy_text(scenario->text);
    if (!keeps_digest)
        baseline->plan = scenario->digest;
}

/* A raftsim that ignored the servers' image saved no version. If the files are untouched, the saved
 * scenario gets today's, so that the other model does not count as the user's edit. */
static void supply_version(struct baseline_check *check)
{
    const struct scenario *now = check->now;
    const cJSON *files = json_member(check->baseline.guards, "settings");
    if (!now->release.is_given || is_this_version(check->baseline.program) || !files ||
        !now->deployed_shape || !shape_has_recorded_files(files, now->deployed_shape))
        return;
    struct json tree = scenario_json(now);
    struct server_version version;
    must(version_of_raft(json_member(json_member(tree.root, "cluster"), "raft"), &version));
    json_close(&tree);
    const char *item = str("cluster.raft." VERSION_KEY "=%s", version_text(version));
    struct scenario saved = {0}, supplied = {0};
    if (baseline_read_with_defaults(&saved, check, (struct changed_defaults){0}) &&
        !saved.release.is_given && are_releases_of_one_system(&saved, now) &&
        scenario_change(&supplied, &saved, &(struct settings){1, &item}, &(struct error){0}))
        replace_saved_text(&check->baseline, &supplied, saved.digest != check->baseline.plan);
    scenario_close(&supplied);
    scenario_close(&saved);
}

void baseline_apply_defaults(struct baseline_check *check)
{
    struct baseline *baseline = &check->baseline;
    supply_version(check);
    struct scenario today = {0}, restored = {0};
    bool is_valid = baseline_read_with_defaults(&today, check, (struct changed_defaults){0});
    if (is_valid)
        baseline_supply_defaults(baseline, &today);
    const struct changed_defaults changed =
        find_changed_defaults(baseline->text, baseline->defaults, is_valid ? &today : NULL);
    /* A scenario that is invalid under today's defaults can only run with the recorded ones. */
    const struct changed_defaults set =
        is_valid && changed.count ? defaults_set_in(check->now, &today, changed) : changed;
    bool is_restored = set.count && baseline_read_with_defaults(&restored, check, set);
    if (is_restored) /* another digest must still show that the user's code has changed */
        replace_saved_text(baseline, &restored, is_valid && today.digest != baseline->plan);
    if (is_restored || is_valid)
        check->changed_defaults = find_changed_defaults(baseline->text, baseline->defaults,
                                                        is_restored ? &restored : &today);
    scenario_close(&restored);
    scenario_close(&today);
}

bool baseline_check_same_cluster(const struct baseline_check *check, struct error *error)
{
    struct scenario saved = {0};
    struct strs settings = {0};
    if (check->baseline.text && scenario_runs_user_code(check->now) &&
        baseline_read_with_defaults(&saved, check, (struct changed_defaults){0}) &&
        saved.is_real_system)
        settings = settings_of_user_code(&saved, check->now);
    scenario_close(&saved);
    return !settings.count ||
           refuse(
               error,
               "%s was saved with the preset's transport and client, but your code runs with %s; "
               "save the baseline with your code, or set these keys in the scenario first",
               check->path, strs_and(settings));
}

/* ---- in words and JSON ---- */

/* Returns the value as a scenario has it. */
static const char *as_written(const char *value)
{
    bool is_boolean = strcmp(value, "true") == 0 || strcmp(value, "false") == 0;
    return is_boolean ? value : str("\"%s\"", str_escaped(value));
}

const char *baseline_defaults_reason(const struct baseline_check *check)
{
    struct strs changes = {0};
    for (size_t i = 0; i < check->changed_defaults.count; i++) {
        const struct changed_default *one = &check->changed_defaults.items[i];
        strs_add(&changes, str("the default of %s changed from %s to %s", one->path,
                               as_written(one->then), as_written(one->now)));
    }
    return strs_and(changes);
}

const char *baseline_defaults_text(const struct baseline_check *check)
{
    const struct changed_defaults changed = check->changed_defaults;
    struct strs settings = {0};
    for (size_t i = 0; i < changed.count; i++)
        strs_add(&settings,
                 str("%s to %s", changed.items[i].path, as_written(changed.items[i].then)));
    return IF(changed.count,
              "Since the baseline was saved, %s. Neither the saved nor the current scenario sets "
              "%s, so both ran with today's default. To keep the saved results, set %s.",
              baseline_defaults_reason(check), changed.count == 1 ? "this key" : "these keys",
              strs_and(settings));
}

cJSON *baseline_defaults_to_json(const struct baseline_check *check)
{
    const struct changed_defaults changed = check->changed_defaults;
    cJSON *list = changed.count ? cJSON_CreateArray() : NULL;
    for (size_t i = 0; i < changed.count; i++)
        ADD_ITEM(list,
                 OBJECT(KEY("key", changed.items[i].path), KEY("saved", changed.items[i].then),
                        KEY("now", changed.items[i].now)));
    return list;
}
