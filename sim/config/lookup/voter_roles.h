/* Finds the roles that the files give to the voters. clues.h declares the other functions. */
#ifndef SIM_CONFIG_LOOKUP_VOTER_ROLES_H
#define SIM_CONFIG_LOOKUP_VOTER_ROLES_H

#include "sim/config/lookup/clues.h"

/* Returns true if the files list MongoDB's members, change them, or may give one a role. */
bool has_member_statement(const struct outline_walk *walk);

#endif
