/* Words that users guess, and for which "did you mean" is not enough. Plain synonyms are in
 * sim/base/suggest.c. */
#ifndef SIM_SCENARIO_GUESSES_H
#define SIM_SCENARIO_GUESSES_H

#include "sim/base/base.h"

/* Where a word was written. An outer key is at the top level or in "cluster". */
enum guess_place { GUESS_KEY, GUESS_OUTER_KEY, GUESS_ACTION, GUESS_NODE };

struct guess {
    enum guess_place place;
    const char *words;  /* separated by spaces */
    const char *advice; /* follows the error, and says what to write instead */
    const char *repair; /* the action that was meant, if it ends a node's fault; or NULL */
};

/* Returns the guess that lists this word, or NULL. */
const struct guess *guess_find(enum guess_place place, const char *word);

#endif
