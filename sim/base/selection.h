/* Chooses tests by name, for --only and --skip. */
#ifndef SIM_BASE_SELECTION_H
#define SIM_BASE_SELECTION_H

#include "sim/base/paths.h"
#include "sim/base/str.h"

/* Each list holds names or shell patterns. "zone" also matches "zone:a". {0} selects everything. */
struct selection {
    struct strs only, skip;
};

/* Adds the comma-separated patterns to a struct strs. This is a flag's parser. */
bool take_patterns(void *field, const char *argument, struct error *error);
/* Fails, with the nearest name, if a pattern matches none of `names`. `noun` says what they are. */
bool selection_check(const struct selection *selection, const struct paths *names, const char *noun,
                     struct error *error);
/* Returns NULL if a test with either of these names is selected, or else the reason why not. */
const char *selection_why_skipped(const struct selection *selection, const char *name,
                                  const char *other_name);

#endif
