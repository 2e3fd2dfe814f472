/* Finds the lines that are worth decoding, in bytes that are not decoded yet. It looks for a part
 * of each known text that no envelope and no logger writes differently. */
#ifndef SIM_LOGS_SIEVE_H
#define SIM_LOGS_SIEVE_H

struct sieve;

struct sieve *sieve_new(void);
void sieve_free(struct sieve *sieve);
/* A place in the first line from `at` on that may have a known text, or NULL. */
const char *sieve_next(const struct sieve *sieve, const char *at, const char *end);

#endif
