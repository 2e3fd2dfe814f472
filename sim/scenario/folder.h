/* Decides which files of a folder are scenarios, and which are their inputs. */
#ifndef SIM_SCENARIO_FOLDER_H
#define SIM_SCENARIO_FOLDER_H

#include "sim/base/json.h"
#include "sim/base/paths.h"
#include "sim/scenario/scenario.h"

/* Lists the scenario files in the folder and its subfolders. `scenarios` gets every file with a
 * scenario's extension, even a broken one. `misnamed` gets files that look like scenarios but have
 * another extension, such as ".yml". raftsim's own output is left out. So are the input files named
 * by a scenario or by `settings`, which may be NULL. Both lists must start empty. */
bool list_folder_scenarios(const char *folder, const struct settings *settings,
                           struct paths *scenarios, struct paths *misnamed, struct error *error);

/* Adds the existing settings files and sample files that the scenario at `path` names. */
void scenario_add_inputs(struct paths *inputs, const char *path, const cJSON *root);

/* Returns a message that tells the user how to rename a scenario with the wrong file ending. */
struct error scenario_rename_hint(const char *path);

#endif
