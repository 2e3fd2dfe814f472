#include "sim/scenario/find.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "sim/base/embedded.h"
#include "sim/base/input.h"
#include "sim/base/suggest.h"
#include "sim/base/system.h"
#include "sim/base/text.h"

/* The file extensions of scenarios. Plain ".yaml" is excluded, because real systems' settings files
 * are often kept beside scenarios. */
static const char *const endings[] = {".json", ".scenario.yaml"};

size_t scenario_stem_size(const char *path)
{
    for (size_t i = 0; i < countof(endings); i++)
        if (ends_with(path, endings[i]))
            return strlen(path) - strlen(endings[i]);
    return strlen(path);
}

static bool has_scenario_extension(const char *path)
{
    return scenario_stem_size(path) < strlen(path);
}

bool list_scenarios_below(struct paths *paths, const char *folder, struct error *error)
{
    return paths_add_recursively(paths, folder, has_scenario_extension, error);
}

static void remove_last_component(struct text *path)
{
    char *slash = path->data ? strrchr(path->data, '/') : NULL;
    path->count = slash ? (size_t)(slash - path->data) : 0;
    if (path->data)
        path->data[path->count] = '\0';
}

/* Lists the search roots: the folders that may contain a "scenarios" folder. The current folder,
 * written as "", comes first. If the executable has embedded scenarios, their root is the only
 * other one, because such an executable may have been copied anywhere. Otherwise PREFIX/ and
 * PREFIX/share/raftsim/ follow, where the program is PREFIX/build/raftsim or PREFIX/bin/raftsim. */
static void list_search_roots(struct paths *roots)
{
    char program[4096];
    struct text root = {0};
    paths_add(roots, "");
    if (path_is_folder(EMBEDDED_ROOT "scenarios")) {
        paths_add(roots, EMBEDDED_ROOT);
        return;
    }
    if (!system_program_path(program, sizeof program))
        return;
    text_add(&root, "%s", program);
    remove_last_component(&root);
    remove_last_component(&root);
    text_add(&root, "/");
    paths_add(roots, text_of(&root));
    text_add(&root, "share/raftsim/");
    paths_add(roots, text_of(&root));
    text_close(&root);
}

/* Returns true if the path exists, on disk or embedded in the program. Also returns true if that
 * cannot be told, for example for lack of permission. */
static bool may_exist(const char *path)
{
    struct stat status;
    return embedded_text(path) || path_is_folder(path) || stat(path, &status) == 0 ||
           (errno != ENOENT && errno != ENOTDIR);
}

/* Returns true if the path ends in this name, such as "split-vote" or
 * "incidents/split-vote.json". */
static bool path_matches_name(const char *path, const char *name)
{
    struct text end = {0};
    text_add(&end, "/%s", name);
    bool whole = ends_with(path, text_of(&end));
    size_t stem = scenario_stem_size(path);
    bool named = whole || (stem > end.count && starts_with(path + stem - end.count, text_of(&end)));
    text_close(&end);
    return named;
}

/* Adds all scenario files in the "scenarios" folder of `root`, which is "" or ends in "/". */
static void add_scenarios_in_root(struct paths *paths, const char *root)
{
    struct text folder = {0};
    struct error ignored;
    text_add(&folder, "%sscenarios", root);
    list_scenarios_below(paths, text_of(&folder), &ignored);
    text_close(&folder);
}

/* Returns the path `root` + `name` if it exists, as written or with a scenario's extension.
 * Otherwise returns NULL. */
static char *find_existing_path(const char *root, const char *name)
{
    struct text path = {0};
    text_add(&path, "%s%s", root, name);
    for (size_t i = 0; i < countof(endings) && !may_exist(text_of(&path)); i++) {
        text_clear(&path);
        text_add(&path, "%s%s%s", root, name, endings[i]);
    }
    if (*name && may_exist(text_of(&path)))
        return path.data;
    text_close(&path);
    return NULL;
}

/* Returns the scenario or folder of this name in the "scenarios" folder of `root`, or NULL. Adds
 * all scenarios there to `known`. */
static char *find_in_scenarios_folder(const char *root, const char *name, struct paths *known)
{
    struct text path = {0};
    size_t first = known->count;
    add_scenarios_in_root(known, root);
    for (size_t i = first; i < known->count; i++)
        if (path_matches_name(known->items[i], name))
            return copy_text(known->items[i]);
    text_add(&path, "%sscenarios/%s", root, name);
    if (*name && may_exist(text_of(&path)))
        return path.data;
    text_close(&path);
    return NULL;
}

/* Returns a copy of the file name without its folder and extension. A suffix with a digit, as in
 * "etcd-3.5", is not an extension. */
static char *stem_of(const char *path)
{
    const char *slash = strrchr(path, '/');
    char *stem = copy_text(slash ? slash + 1 : path), *dot = strrchr(stem, '.');
    if (has_scenario_extension(stem))
        stem[scenario_stem_size(stem)] = '\0';
    else if (dot && dot != stem && !strpbrk(dot, "0123456789"))
        *dot = '\0';
    return stem;
}

