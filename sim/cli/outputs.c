#define _XOPEN_SOURCE 700 /* for realpath */
#include "sim/cli/outputs.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/file.h"
#include "sim/base/paths.h"
#include "sim/base/str.h"
#include "sim/cli/command.h"
#include "sim/ownership/recognise.h"
#include "sim/scenario/find.h"
#include "sim/scenario/folder.h"
#include "sim/scenario/settings.h"
#include "sim/stored/baseline/file.h"
#include "sim/stored/results/store.h"

/* Parses the file and returns true if it looks like a scenario, even an invalid one. A file with a
 * "schema" key is raftsim's own output, not a scenario. The caller must close `json` in either
 * case. */
static bool open_if_scenario(struct json *json, const char *path)
{
    *json = (struct json){.file = path};
    return path_is_regular(path) && scenario_open_file(json, path, &(struct error){0}) &&
           cJSON_IsObject(json->root) && json_member(json->root, "cluster") &&
           !json_member(json->root, "schema");
}

/* Adds the file and, if it is a scenario, the files that it names. */
static void add_file_and_its_inputs(struct paths *files, const char *path)
{
    struct json json;
    paths_add(files, path);
    if (open_if_scenario(&json, path))
        scenario_add_inputs(files, path, json.root);
    json_close(&json);
}

/* Adds every file that a flag's argument might name: the whole argument, the value in KEY=FILE, and
 * anything that looks like a path in a list or JSON value. */
static void add_input_files_of_flag(struct paths *files, const char *argument)
{
    const char *equals = strchr(argument, '=');
    add_file_and_its_inputs(files, argument);
    if (!equals)
        return;
    add_file_and_its_inputs(files, equals + 1);
    char *parts = copy_text(equals + 1), *rest = NULL;
    for (char *part = strtok_r(parts, "=,\"", &rest); part; part = strtok_r(NULL, "=,\"", &rest))
        if (strpbrk(part, "./"))
            paths_add(files, part);
    free(parts);
}

/* Adds the files that an operand (a positional argument) may make a command read: the operand
 * itself, the scenario or folder of scenarios that it names, and the files that those scenarios
 * name. */
static void add_input_files_of_operand(struct paths *files, const char *operand)
{
    struct paths scenarios = {0};
    struct error ignored; /* the command itself reports this error later */
    char *file = NULL;
    if (path_is_folder(operand))
        list_folder_scenarios(operand, NULL, &scenarios, &ignored);
    else if (scenario_find(operand, &file, &ignored))
        paths_add(&scenarios, file);
    paths_add(files, operand);
    for (size_t i = 0; i < scenarios.count; i++)
        add_file_and_its_inputs(files, scenarios.items[i]);
    paths_close(&scenarios);
    free(file);
}

/* Returns true if `path` is an existing file that `add_files` lists for the command-line word
 * `word`. */
static bool refers_to_file(void (*add_files)(struct paths *, const char *), const char *word,
                           const char *path)
{
    struct paths files = {0};
    bool found = false;
    if (path_is_regular(path))
        add_files(&files, word);
    for (size_t i = 0; i < files.count && !found; i++)
        found = path_is_same_output(path, files.items[i]);
    paths_close(&files);
    return found;
}

bool flag_argument_uses_file(const char *argument, const char *path)
{
    return refers_to_file(add_input_files_of_flag, argument, path);
}

bool operand_uses_file(const char *operand, const char *path)
{
    return refers_to_file(add_input_files_of_operand, operand, path);
}

const char *protected_file_kind(const char *path)
{
    if (!path_is_regular(path))
        return NULL;
    if (store_file_exists(path))
        return "a results file";
    if (baseline_file_exists(path))
        return "a baseline";
    struct json json;
    bool is_scenario = open_if_scenario(&json, path);
    json_close(&json);
    return is_scenario ? "a scenario" : NULL;
}

struct file_place {
    const char *folder, *name;
};

/* Finds the folder and name of the file that `path` leads to. Returns false if no manifest can list
 * it, as for a pipe, or for /dev/stdout even if that is redirected to a file. */
static bool find_file_place(const char *path, struct file_place *place)
{
    char real[PATH_MAX];
    if (starts_with(path, "/dev/fd/") || starts_with(path, "/dev/std") || !path_is_regular(path) ||
        !realpath(path, real) || strpbrk(path_basename(real), "\r\n"))
        return false;
    const char *name = path_basename(real);
    *place = (struct file_place){str("%.*s.", (int)(name - real), real), str("%s", name)};
    return true;
}

static bool is_listed_and_unedited(const char *path)
{
    struct file_place place;
    struct manifest manifest = {0};
    bool is_own = find_file_place(path, &place) && manifest_read(&manifest, place.folder) &&
                  owner_of_file(&manifest, place.folder, place.name) == OWNER_RAFTSIM;
    manifest_close(&manifest);
    return is_own;
}

bool check_scenario_output(const char *path, bool (*is_own)(const cJSON *scenario),
                           struct error *error)
{
    struct json json;
    bool looks_own = open_if_scenario(&json, path) && is_own(json.root);
    json_close(&json);
    if (looks_own)
        return is_listed_and_unedited(path) ||
               refuse(error,
                      "cannot replace %.200s, which may have your edits; remove it or choose "
                      "another output file",
                      path);
    const char *kind = protected_file_kind(path);
    return !kind ||
           refuse(error, "%.200s is %s that this command did not write; choose another output file",
                  path, kind);
}

bool write_scenario_output(const char *path, const char *text, struct error *error)
{
    struct file_place place;
    uint64_t hash;
    if (!file_write(path, text, error))
        return false;
    if (find_file_place(path, &place) &&
        manifest_hash_file(path_join(place.folder, place.name).text, &hash)) {
        /* An error is ignored: the unlisted scenario then counts as the user's. */
        struct out_folder folder = {.path = place.folder};
        out_folder_add_to_manifest(&folder, place.name, hash, &(struct error){0});
        out_folder_close(&folder);
    }
    return true;
}

int check_output_folder(struct out_folder *folder, const struct folder_flag *flag)
{
    struct error error;
    if (!folder->path)
        return STATUS_HELD;
    paths_add(&folder->reserved, flag->flags[-1]); /* raftsim itself */
    for (char **word = flag->flags; *word; word++)
        (word < flag->operands ? add_input_files_of_flag
                               : add_input_files_of_operand)(&folder->reserved, *word);
    enum folder_check result = out_folder_check(folder, &error);
    if (result == FOLDER_READY)
        return STATUS_HELD;
    int status = result == FOLDER_CLASH ? STATUS_USAGE : status_with_files(STATUS_HELD, false);
    return command_fail(flag->command, status, error.text);
}
