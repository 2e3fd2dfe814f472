/* Selects a scenario's top-level keys by their role (enum key_role). Code that derives one scenario
 * from another uses roles instead of names, and so handles new keys too. */
#ifndef SIM_SCENARIO_KEY_ROLES_H
#define SIM_SCENARIO_KEY_ROLES_H

#include "sim/base/str.h"
#include "sim/scenario/scenario.h"

/* The keys that judge runs. They refer to each other, so remove them together. */
enum { KEYS_JUDGING = KEY_CHECK | KEY_SWEEP | KEY_REQUIREMENT };
/* The keys that make a scenario one particular incident: its faults, and all that presumes them. */
enum { KEYS_OF_INCIDENT = KEY_FAULT | KEY_STOP | KEYS_JUDGING };

/* Returns true if `key` is a top-level key with one of the `roles`. */
bool key_has_role(const char *key, uint32_t roles);
/* Deletes the keys with one of the `roles` from a scenario's JSON. */
void remove_keys_with_role(struct cJSON *plan, uint32_t roles);
/* Returns the changes that delete those keys from the scenario, written as for --set. */
struct strs changes_removing_keys(const struct scenario *scenario, uint32_t roles);

#endif
