/* Reads the commands and SQL statements that set the size of a Raft group. One counts only if its
 * verb is known. One that may set a size, but is not understood, adds a group of unknown size. */
#ifndef SIM_CONFIG_LOOKUP_GROUP_COMMANDS_H
#define SIM_CONFIG_LOOKUP_GROUP_COMMANDS_H

#include "sim/config/lookup/declared_groups.h"

/* Call it after find_declared_groups: a command may change a group, or name its file. */
void read_group_commands(const struct outline_walk *walk, struct declared_groups *groups);

#endif
