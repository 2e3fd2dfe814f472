#include "sim/scenario/find.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>

#include "sim/base/embedded.h"
#include "sim/base/input.h"
#include "sim/base/str.h"
#include "sim/base/suggest.h"
#include "sim/base/system.h"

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

static const char *without_last_component(const char *path)
{
    const char *slash = strrchr(path, '/');
    return IF(slash, "%.*s", (int)(slash - path), path);
}

/* Lists the search roots: the folders that may contain a "scenarios" folder. The current folder,
 * written as "", comes first. If the executable has embedded scenarios, their root is the only
 * other one, because such an executable may have been copied anywhere. Otherwise PREFIX/ and
 * PREFIX/share/raftsim/ follow, where the program is PREFIX/build/raftsim or PREFIX/bin/raftsim. */
static struct strs search_roots(void)
{
    char program[4096];
    struct strs roots = {str_scope_grow(NULL, 0, sizeof *roots.items), 1};
    roots.items[0] = ""; /* strs_add would leave it out */
    if (path_is_folder(EMBEDDED_ROOT "scenarios")) {
        strs_add(&roots, EMBEDDED_ROOT);
    } else if (system_program_path(program, sizeof program)) {
        const char *prefix = without_last_component(without_last_component(program));
        strs_add(&roots, str("%s/", prefix));
        strs_add(&roots, str("%s/share/raftsim/", prefix));
    }
    return roots;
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
    const char *end = str("/%s", name);
    size_t stem = scenario_stem_size(path), size = strlen(end);
    return ends_with(path, end) || (stem > size && starts_with(path + stem - size, end));
}

/* Adds all scenario files in the "scenarios" folder of `root`, which is "" or ends in "/". */
static void add_scenarios_in_root(struct paths *paths, const char *root)
{
    struct error ignored;
    list_scenarios_below(paths, str("%sscenarios", root), &ignored);
}

/* Returns the path `root` + `name` if it exists, as written or with a scenario's extension.
 * Otherwise returns NULL. */
static char *find_existing_path(const char *root, const char *name)
{
    const char *path = str("%s%s", root, name);
    for (size_t i = 0; i < countof(endings) && !may_exist(path); i++)
        path = str("%s%s%s", root, name, endings[i]);
    return *name && may_exist(path) ? copy_text(path) : NULL;
}

/* Returns the scenario or folder of this name in the "scenarios" folder of `root`, or NULL. Adds
 * all scenarios there to `known`. */
static char *find_in_scenarios_folder(const char *root, const char *name, struct paths *known)
{
    size_t first = known->count;
    add_scenarios_in_root(known, root);
    for (size_t i = first; i < known->count; i++)
        if (path_matches_name(known->items[i], name))
            return copy_text(known->items[i]);
    const char *path = str("%sscenarios/%s", root, name);
    return *name && may_exist(path) ? copy_text(path) : NULL;
}

/* Returns the file name without its folder and extension. A suffix with a digit, as in
 * "etcd-3.5", is not an extension. */
static const char *stem_of(const char *path)
{
    const char *slash = strrchr(path, '/'), *name = slash ? slash + 1 : path;
    const char *dot = strrchr(name, '.');
    if (!has_scenario_extension(name) && dot && dot != name && !strpbrk(dot, "0123456789"))
        return str("%.*s", (int)(dot - name), name);
    return str("%.*s", (int)scenario_stem_size(name), name);
}

/* Returns the scenario whose name is most similar to `name`, or NULL. */
static const char *most_similar_scenario(const char *name, const struct paths *known)
{
    const char *nearest = NULL;
    struct suggestion suggestion = {.word = stem_of(name)};
    for (size_t i = 0; i < known->count; i++) {
        size_t before = nearest ? suggestion.distance : SIZE_MAX;
        suggest_try(&suggestion, stem_of(known->items[i]));
        if (suggest_nearest(&suggestion) && suggestion.distance < before)
            nearest = known->items[i];
    }
    return suggest_nearest(&suggestion) ? nearest : NULL;
}

/* Adds the scenarios in the missing file's folder, which are likelier suggestions than those in
 * scenarios/. */
static void add_sibling_scenarios(struct paths *known, const char *name)
{
    struct paths beside = {0};
    struct error ignored;
    const char *slash = strrchr(name, '/');
    paths_add_entries(&beside, slash ? str("%s/", without_last_component(name)) : ".", &ignored);
    for (size_t i = 0; i < beside.count; i++)
        if (has_scenario_extension(beside.items[i]))
            paths_add(known, beside.items[i] + (slash ? 0 : strlen("./")));
    paths_close(&beside);
}

static const char *first_root_with_scenarios(struct strs roots)
{
    struct paths found = {0};
    size_t tried = 0;
    while (tried < roots.count && found.count == 0)
        add_scenarios_in_root(&found, roots.items[tried++]);
    const char *root = found.count > 0 ? roots.items[tried - 1] : NULL;
    paths_close(&found);
    return root;
}

/* Lists the searched folders for an error message, but only if none of them holds any scenario.
 * That happens if the program was copied without its scenarios. */
static const char *describe_searched_folders(struct strs roots)
{
    struct strs folders = {0};
    for (size_t i = 0; i < roots.count; i++)
        strs_add(&folders, str("%sscenarios", str_escaped(roots.items[i])));
    return IF(!first_root_with_scenarios(roots), ", and no scenarios in ./%s",
              strs_join(folders, " or "));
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
    const struct strs roots = search_roots();
    struct paths known = {0};
    bool only_here = names_only ? looks_like_path(name) : is_absolute_or_dot_path(name);
    *path = NULL;
    add_sibling_scenarios(&known, name);
    if (only_here && name[0] != '/')
        add_scenarios_in_root(&known, "");
    for (size_t i = 0; i < roots.count && !*path && !only_here; i++) {
        *path = names_only ? NULL : find_existing_path(roots.items[i], name);
        if (!*path)
            *path = find_in_scenarios_folder(roots.items[i], name, &known);
    }
    const char *nearest = *path ? NULL : most_similar_scenario(name, &known);
    const char *what = names_only && !has_scenario_extension(name) ? "file or folder" : "file";
    if (nearest)
        refuse(error, "cannot read %.200s: no such file; did you mean %.200s?", name, nearest);
    else if (!*path)
        refuse(error, "cannot read %.300s: no such %s%s", name, what,
               only_here ? "" : describe_searched_folders(roots));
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
    const struct strs roots = search_roots();
    bool shipped = !starts_with(found, "scenarios/");
    for (size_t i = 0; i < roots.count; i++)
        shipped = shipped || path_is_same(roots.items[i], ".");
    return shipped;
}

char *scenario_folder(void)
{
    const char *root = first_root_with_scenarios(search_roots());
    return root ? copy_text(str("%sscenarios", root)) : NULL;
}
