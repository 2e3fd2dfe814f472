#include "sim/study/baseline/cluster.h"

#include <stdlib.h>
#include <string.h>

#include "sim/config/lookup/shape_record.h"
#include "sim/scenario/settings.h"
#include "sim/stored/origin.h"

static bool have_files_changed(const struct baseline_check *check)
{
    const cJSON *record = json_member(check->baseline.guards, "settings");
    const struct cluster_shape *now = check->given->deployed_shape;
    if (!record || !now) /* an old baseline does not say whether there were files */
        return record || (now && check->baseline.guards);
    return !shape_has_recorded_files(record, now);
}

/* ---- an upgrade may read more from the same files ---- */

/* A setting under the system's own name becomes other keys, which then seem to come from a file. */
static bool has_translated_key(const cJSON *written, const cJSON *now)
{
    for (const cJSON *key = written ? written->child : NULL; key; key = key->next)
        if (key->string && strcmp(key->string, "settings") != 0 && !json_member(now, key->string))
            return true;
    return false;
}

static bool have_same_parts(const cJSON *a, const cJSON *b)
{
    if (cJSON_IsArray(a) && cJSON_IsArray(b))
        return cJSON_GetArraySize(a) == cJSON_GetArraySize(b) && cJSON_IsObject(a->child);
    return cJSON_IsObject(a) && cJSON_IsObject(b);
}

/* Gives the member `key` of `saved` all that it has in `now` but not in the scenario as written. */
static void adopt_filed_values(cJSON *saved, const cJSON *now, const cJSON *written,
                               const char *key);

static void adopt_filed_members(cJSON *saved, const cJSON *now, const cJSON *written)
{
    if (has_translated_key(written, now))
        return;
    for (const cJSON *member = now->child; member; member = member->next)
        adopt_filed_values(saved, now, written, member->string);
}

static void adopt_filed_values(cJSON *saved, const cJSON *now, const cJSON *written,
                               const char *key)
{
    cJSON *old = json_member(saved, key);
    const cJSON *value = json_member(now, key), *own = json_member(written, key);
    if (!value || cJSON_Compare(value, own, true))
        return;
    if (!have_same_parts(value, own)) {
        cJSON_DeleteItemFromObjectCaseSensitive(saved, key);
        cJSON_AddItemToObject(saved, key, cJSON_Duplicate(value, true));
    } else if (have_same_parts(value, old) && cJSON_IsObject(value)) {
        adopt_filed_members(old, value, own);
    } else if (have_same_parts(value, old)) {
        for (int i = 0; i < cJSON_GetArraySize(value); i++)
            adopt_filed_members(cJSON_GetArrayItem(old, i), cJSON_GetArrayItem(value, i),
                                cJSON_GetArrayItem(own, i));
    }
}

/* Returns the saved scenario as this version would read it. */
static const char *saved_text(const struct baseline_check *check)
{
    static const char *const filed[] = {"cluster", "elector", "topics", "clients"};
    const struct baseline *baseline = &check->baseline;
    if (is_this_version(baseline->program) || !json_member(baseline->guards, "settings") ||
        have_files_changed(check))
        return baseline->text;
    struct json saved = {0}, written = {0}, now = scenario_json(check->given);
    struct error ignored;
    bool opened = json_open(&saved, "", baseline->text, strlen(baseline->text), &ignored) &&
                  scenario_open_file(&written, check->given->file, &ignored) &&
                  settings_apply(&written, check->settings, &ignored);
    for (size_t i = 0; opened && i < countof(filed); i++)
        adopt_filed_values(saved.root, now.root, written.root, filed[i]);
    const char *text = opened ? json_str(saved.root) : baseline->text;
    json_close(&saved);
    json_close(&written);
    json_close(&now);
    return text;
}

/* ---- the saved cluster ---- */

bool baseline_cluster_may_differ(const struct baseline_check *check)
{
    return have_files_changed(check) ||
           (strcmp(check->baseline.text, check->now->text) != 0 &&
            !scenarios_have_same_cluster(saved_text(check), check->now->text));
}

/* What the baseline does not record is taken from the current files, and so does not differ. */
static struct cluster_shape *saved_shape(const struct baseline_check *check)
{
    const cJSON *record = json_member(check->baseline.guards, "settings");
    struct cluster_shape *now = allocate(1, sizeof *now);
    if (check->given->deployed_shape && (record || !have_files_changed(check)))
        *now = *check->given->deployed_shape;
    if (!record || !have_files_changed(check))
        return now;
    struct cluster_shape *saved =
        shape_from_record(record, is_this_version(check->baseline.program), now);
    shape_add_recorded_deployment(saved, record, now);
    free(now);
    return saved;
}

bool describe_saved_cluster(struct described_cluster *cluster, const struct baseline_check *check,
                            struct error *error)
{
    struct scenario scenario = {0};
    struct cluster_shape *shape = saved_shape(check);
    *cluster = (struct described_cluster){0};
    bool ok = variant_read(&scenario, check->given->file, saved_text(check), NULL, error);
    if (ok)
        describe_cluster(cluster, &scenario, shape);
    scenario_close(&scenario);
    free(shape);
    return ok;
}
