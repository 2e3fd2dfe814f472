/* Counts the lines of a large file that the sieve skips, and picks the errors and warnings among
 * them to decode. The first few thousand are all decoded. After that, a line with the same letters
 * as an earlier one is only counted as its repeat. */
#ifndef SIM_LOGS_SKIM_H
#define SIM_LOGS_SKIM_H

#include "sim/logs/unread.h"

struct skim;

/* Creates a skimmer that counts the file's lines in `fates`. */
struct skim *skim_new(struct unread_table *unread, uint64_t *fates);
void skim_next_block(struct skim *skim);
/* Returns true if the caller should decode the line; otherwise counts it. The line ends at `end`,
 * and its block at `limit`. */
bool skim_should_decode(struct skim *skim, const char *line, const char *end, const char *limit);
/* Call this before decoding a line that `skim_should_decode` has not seen. */
void skim_interrupt(struct skim *skim);

#endif
