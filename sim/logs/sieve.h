/* A fast filter on raw bytes that finds the log lines worth decoding. For each known pattern, it
 * searches for a substring that stays the same however the line was wrapped or escaped. */
#ifndef SIM_LOGS_SIEVE_H
#define SIM_LOGS_SIEVE_H

struct sieve;

struct sieve *sieve_new(void);
void sieve_free(struct sieve *sieve);
/* Returns a position in the first line from `at` on that may match a pattern, or NULL. */
const char *sieve_next_candidate(const struct sieve *sieve, const char *at, const char *end);

#endif
