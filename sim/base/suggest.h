/* The known name that a wrong one stands for: a synonym, or the nearest by edit distance. */
#ifndef SIM_BASE_SUGGEST_H
#define SIM_BASE_SUGGEST_H

#include "sim/base/base.h"

enum { SUGGEST_MAX = 64 };

/* Begin with {.word = the mistyped one}, try every known name, then ask for the nearest. */
struct suggestion {
    const char *word;
    size_t distance;
    char nearest[SUGGEST_MAX];
    bool is_synonym; /* The nearest name was found by its meaning, not by its spelling. */
};

/* Names of SUGGEST_MAX characters or more are no suggestions. Of equals the first counts. */
void suggest_try(struct suggestion *suggestion, const char *known);
/* The nearest name, or NULL when none is near enough to be meant. A loan. */
const char *suggest_nearest(const struct suggestion *suggestion);
/* Is the word only a misspelling of the nearest name? Any other suggestion is a guess. */
bool suggest_is_spelling(const struct suggestion *suggestion);
/* The nearest of a list, or NULL. */
const char *nearest_of(const char *word, const char *const *known, size_t count);

/* Is `word` in the space-separated list? Case is ignored, and "-" equals "_". */
bool is_word_of(const char *word, const char *words);
/* Is `word` another name for `known`, as "faults" is for "timeline"? */
bool is_synonym(const char *word, const char *known);

/* "; did you mean "x"?", or "". */
struct hint {
    char text[SUGGEST_MAX + 200];
};
struct hint suggest_hint(const struct suggestion *suggestion);
/* Like suggest_hint, but a guess is followed by the first sentence of `help`, which describes the
 * nearest name, so that the user can judge the guess. */
struct hint suggest_hint_with_help(const struct suggestion *suggestion, const char *help);

#endif
