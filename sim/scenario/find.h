/* Scenarios by their names. */
#ifndef SIM_SCENARIO_FIND_H
#define SIM_SCENARIO_FIND_H

#include "sim/base/paths.h"

/* The path of a file or a folder that a person names: as it stands, or without its ending, or by
 * its name alone if it is in scenarios/: of the current folder, of the checkout that the program
 * was built in, of where `make install` put it, or built into it. "-" is standard input. The caller
 * frees *path. False: there is none, and `error` names the nearest; *path is NULL. */
bool scenario_find(const char *name, char **path, struct error *error);

/* The size of a path without ".json" or ".scenario.yaml". */
size_t scenario_stem_size(const char *path);
/* Adds the files with these endings in the folder and in those below it. */
bool scenarios_below(struct paths *paths, const char *folder, struct error *error);
/* Adds the files there that have a scenario's keys, but another ending, such as ".yml". */
void scenarios_misnamed(struct paths *paths, const char *folder);
/* A sentence that says which name one of those needs. */
struct error scenario_renaming(const char *path);

/* Adds all scenarios of the first of these folders that has any, in the order of their names. */
void scenario_paths(struct paths *paths);

#endif
