/* The words of a command line, which are the items of a list. */
#ifndef SIM_CONFIG_LOOKUP_WORDS_H
#define SIM_CONFIG_LOOKUP_WORDS_H

#include "sim/config/lookup/names.h"

/* -name or --name */
bool is_flag(const char *word);
/* name=value */
bool is_assignment(const char *word);
/* The text of an item, which may be NULL; "" if it has none. */
const char *word_of(const struct entry *item);
/* What follows the last slash. */
const char *base_name(const char *path);
/* The word after one of these flags, or after its '='; NULL: no such flag. */
const char *flag_value(const struct entry *words, const char *flags);
/* The word that names what a command runs: not `exec`, `sudo` or `docker run`. NULL: none does. */
const struct entry *program_word(struct program_table programs, const struct program *system,
                                 const struct entry *words);

#endif
