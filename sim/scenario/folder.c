#include "sim/scenario/folder.h"

#include <string.h>
#include <strings.h>

#include "sim/base/input.h"
#include "sim/ownership/recognise.h"
#include "sim/scenario/bind.h"
#include "sim/scenario/find.h"
#include "sim/scenario/settings.h"

/* ---- scenarios with the extension of a settings file ---- */

/* Returns true if the JSON or YAML text appears to contain this key. If `outer` is true, an
 * indented YAML key does not count. This searches the text instead of parsing it, so that it also
 * recognises a scenario with a syntax error. */
static bool text_has_key(const char *text, const char *key, bool outer)
{
    for (const char *at = text; (at = strstr(at, key)) != NULL; at++) {
        const char *after = at + strlen(key);
        unsigned char before = at == text ? '\n' : (unsigned char)at[-1];
        bool begins = before == 0xbf /* last byte of a byte order mark */ ||
                      strchr("\n\"'{", before) ||
                      (before == ' ' && (!outer || (at > text + 1 && strchr(",{", at[-2]))));
        if (begins && after[strspn(after, "\"' ")] == ':')
            return true;
    }
    return false;
}

/* Returns true if the text has the key "cluster" and another typical key, such as "nodes" or
 * "timeline". */
static bool has_scenario_keys(const char *text)
{
    static const char *const keys[] = {"duration", "timeline", "chaos",
                                       "expect",   "sweep",    "objectives"};
    bool found = text_has_key(text, "nodes", false);
    for (size_t i = 0; i < countof(keys); i++)
        found = found || text_has_key(text, keys[i], true);
    return found && text_has_key(text, "cluster", true);
}

static bool has_data_extension(const char *path)
{
    static const char *const endings[] = {".yaml", ".yml", ".json", ".jsonc", ".json5"};
    const char *dot = strrchr(path, '.');
    for (size_t i = 0; dot && i < countof(endings); i++)
        if (strcasecmp(dot, endings[i]) == 0)
            return true;
    return false;
}

static bool may_be_scenario(const char *path)
{
    struct text text = {0};
    struct error ignored;
    bool found =
        path[scenario_stem_size(path)] ||
        (has_data_extension(path) && path_is_regular(path) &&
         input_read(path, SCAN_SIZE_MAX, &text, &ignored) && has_scenario_keys(text_of(&text)));
    text_close(&text);
    return found;
}

bool list_possible_scenarios(struct paths *paths, const char *folder, struct error *error)
{
    return paths_add_recursively(paths, folder, may_be_scenario, error);
}

/* ---- files that are not scenarios ---- */

/* Searches the JSON value `parent` recursively for names of settings files and sample files, and
 * adds the existing files to `inputs`. `names_files` is true inside a key that takes a file
 * name. */
static void add_referenced_files(struct paths *inputs, const char *scenario, const cJSON *parent,
                                 bool names_files)
{
    for (const cJSON *value = parent->child; value; value = value->next) {
        const char *key = value->string ? value->string : "";
        bool is_file = names_files || strcmp(key, "settings") == 0 ||
                       strcmp(key, "empirical") == 0 || strcmp(key, "histogram") == 0;
        add_referenced_files(inputs, scenario, value, is_file);
        if (is_file && cJSON_IsString(value)) {
            char *path = path_beside(scenario, value->valuestring);
            if (path_is_regular(path) && !path_is_same(path, scenario))
                paths_add(inputs, path);
            deallocate(path);
        }
    }
}

void scenario_add_inputs(struct paths *inputs, const char *path, const cJSON *root)
{
    add_referenced_files(inputs, path, root, false);
}

/* Holds a folder's files, classified by their content. */
struct survey {
    const char *folder;
    struct paths others;  /* raftsim's output, and the files that scenarios read */
    struct paths certain; /* files with cluster.nodes, which are scenarios even if used as inputs */
};

/* Adds raftsim's output files, and the files that these scenarios read, to survey->others. Adds the
 * files that have cluster.nodes to survey->certain. */
static void classify_files(struct survey *survey, const struct paths *files)
{
    for (size_t i = 0; i < files->count; i++) {
        const char *path = files->items[i];
        struct json json = {.file = path};
        if (!path_is_regular(path))
            continue;
        const cJSON *root = scenario_open_file(&json, path, &(struct error){0}) ? json.root : NULL;
        bool is_output = is_raftsim_output(survey->folder, path, root);
        if (is_output)
            paths_add(&survey->others, path);
        else if (root)
            scenario_add_inputs(&survey->others, path, root);
        if (!is_output && json_member(json_member(root, "cluster"), "nodes"))
            paths_add(&survey->certain, path);
        json_close(&json);
    }
}

static void remove_non_scenarios(struct paths *files, const struct survey *survey)
{
    size_t kept = 0;
    for (size_t i = 0; i < files->count; i++) {
        bool other = false, certain = paths_contain(&survey->certain, files->items[i]);
        for (size_t k = 0; !certain && !other && k < survey->others.count; k++)
            other = path_is_same(files->items[i], survey->others.items[k]);
        if (other)
            deallocate(files->items[i]);
        else
            files->items[kept++] = files->items[i];
    }
    files->count = kept;
}

bool list_folder_scenarios(const char *folder, const struct settings *settings,
                           struct paths *scenarios, struct error *error)
{
    struct survey survey = {.folder = folder};
    if (!list_possible_scenarios(scenarios, folder, error))
        return false;
    /* Files named by flags, such as --settings, are inputs too, so exclude them from the
     * scenarios. */
    for (uint32_t i = 0; settings && i < settings->count; i++) {
        const char *equals = strchr(settings->items[i], '=');
        if (equals)
            paths_add(&survey.others, equals + 1);
    }
    classify_files(&survey, scenarios);
    remove_non_scenarios(scenarios, &survey);
    paths_close(&survey.others);
    paths_close(&survey.certain);
    return true;
}
