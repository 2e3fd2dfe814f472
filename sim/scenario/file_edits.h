/* Translates overrides (PATH=VALUE) into edits of the scenario's file. */
#ifndef SIM_SCENARIO_FILE_EDITS_H
#define SIM_SCENARIO_FILE_EDITS_H

#include "sim/scenario/settings.h"

/* Returns the edits after which the file alone means what it now means with `settings`. An edit is
 * [path, value], or [path] to delete; a path is a list of keys and positions. The caller owns the
 * list. Returns NULL if the file cannot be read again or the settings do not apply to it. */
cJSON *settings_as_edits(const char *file, const struct settings *settings);

#endif
