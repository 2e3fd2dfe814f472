/* Speeds up large files by deciding which lines to decode among those that cannot match a pattern.
 * Only errors, warnings and their continuation lines are decoded. Other lines are just counted. The
 * first few thousand errors and warnings are all decoded. After that, each block decodes a limited
 * number. One with the same letters as an earlier line of its block is just counted as a repeat. */
#ifndef SIM_LOGS_SKIM_H
#define SIM_LOGS_SKIM_H

#include "sim/logs/unread.h"

struct skim;

/* Creates the state for one file. Lines that are not decoded are counted by category in `fates`. */
struct skim *skim_new(struct unread_table *unread, uint64_t *fates);
void skim_next_block(struct skim *skim);
/* Returns true if the caller should decode the line; otherwise counts it. The line ends at `end`,
 * and its block at `limit`. */
bool skim_should_decode(struct skim *skim, const char *line, const char *end, const char *limit);
/* Call this before decoding a line that `skim_should_decode` has not seen. */
void skim_before_forced_decode(struct skim *skim);

#endif
