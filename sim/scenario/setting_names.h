/* Recognises the names of real systems' settings, to improve errors about unknown keys. */
#ifndef SIM_SCENARIO_SETTING_NAMES_H
#define SIM_SCENARIO_SETTING_NAMES_H

#include <stdbool.h>

/* Returns true if some system has a setting of this name, and no Raft option has it. */
bool is_setting_name(const char *key);

#endif
