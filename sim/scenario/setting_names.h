/* The names that systems give their own settings, for errors about unknown keys. */
#ifndef SIM_SCENARIO_SETTING_NAMES_H
#define SIM_SCENARIO_SETTING_NAMES_H

#include <stdbool.h>

/* Does any system have a setting of this name? SETTING_NAME_HINT, with the key for its %s, says
 * where to give it. */
bool is_setting_name(const char *key);
#define SETTING_NAME_HINT                                                                          \
    "this is a system's own setting: choose that system's preset, and give it with --set "         \
    "%s=VALUE or in the file that cluster.raft.settings names"

#endif
