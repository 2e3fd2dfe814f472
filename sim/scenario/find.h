/* Finds scenario files by name or path. */
#ifndef SIM_SCENARIO_FIND_H
#define SIM_SCENARIO_FIND_H

#include "sim/base/paths.h"

/* Resolves a user's name for a file or folder. The name may be a path, with or without its ending,
 * or the name of a scenario in a scenarios/ folder: in the current folder, the build's checkout,
 * the install location, or the program itself. "-" is standard input. The caller frees *path. If
 * nothing is found, returns false, sets *path to NULL, and suggests the nearest name in `error`. */
bool scenario_find(const char *name, char **path, struct error *error);

/* Resolves the name only as a path, with or without its extension. Returns a copy of the path, or
 * NULL if no such file exists. "-" (standard input) resolves to itself. Unlike scenario_find, it
 * never substitutes a shipped scenario for a missing file. */
char *scenario_find_by_path(const char *name);
/* Finds a scenario by a name such as "split-vote", looking only in the scenarios/ folders. Fails
 * for anything that is written like a path: a name with a scenario's extension, with a leading "/",
 * "./" or "../", with a trailing "/", or whose first component is "scenarios". */
bool scenario_find_by_name(const char *name, char **path, struct error *error);
/* Returns true if a result of scenario_find_by_name is part of raftsim rather than the user's
 * project. */
bool scenario_is_shipped(const char *found);

/* Returns the length of the path without its ".json" or ".scenario.yaml" ending. */
size_t scenario_stem_size(const char *path);
/* Recursively adds the files below `folder` that end in ".json" or ".scenario.yaml". */
bool list_scenarios_below(struct paths *paths, const char *folder, struct error *error);

/* Returns the path of the first "scenarios" folder that contains a scenario, or NULL. Looks in the
 * current folder first, then at raftsim's own scenarios: embedded, in its checkout or installed.
 * The caller frees the path. */
char *scenario_folder(void);

#endif
