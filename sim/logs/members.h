/* The members that logs name, while they are read: their addresses, votes and names. */
#ifndef SIM_LOGS_MEMBERS_H
#define SIM_LOGS_MEMBERS_H

#include "sim/logs/logs.h"

/* NULL: the id is 0, or there are so many that most cannot be members of one cluster. */
struct member *members_add(struct logs *logs, uint64_t id);
/* Adds the member, with the host of a URL or of HOST:PORT, unless that is "". */
void members_add_address(struct logs *logs, uint64_t id, const char *url);
/* Removes those that are no voters and that no fact names. */
void members_forget_strangers(struct logs *logs);
/* Names each member that has a log, and sorts all by name. */
void members_name(struct logs *logs);

/* The path without what tells the files of one log apart: "a/m1.previous.log.2.gz" -> "a/m1". */
size_t log_stem_size(const char *path);

#endif
