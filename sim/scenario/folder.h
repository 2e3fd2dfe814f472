/* Decides which files of a folder are scenarios, and which are their inputs. */
#ifndef SIM_SCENARIO_FOLDER_H
#define SIM_SCENARIO_FOLDER_H

#include "sim/base/json.h"
#include "sim/base/paths.h"
#include "sim/scenario/scenario.h"

/* Fills two empty lists from the folder and its subfolders. A file with a scenario's ending is left
 * out only if it holds raftsim's output, or if a scenario or `settings` (which may be NULL) names
 * it as an input. So a broken scenario is listed, and fails when it is read. `misnamed` gets the
 * files that have a scenario's keys but another ending, such as ".yml". */
bool folder_scenarios(const char *folder, const struct settings *settings, struct paths *scenarios,
                      struct paths *misnamed, struct error *error);

/* Adds the existing settings files and sample files that the scenario at `path` names. */
void scenario_add_inputs(struct paths *inputs, const char *path, const cJSON *root);

/* Returns a message that tells the user how to rename a scenario with the wrong file ending. */
struct error scenario_rename_hint(const char *path);

#endif
