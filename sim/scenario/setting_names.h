/* Recognises the names of real systems' settings, to improve errors about unknown keys. */
#ifndef SIM_SCENARIO_SETTING_NAMES_H
#define SIM_SCENARIO_SETTING_NAMES_H

#include <stdbool.h>

/* Returns true if some real system has a setting of this name, such as election-timeout, and none
 * of raftsim's own keys in cluster.raft has that name. */
bool is_setting_name(const char *key);

#endif
