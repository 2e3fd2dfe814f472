/* The names that systems give their own settings, for errors about unknown keys. */
#ifndef SIM_SCENARIO_SETTING_NAMES_H
#define SIM_SCENARIO_SETTING_NAMES_H

#include <stdbool.h>

/* Does any system have a setting of this name? */
bool is_setting_name(const char *key);

#endif
