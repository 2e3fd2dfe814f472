/* A fast filter on raw bytes that finds the lines to decode. It looks for a part of each pattern
 * that no envelope or logger alters. */
#ifndef SIM_LOGS_SIEVE_H
#define SIM_LOGS_SIEVE_H

struct sieve;

struct sieve *sieve_new(void);
void sieve_free(struct sieve *sieve);
/* Returns a position in the first line from `at` on that may match a pattern, or NULL. */
const char *sieve_next(const struct sieve *sieve, const char *at, const char *end);

#endif
