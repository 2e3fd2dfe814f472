/* Reads the scenario that a baseline stores, and works out how the current one differs from it. */
#include <stdlib.h>
#include <string.h>

#include "sim/backends/backend.h"
#include "sim/backends/library.h"
#include "sim/base/json.h"
#include "sim/scenario/edits.h"
#include "sim/scenario/key_roles.h"
#include "sim/stored/origin.h"
#include "sim/study/baseline/baseline.h"
#include "sim/study/sides/clients.h"

/* In the order of the bits of enum changed_key. */
static const char *const condition_keys[] = {"duration", "timeline", "chaos", "until", "clients"};

enum { EDITS_SHOWN = 2 };

/* Gives `to` the value that `key` has in `from`, or none if `from` has none. */
static void copy_key(cJSON *to, const cJSON *from, const char *key)
{
    const cJSON *value = json_member(from, key);
    if (value)
        json_put(to, key, cJSON_Duplicate(value, true));
    else
        cJSON_DeleteItemFromObjectCaseSensitive(to, key);
}

/* ---- the user's code ---- */

void baseline_use_current_code(struct baseline *baseline, const struct scenario *now)
{
    struct json saved;
    struct error ignored;
    if (!baseline->text || !scenario_runs_user_code(now))
        return;
    struct json own = scenario_json(now);
    if (json_open(&saved, "", baseline->text, strlen(baseline->text), &ignored)) {
        cJSON *cluster = json_member(saved.root, "cluster");
        cJSON *elector = json_member(saved.root, "elector");
        const cJSON *own_cluster = json_member(own.root, "cluster");
        const char *backend = cJSON_GetStringValue(json_member(cluster, "backend"));
        const char *given = cJSON_GetStringValue(json_member(own_cluster, "backend"));
        const char *rules = cJSON_GetStringValue(json_member(elector, "rules"));
        if (backend && !backend_find(backend) && given && library_find(given))
            copy_key(cluster, own_cluster, "backend");
        if (rules && backend_is_file(rules) && scenario_has_own_elector(now))
            copy_key(elector, json_member(own.root, "elector"), "rules");
        free(baseline->text);
        baseline->text = json_text(saved.root);
    }
    json_close(&saved);
    json_close(&own);
}

/* ---- the saved settings under the current faults ---- */

static bool read_tree(struct scenario *scenario, const char *file, const cJSON *tree)
{
    struct error ignored;
    scenario_close(scenario);
    return variant_read(scenario, file, json_str(tree), NULL, &ignored);
}

/* Reads `tree`. For as long as it is invalid, takes one more part from `own`: the saved checks may
 * refer to old faults, and the current faults to new topics or nodes. Then restores each part that
 * was not needed, because a part that both sides share cannot show a regression. */
static bool read_with_needed_parts(struct scenario *mixed, const char *file, cJSON *tree,
                                   const cJSON *own)
{
    static const char *const parts[] = {"windows", "expect",  "sweep", "clients",
                                        "topics",  "network", "clock"};
    cJSON *saved = cJSON_Duplicate(tree, true);
    size_t taken = 0;
    bool read = read_tree(mixed, file, tree);
    for (; !read && taken < countof(parts); read = read_tree(mixed, file, tree))
        copy_key(tree, own, parts[taken++]);
    if (!read) {
        cJSON *cluster = cJSON_Duplicate(json_member(own, "cluster"), true);
        copy_key(cluster, json_member(tree, "cluster"), "raft");
        cJSON_ReplaceItemInObjectCaseSensitive(tree, "cluster", cluster);
        read = read_tree(mixed, file, tree);
    }
    while (read && taken-- > 0) {
        copy_key(tree, saved, parts[taken]);
        if (!read_tree(mixed, file, tree)) {
            copy_key(tree, own, parts[taken]);
            read = read_tree(mixed, file, tree);
        }
    }
    cJSON_Delete(saved);
    return read;
}

/* Reads the saved scenario with the current value of each key in `keys`, a set of enum changed_key.
 * If the current faults need the current settings, the result is the current scenario. */
static void read_mixed(struct scenario *mixed, const struct scenario *saved,
                       const struct scenario *now, uint32_t keys)
{
    /* These limits are chosen to suit the faults. */
    static const char *const limits[] = {"max_events", OBJECTIVES_KEY, "expected_harms"};
    struct json tree = scenario_json(saved), own = scenario_json(now);
    for (size_t i = 0; i < countof(condition_keys); i++)
        if (keys >> i & 1)
            copy_key(tree.root, own.root, condition_keys[i]);
    for (size_t i = 0; i < countof(limits); i++)
        copy_key(tree.root, own.root, limits[i]);
    bool read = read_with_needed_parts(mixed, now->file, tree.root, own.root) ||
                read_tree(mixed, now->file, own.root);
    must(read);
    json_close(&tree);
    json_close(&own);
}

static uint32_t keys_with_other_text(const struct scenario *saved, const struct scenario *now)
{
    uint32_t keys = 0;
    struct json old = scenario_json(saved), own = scenario_json(now);
    for (size_t i = 0; i < countof(condition_keys); i++) {
        const cJSON *a = json_member(old.root, condition_keys[i]);
        const cJSON *b = json_member(own.root, condition_keys[i]);
        keys |= (uint32_t)((a || b) && !cJSON_Compare(a, b, true)) << i;
    }
    json_close(&old);
    json_close(&own);
    return keys;
}

/* Returns the set of enum changed_key. Both versions of the faults are parsed for the saved
 * cluster, because a zone that has gained a node is a change of the settings. */
