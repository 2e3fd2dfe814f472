/* Collects the text in which statements of SQL or of MongoDB's shell may stand: a whole script, an
 * argument of a command, a here-document or a string in YAML. */
#ifndef SIM_CONFIG_LOOKUP_SCRIPTS_H
#define SIM_CONFIG_LOOKUP_SCRIPTS_H

#include "sim/config/lookup/walk.h"

/* Returns the text of all files, without comments, printed messages, descriptions and disabled
 * sections. Each piece ends with a semicolon. */
struct excerpt collect_code(const struct outline_walk *walk);
/* Moves `at` to the next name, such as "rs.add" or "num_voters", and returns its size, or 0. */
size_t find_next_name(const char **at);
/* Returns the value after a name, as in `NAME": VALUE` or `NAME = VALUE`, or NULL. */
const char *find_assigned_value(const char *name);

#endif
