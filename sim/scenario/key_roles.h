/* Says what each top-level key of a scenario is for. Its row in scenario_fields gives it one role.
 * Code that derives one scenario from another selects keys by role, and so handles new keys too. */
#ifndef SIM_SCENARIO_KEY_ROLES_H
#define SIM_SCENARIO_KEY_ROLES_H

#include "sim/base/str.h"
#include "sim/scenario/scenario.h"

enum key_role {
    KEY_LABEL = 1 << 0,        /* names or describes the file */
    KEY_REFERENCE = 1 << 1,    /* a real cluster's figures, which are printed beside the results */
    KEY_SEED = 1 << 2,         /* selects the random draws */
    KEY_LENGTH = 1 << 3,       /* sets how much is simulated */
    KEY_CLUSTER = 1 << 4,      /* the servers, their hardware and their data */
    KEY_LOAD = 1 << 5,         /* the clients */
    KEY_FAULT = 1 << 6,        /* faults and operations */
    KEY_STOP = 1 << 7,         /* ends the run when something has happened */
    KEY_CHECK = 1 << 8,        /* the checks of each run, and the windows that checks refer to */
    KEY_SWEEP = 1 << 9,        /* the seeds and checks of a sweep */
    KEY_REQUIREMENT = 1 << 10, /* what the user requires of the cluster under any faults */
    KEY_EXCUSE = 1 << 11,      /* the harms that these faults are expected to cause */
    KEY_SAFETY = 1 << 12,      /* the safety rules whose violation does not stop the run */
};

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