static uint32_t find_changed_keys(const struct scenario *saved, const struct scenario *now)
{
    uint32_t keys = keys_with_other_text(saved, now) & ~(uint32_t)CHANGED_LOAD;
    struct scenario mixed = {0};
    if (keys) {
        read_mixed(&mixed, saved, now, keys);
        keys &= baseline_changed_faults(saved, &mixed);
    }
    scenario_close(&mixed);
    return keys | (has_less_load(saved, now) ? CHANGED_LOAD : 0);
}

/* ---- the saved scenario ---- */

/* Reads the scenario again without the keys that only control how harms are judged. */
static bool reread_without_verdict_keys(struct scenario *scenario, const char *file)
{
    struct json json = scenario_json(scenario);
    remove_keys_with_role(json.root, KEY_REQUIREMENT | KEY_EXCUSE);
    bool read = read_tree(scenario, file, json.root);
    json_close(&json);
    return read;
}

static bool refuse_other_scenario(const struct baseline_check *check, struct error *error)
{
    return refuse(error, "%s was saved for another version of %s; save the baseline again",
                  check->path, check->now->file);
}

bool baseline_identify_scenario(struct baseline_check *check, struct error *error)
{
    struct baseline *baseline = &check->baseline;
    const struct scenario *now = check->now;
    struct scenario plain = {0}; /* the file without --set */
    if (baseline->text)
        return true;
    if (now->digest == baseline->plan)
        baseline_supply_scenario(baseline, now->text);
    else if (variant_read(&plain, now->file, NULL, NULL, error) &&
             (plain.digest == baseline->plan ||
              (reread_without_verdict_keys(&plain, now->file) && plain.digest == baseline->plan)))
        baseline_supply_scenario(baseline, plain.text);
    scenario_close(&plain);
    return baseline->text || refuse_other_scenario(check, error);
}

bool baseline_read_saved_scenario(struct baseline_check *check, struct error *error)
{
    const struct baseline *baseline = &check->baseline;
    const struct scenario *now = check->now;
    struct scenario *saved = &check->saved;
    if (!variant_read(saved, now->file, baseline->text, NULL, error))
        return refuse(error,
                      "%s: cannot read the saved scenario; if it ran your code, pass that with "
                      "--backend or --elector, or else save the baseline again",
                      check->path);
    if (saved->digest != baseline->plan && !scenario_runs_user_code(saved))
        return refuse_other_scenario(check, error);
    check->changed_keys = find_changed_keys(saved, now);
    if (check->changed_keys) {
        check->original = *saved;
        *saved = (struct scenario){0};
        read_mixed(saved, &check->original, check->given, check->changed_keys);
    }
    return true;
}

struct risks baseline_risks(const struct baseline *baseline, const struct scenario *saved,
                            const struct scenario *now)
{
    return find_risks_since_baseline(saved, baseline->guards, is_this_version(baseline->program),
                                     now);
}

/* ---- in words ---- */

/* Returns the bit of enum changed_key for the key that an edit's line begins with, or 0. */
static uint32_t key_of_edit(const char *edit)
{
    for (size_t i = 0; i < countof(condition_keys); i++)
        if (starts_with(edit, condition_keys[i]) && strchr(":.[", edit[strlen(condition_keys[i])]))
            return 1U << i;
    return 0;
}

struct strs baseline_edits_between(const struct scenario *saved, const struct scenario *now,
                                   const struct settings *typed)
{
    const struct strs all = describe_scenario_changes(saved, now, typed);
    uint32_t respelled = ~(find_changed_keys(saved, now) | CHANGED_LOAD);
    struct strs edits = {0};
    for (size_t i = 0; i < all.count; i++)
        if (!(key_of_edit(all.items[i]) & respelled))
            strs_add(&edits, all.items[i]);
    return edits;
}

void stored_baseline_open(struct stored_baseline *stored, const char *path,
                          const struct scenario *now)
{
    struct error ignored;
    *stored = (struct stored_baseline){0};
    stored->is_read = baseline_open(&stored->file, path, &ignored);
    if (!stored->is_read || !stored->file.text)
        return;
    baseline_use_current_code(&stored->file, now);
    stored->has_scenario =
        variant_read(&stored->scenario, now->file, stored->file.text, NULL, &ignored);
}

void stored_baseline_close(struct stored_baseline *stored)
{
    baseline_close(&stored->file);
    scenario_close(&stored->scenario);
}

struct strs baseline_edits(const struct scenario *now, const struct settings *typed)
{
    struct stored_baseline saved;
    stored_baseline_open(&saved, baseline_path(now->file), now);
    const struct strs edits =
        saved.has_scenario ? baseline_edits_between(&saved.scenario, now, typed) : (struct strs){0};
    stored_baseline_close(&saved);
    return edits;
}

const char *baseline_outdated_text(const struct baseline_check *check)
{
    const struct strs all =
        describe_scenario_changes(&check->original, check->now, check->settings);
    struct strs keys = {0}, edits = {0};
    for (size_t i = 0; i < countof(condition_keys); i++)
        strs_add(&keys, IF(check->changed_keys >> i & 1, "\"%s\"", condition_keys[i]));
    for (size_t i = 0; i < all.count; i++)
        if (key_of_edit(all.items[i]) & check->changed_keys)
            strs_add(&edits, all.items[i]);
    return str("%s was saved with a different %s than %s has now%s%s%s; save the baseline again%s",
               str_escaped(check->path), strs_and(keys), str_escaped(check->now->file),
               IF(check->settings->count, " with these flags"),
               IF(edits.count, " (%s)", strs_join(strs_first(edits, EDITS_SHOWN), "; ")),
               IF(check->changed_keys & CHANGED_LOAD, ", and less load could hide a regression"),
               IF(check->given->objectives.count, ", but only if the objectives are met"));
}
