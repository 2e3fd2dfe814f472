/* The fourth stage of reading logs: determines which member wrote each line. */
#ifndef SIM_LOGS_OWNER_H
#define SIM_LOGS_OWNER_H

#include "sim/logs/logs.h"

/* Assigns every parsed line to the member that wrote it, and drops duplicates and the lines whose
 * member stays unknown. Also rebuilds logs->sources, so that each holds one member's lines from one
 * file, in time order. The order of the files does not matter. */
void logs_assign_lines_to_members(struct logs *logs);

/* Returns the member that wrote an error or warning line, or 0 if it is unknown. Call it after
 * logs_assign_lines_to_members. */
uint64_t owner_of(const struct logs *logs, const char *path, const struct line_writer *writer);

/* Appends a deep copy of `source` to logs->sources, and returns its index. */
uint32_t sources_add(struct logs *logs, const struct log_source *source);
void sources_free(struct log_source *sources, size_t count);

#endif
