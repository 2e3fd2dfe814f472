/* Skims large files: decides which lines to decode, after the prefilter (prefilter.h) has ruled out
 * that they match a pattern.
 *
 * Only errors, warnings and their stack traces are decoded; other lines are just counted. The first
 * few thousand errors and warnings are all decoded. After that, only a limited number are decoded
 * in each 1 MiB block of the file. A line that repeats an earlier line of its block, apart from
 * numbers, is just counted. */
#ifndef SIM_LOGS_SKIM_H
#define SIM_LOGS_SKIM_H

#include "sim/logs/warning_table.h"

struct skim;

/* Creates the state for one file. Lines that are not decoded are counted by category in
 * `line_counts`. */
struct skim *skim_new(struct warning_table *unrecognised, uint64_t *line_counts);
void skim_next_block(struct skim *skim);
/* Returns true if the caller should decode the line; otherwise counts it. The line ends at `end`.
 * `limit` is the end of the buffered text, for looking at the next line. */
bool skim_should_decode(struct skim *skim, const char *line, const char *end, const char *limit);
/* Call this before decoding a line that `skim_should_decode` has not seen. */
void skim_prepare_forced_decode(struct skim *skim);

#endif
