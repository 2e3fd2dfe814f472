/* A plan as its settings, each as --set takes it, and how two plans differ. */
#include <string.h>

#include "sim/base/json.h"
#include "sim/scenario/key_roles.h"
#include "sim/show/gnuplot/draw.h"
#include "sim/study/batch/batch.h"
#include "sim/study/report/study.h"

/* Returns false for keys that do not change how the cluster behaves. "strict" is the exception,
 * because it decides which runs fail. */
static bool is_setting(const char *name)
{
    return !key_has_role(name, KEY_LABEL | KEY_SEED | KEYS_JUDGING) ||
           strcmp(name, STRICT_KEY) == 0;
}

/* "cluster.raft", "timeline[0]" */
static const char *path_of(const char *path, const cJSON *member, int position)
{
    return member->string ? JOIN(".", path, member->string) : str("%s[%d]", path, position);
}

/* The value as --set takes it: a text without its quotes. Samples by the thousand are cut short. */
static const char *words_of(const cJSON *value)
{
    enum { COLUMNS = 1000 };
    struct text words = {0};
    draw_clipped(cJSON_IsString(value) ? value->valuestring : json_str(value), COLUMNS, &words);
    return str_take(&words);
}

/* ---- one plan ---- */

/* A law with its numbers, {"uniform": ["1ms", "5ms"]}, is one value; so is an item of a list. */
static bool is_value(const char *path, const cJSON *value)
{
    if (cJSON_IsArray(value))
        return !cJSON_IsObject(value->child);
    return !cJSON_IsObject(value) || path[strlen(path) - 1] == ']' ||
           (value->child && !value->child->next && cJSON_IsArray(value->child));
}

static void list(struct grid *grid, const char *path, const cJSON *value)
{
    int position = 0;
    if (*path && is_value(path, value)) {
        GRID_ROW(grid, path, words_of(value));
        return;
    }
    for (const cJSON *member = value->child; member; member = member->next, position++)
        if (*path || is_setting(member->string))
            list(grid, path_of(path, member, position), member);
}

struct grid plan_settings(const struct scenario *scenario)
{
    struct json json = scenario_json(scenario);
    struct grid grid = {.columns = {{.title = "key"}, {.title = "value"}}};
    list(&grid, "", json.root);
    json_close(&json);
    return grid;
}

/* ---- two plans ---- */

/* Lists what `second` changes. Either value may be NULL, for a key that is not given. */
static void compare(const cJSON *first, const cJSON *second, const char *path, struct strs *changes)
{
    bool has_same_form = (cJSON_IsObject(first) && cJSON_IsObject(second)) ||
                         (cJSON_IsArray(first) && cJSON_IsArray(second) &&
                          cJSON_GetArraySize(first) == cJSON_GetArraySize(second));
    if (!has_same_form) {
        if (!first || !second || strcmp(json_str(first), json_str(second)) != 0)
            strs_add(changes, str("%s=%s", path, second ? words_of(second) : "(not given)"));
        return;
    }
    int position = 0;
    for (const cJSON *member = first->child; member; member = member->next, position++)
        if (*path || is_setting(member->string))
            compare(member,
                    member->string ? json_member(second, member->string)
                                   : cJSON_GetArrayItem(second, position),
                    path_of(path, member, position), changes);
    for (const cJSON *member = second->child; member; member = member->next)
        if (member->string && !json_member(first, member->string) &&
            (*path || is_setting(member->string)))
            compare(NULL, member, path_of(path, member, 0), changes);
}

const char *plan_difference(const struct scenario *first, const struct scenario *second)
{
    struct json one = scenario_json(first), other = scenario_json(second);
    struct strs changes = {0};
    compare(one.root, other.root, "", &changes);
    json_close(&one);
    json_close(&other);
    return changes.count ? strs_join(changes, ", ") : "the same settings";
}