/* Returns the scenario whose name is most similar to `name`, or NULL. */
static const char *most_similar_scenario(const char *name, const struct paths *known)
{
    const char *nearest = NULL;
    char *word = stem_of(name);
    struct suggestion suggestion = {.word = word};
    for (size_t i = 0; i < known->count; i++) {
        char *stem = stem_of(known->items[i]);
        size_t before = nearest ? suggestion.distance : SIZE_MAX;
        suggest_try(&suggestion, stem);
        if (suggest_nearest(&suggestion) && suggestion.distance < before)
            nearest = known->items[i];
        free(stem);
    }
    free(word);
    return nearest;
}

/* Adds the scenarios in the missing file's folder, which are likelier suggestions than those in
 * scenarios/. */
static void add_sibling_scenarios(struct paths *known, const char *name)
{
    struct text folder = {0};
    struct paths beside = {0};
    struct error ignored;
    const char *slash = strrchr(name, '/');
    text_bytes(&folder, name, slash ? (size_t)(slash + 1 - name) : 0);
    paths_add_entries(&beside, slash ? text_of(&folder) : ".", &ignored);
    for (size_t i = 0; i < beside.count; i++)
        if (has_scenario_extension(beside.items[i]))
            paths_add(known, beside.items[i] + (slash ? 0 : strlen("./")));
    paths_close(&beside);
    text_close(&folder);
}

/* Appends the searched folders to an error message, but only if none of them holds any scenario.
 * That happens if the program was copied without its scenarios. */
static void describe_searched_folders(const struct paths *roots, struct text *text)
{
    struct paths found = {0};
    for (size_t i = 0; i < roots->count; i++)
        add_scenarios_in_root(&found, roots->items[i]);
    for (size_t i = 0; found.count == 0 && i < roots->count; i++) {
        text_add(text, "%s", i == 0 ? ", and no scenarios in ./" : " or ");
        text_escape(text, roots->items[i]);
        text_add(text, "scenarios");
    }
    paths_close(&found);
}

static bool is_absolute_or_dot_path(const char *name)
{
    return name[0] == '/' || starts_with(name, "./") || starts_with(name, "../");
}

/* Returns true for a path such as "split-vote.json" or "incidents/", and false for a name such as
 * "split-vote" or "incidents/x". */
static bool looks_like_path(const char *name)
{
    return is_absolute_or_dot_path(name) || name[0] == '\0' || has_scenario_extension(name) ||
           ends_with(name, "/") || strcmp(name, "scenarios") == 0 ||
           starts_with(name, "scenarios/");
}

/* Looks for `name` in the "scenarios" folder of each search root, and stores the first match in
 * `path`. If `names_only` is false, also tries `name` as a path relative to each root. A name that
 * begins with "/", "./" or "../" is never found. If `names_only` is true, neither is a name such as
 * "x.json" or "x/". On failure, `error` suggests a similar scenario, if there is one. */
static bool search_scenarios(const char *name, bool names_only, char **path, struct error *error)
{
    struct paths roots = {0}, known = {0};
    bool only_here = names_only ? looks_like_path(name) : is_absolute_or_dot_path(name);
    *path = NULL;
    add_sibling_scenarios(&known, name);
    list_search_roots(&roots);
    if (only_here && name[0] != '/')
        add_scenarios_in_root(&known, "");
    for (size_t i = 0; i < roots.count && !*path && !only_here; i++) {
        *path = names_only ? NULL : find_existing_path(roots.items[i], name);
        if (!*path)
            *path = find_in_scenarios_folder(roots.items[i], name, &known);
    }
    const char *nearest = *path ? NULL : most_similar_scenario(name, &known);
    const char *what = names_only && !has_scenario_extension(name) ? "file or folder" : "file";
    struct text looked = {0};
    if (!*path && !only_here)
        describe_searched_folders(&roots, &looked);
    if (nearest)
        refuse(error, "cannot read %.200s: no such file; did you mean %.200s?", name, nearest);
    else if (!*path)
        refuse(error, "cannot read %.300s: no such %s%s", name, what, text_of(&looked));
    text_close(&looked);
    paths_close(&roots);
    paths_close(&known);
    return *path != NULL;
}

char *scenario_find_by_path(const char *name)
{
    return strcmp(name, INPUT_STANDARD) == 0 ? copy_text(name) : find_existing_path("", name);
}

bool scenario_find_by_name(const char *name, char **path, struct error *error)
{
    return search_scenarios(name, true, path, error);
}

bool scenario_find(const char *name, char **path, struct error *error)
{
    *path = scenario_find_by_path(name);
    return *path || search_scenarios(name, false, path, error);
}

bool scenario_is_shipped(const char *found)
{
    /* A path that begins with "scenarios/" is in the current folder, so it is the user's, unless
     * the current folder is raftsim's own checkout or installation. */
    struct paths roots = {0};
    bool shipped = !starts_with(found, "scenarios/");
    list_search_roots(&roots);
    for (size_t i = 0; i < roots.count; i++)
        shipped = shipped || path_is_same(roots.items[i], ".");
    paths_close(&roots);
    return shipped;
}

char *scenario_folder(void)
{
    struct paths roots = {0}, found = {0};
    struct text folder = {0};
    list_search_roots(&roots);
    for (size_t i = 0; i < roots.count && found.count == 0; i++) {
        add_scenarios_in_root(&found, roots.items[i]);
        if (found.count > 0)
            text_add(&folder, "%sscenarios", roots.items[i]);
    }
    paths_close(&found);
    paths_close(&roots);
    return folder.data;
}
