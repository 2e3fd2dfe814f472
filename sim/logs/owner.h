/* The fourth stage of reading logs: determines which member wrote each line. */
#ifndef SIM_LOGS_OWNER_H
#define SIM_LOGS_OWNER_H

#include "sim/logs/logs.h"

/* Assigns every fact to the member that wrote it, and drops those whose writer stays unknown.
 * Before the call, a source is a stretch of a file (track.h). After it, a source holds one member's
 * facts from one file, in time order. The order of the files does not matter. */
void owners_find(struct logs *logs);

/* Returns the member that wrote a line that is not a fact, or 0 if it is unknown. Call it after
 * owners_find. */
uint64_t owner_of(const struct logs *logs, const char *path, const struct unread_writer *writer);

/* Adds a copy of the source. */
uint32_t sources_add(struct logs *logs, const struct log_source *source);
void sources_free(struct log_source *sources, size_t count);

#endif
