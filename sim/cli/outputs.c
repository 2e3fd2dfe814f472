#include "sim/cli/outputs.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "sim/analysis/baseline/baseline.h"
#include "sim/analysis/store/store.h"
#include "sim/base/paths.h"
#include "sim/scenario/find.h"
#include "sim/scenario/settings.h"

/* Reading anything else, such as a pipe, could block or use up the input. */
static bool is_regular(const char *path)
{
    struct stat file;
    return stat(path, &file) == 0 && S_ISREG(file.st_mode);
}

static bool has_same_inode(const char *one, const char *other)
{
    struct stat first, second;
    return stat(one, &first) == 0 && stat(other, &second) == 0 && first.st_dev == second.st_dev &&
           first.st_ino == second.st_ino;
}

static const char *last_part(const char *path)
{
    const char *slash = strrchr(path, '/');
    return slash ? slash + 1 : path;
}

/* The path of `name` in the folder that holds `file`. The caller closes it. */
static struct text path_beside(const char *file, const char *name)
{
    struct text path = {0};
    text_add(&path, "%.*s%s", *name == '/' ? 0 : (int)(last_part(file) - file), file, name);
    return path;
}

bool is_same_file(const char *one, const char *other)
{
    if (stat(one, &(struct stat){0}) == 0)
        return is_regular(one) && has_same_inode(one, other);
    struct text first = path_beside(one, "."), second = path_beside(other, ".");
    bool same = strcmp(last_part(one), last_part(other)) == 0 &&
                has_same_inode(text_of(&first), text_of(&second));
    text_close(&first);
    text_close(&second);
    return same;
}

/* The scenario need not be valid. raftsim's JSON output, which may be replaced, has a "schema".
 * Close `json` in either case. */
static bool open_scenario(struct json *json, const char *path)
{
    *json = (struct json){.file = path};
    return is_regular(path) && scenario_open_file(json, path, &(struct error){""}) &&
           cJSON_IsObject(json->root) && json_member(json->root, "cluster") &&
           !json_member(json->root, "schema");
}

/* Does any string below `parent` name the file? */
static bool tree_names(const cJSON *parent, const char *scenario, const char *path)
{
    bool found = false;
    for (const cJSON *value = parent->child; value && !found; value = value->next) {
        if (!cJSON_IsString(value)) {
            found = tree_names(value, scenario, path);
        } else if (strpbrk(value->valuestring, "./")) { /* not a word such as "crash" */
            struct text named = path_beside(scenario, value->valuestring);
            found = has_same_inode(path, text_of(&named));
            text_close(&named);
        }
    }
    return found;
}

static bool scenario_names(const char *scenario, const char *path)
{
    struct json json;
    bool found = false;
    if (open_scenario(&json, scenario)) /* its own strings, such as "name", are no paths */
        for (const cJSON *part = json.root->child; part && !found; part = part->next)
            found = tree_names(part, scenario, path);
    json_close(&json);
    return found;
}

bool argument_names(const char *argument, const char *path)
{
    const char *equals = strchr(argument, '=');
    return is_regular(path) &&
           (has_same_inode(path, argument) || (equals && has_same_inode(path, equals + 1)) ||
            scenario_names(argument, path));
}

bool operand_names(const char *operand, const char *path)
{
    struct paths scenarios = {0};
    struct error ignored; /* the command reports it */
    char *file = NULL;
    if (!is_regular(path))
        return false;
    if (path_is_folder(operand))
        scenarios_below(&scenarios, operand, &ignored);
    else if (scenario_find(operand, &file, &ignored))
        paths_add(&scenarios, file);
    bool found = has_same_inode(path, operand);
    for (size_t i = 0; i < scenarios.count && !found; i++)
        found = scenario_names(scenarios.items[i], path);
    paths_close(&scenarios);
    free(file);
    return found;
}

const char *protected_kind(const char *path)
{
    if (!is_regular(path))
        return NULL;
    if (store_file_exists(path))
        return "a results file";
    if (baseline_file_exists(path))
        return "a baseline";
    struct json json;
    bool is_scenario = open_scenario(&json, path);
    json_close(&json);
    return is_scenario ? "a scenario" : NULL;
}

bool check_scenario_output(const char *path, bool (*is_own)(const cJSON *scenario),
                           struct error *error)
{
    struct json json;
    const char *kind =
        open_scenario(&json, path) && is_own(json.root) ? NULL : protected_kind(path);
    json_close(&json);
    return !kind ||
           refuse(error, "%.200s is %s that this command did not write; choose another output file",
                  path, kind);
}
