/* Recognises misspelled names of simulated settings and of keys for a size. */
#ifndef SIM_CONFIG_LOOKUP_TYPOS_H
#define SIM_CONFIG_LOOKUP_TYPOS_H

#include "sim/config/lookup/walk.h"

/* Returns the simulated setting that the word misspells, apart from its prefix, or NULL. */
const struct wanted *find_misspelled_setting(const struct outline_walk *walk, const char *word);
/* Fails if the server's own settings misspell a long name. The server would refuse to start, or
 * silently keep the default. */
bool check_spelling(const struct outline_walk *walk, struct error *error);

/* Returns true if `word` is a slip for the long name `known`, and no other name. Names that differ
 * only in case or in their separators are equal. */
bool is_typo_of(const char *word, const char *known);
/* Returns true if the name misspells one of the server's keys for the cluster's size or roles.
 * `meant` is then the clue that the right spelling would give, which may be another program's. */
bool find_misspelled_size_key(const struct outline_walk *walk, const struct occurrence *name,
                              struct clue *meant);
/* Sets `error` and returns false. */
bool refuse_typo(const struct outline_walk *walk, const struct occurrence *typo, const char *right,
                 struct error *error);

#endif
