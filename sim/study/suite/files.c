#include "sim/study/suite/files.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/input.h"
#include "sim/scenario/bind.h"
#include "sim/scenario/find.h"
#include "sim/scenario/folder.h"
#include "sim/study/baseline/baseline.h"

/* Returns true if the file is a raftsim baseline. Checks its content too, because other tools also
 * use the extension ".baseline". */
static bool is_baseline(const char *path)
{
    return ends_with(path, ".baseline") && path_is_regular(path) && baseline_file_exists(path);
}

/* Adds the path of each scenario file's baseline to `baselines`, if that baseline exists. */
static void add_baselines_of(struct paths *baselines, const struct paths *scenarios)
{
    for (size_t i = 0; i < scenarios->count; i++) {
        const char *baseline = baseline_path(scenarios->items[i]);
        if (is_baseline(baseline) && !path_is_folder(scenarios->items[i]))
            paths_add(baselines, baseline);
    }
}

/* Lists in files->orphans the baselines that have no scenario. Searches below files->path if that
 * is a folder, and otherwise in the folder that contains it. */
static void find_orphan_baselines(struct suite_files *files)
{
    struct paths all = {0}, used = {0};
    struct error ignored;
    size_t prefix = 0;
    if (files->is_folder) {
        paths_add_recursively(&all, files->path, is_baseline, &ignored);
        add_baselines_of(&used, &files->scenarios);
    } else if (!input_is_stream(files->path)) {
        char *folder = path_beside(files->path, "");
        paths_add_entries(&all, *folder ? folder : ".", &ignored);
        prefix = *folder ? 0 : strlen("./");
        add_baselines_of(&used, &all);
        free(folder);
    }
    for (size_t i = 0; i < all.count; i++)
        if (is_baseline(all.items[i]) && !paths_contain(&used, all.items[i]))
            paths_add(&files->orphans, all.items[i] + prefix);
    paths_close(&all);
    paths_close(&used);
}

/* Fails if a baseline exists for a scenario called `name`. The user's own scenario is then missing,
 * and another scenario with the same name must not be tested in its place. */
static bool check_no_orphan_baseline(const char *name, struct error *error)
{
    static const char *const folders[] = {"", "scenarios/"}, *const endings[] = {
                                                                 "", ".scenario.yaml", ".yaml"};
    for (size_t i = 0; i < countof(folders); i++)
        for (size_t k = 0; k < countof(endings); k++) {
            const char *path = str("%s%s%s.baseline", folders[i], name, endings[k]);
            if (is_baseline(path))
                return refuse(error, "%s", suite_orphan_advice(path));
        }
    return true;
}

bool suite_files_open(struct suite_files *files, struct error *error)
{
    files->path = files->by_name ? NULL : scenario_find_by_path(files->operand);
    files->by_name = !files->path;
    if (files->by_name &&
        (!scenario_find_by_name(files->operand, &files->path, error) ||
         (!baseline_exists(files->path) && !check_no_orphan_baseline(files->operand, error))))
        return false;
    files->is_folder = path_is_folder(files->path);
    if (!files->is_folder)
        paths_add(&files->scenarios, files->path);
    else if (!list_folder_scenarios(files->path, files->settings, &files->scenarios, error))
        return false;
    find_orphan_baselines(files);
    return files->scenarios.count > 0 ||
           refuse(error, "%.300s: no scenario (*.json, *.yaml) in this folder%s", files->path,
                  IF(files->orphans.count, "; %s", suite_orphan_advice(files->orphans.items[0])));
}

void suite_files_close(struct suite_files *files)
{
    free(files->path);
    paths_close(&files->scenarios);
    paths_close(&files->orphans);
}

const char *suite_orphan_advice(const char *baseline)
{
    return str("the baseline %.200s has no scenario; restore the scenario, rename the baseline to "
               "match it (NAME.baseline or NAME.yaml.baseline), or delete the baseline",
               str_escaped(baseline));
}
