/* Maintains the list of members that the logs mention, with their addresses and names. */
#ifndef SIM_LOGS_MEMBERS_H
#define SIM_LOGS_MEMBERS_H

#include "sim/logs/logs.h"

/* Returns the member with this id, adding it if necessary. Returns NULL if the id is 0 or there are
 * already too many members for one cluster. */
struct member *members_find_or_add(struct logs *logs, uint64_t id);
/* Adds the member, and sets its address from `url` (a URL or HOST:PORT) unless that is "". */
void members_add_address(struct logs *logs, uint64_t id, const char *url);
/* Removes the members that are not voters and that no parsed line mentions. */
void members_remove_unused(struct logs *logs);
/* Names each member, from a line that states its name or else after its log. Adds any such member
 * that is missing. Then sorts all by name, and shortens the names for tables. */
void members_assign_names(struct logs *logs);

/* Returns the length of the path without its extensions and rotation suffixes. For
 * "a/m1.previous.log.2.gz", that is the length of "a/m1". */
size_t log_path_stem_length(const char *path);

#endif
