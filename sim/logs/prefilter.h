/* The prefilter: a fast scan of raw bytes for the log lines worth decoding. For each known pattern,
 * it searches for a substring that stays the same however the line was wrapped or escaped. */
#ifndef SIM_LOGS_PREFILTER_H
#define SIM_LOGS_PREFILTER_H

struct prefilter;

struct prefilter *prefilter_new(void);
void prefilter_free(struct prefilter *prefilter);
/* Searches [at, end) for a line that may match a pattern. Returns a position in the first such
 * line, or NULL. */
const char *prefilter_next_candidate(const struct prefilter *prefilter, const char *at,
                                     const char *end);

#endif
