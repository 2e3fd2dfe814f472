/* Helpers for command lines. A command line is a list entry whose items are its words. */
#ifndef SIM_CONFIG_LOOKUP_WORDS_H
#define SIM_CONFIG_LOOKUP_WORDS_H

#include "sim/config/lookup/names.h"

/* Returns true for "-name" or "--name". */
bool is_flag(const char *word);
/* Returns true for "name=value". */
bool is_assignment(const char *word);
/* Returns the item's text, or "" if the item is NULL or is not text. */
const char *word_of(const struct entry *item);
/* Returns true for a key, which may be NULL, whose value is only a description or a label. */
bool is_prose_key(const char *key);
/* Returns a URL or address without its "user:password@" and its query, for messages. */
const char *without_login(const char *address);
/* Quotes an invalid value for a message, up to where another setting or a login may begin. */
const char *value_shown(const char *value);
/* Returns true if the section, which may be NULL, has "enabled: true". */
bool is_enabled(const struct entry *section);
/* Returns the value of a flag in the command: the part after '=', or else the next word, or else
 * "". `flags` lists names separated by spaces, such as "--version --help". The earliest word of the
 * command that matches one of them is used. Returns NULL if none matches. */
const char *flag_value(const struct entry *words, const char *flags);
/* Returns the word that names the command's program, or NULL. Skips wrappers such as `exec`, `sudo`
 * and `docker run`. */
const struct entry *program_word(struct program_table programs, const struct program *system,
                                 const struct entry *words);

#endif
