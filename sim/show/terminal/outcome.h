/* Prints a real run's outcome, and how it compares with the simulated seeds. */
#ifndef SIM_SHOW_TERMINAL_OUTCOME_H
#define SIM_SHOW_TERMINAL_OUTCOME_H

#include "sim/observe/timeline/outcome.h"
#include "sim/show/document.h"

/* Returns sentences that say how many seeds share the outcome. */
const char *outcome_describe(const struct outcome_comparison *comparison);
/* Prints the real outcome and, if no seed shares it, that of the nearest seed. */
void outcome_print(const struct outcome_comparison *comparison, const struct scenario *scenario,
                   struct doc *doc);
/* The caller owns the result. */
cJSON *outcome_to_json(const struct outcome_comparison *comparison,
                       const struct scenario *scenario);
const char *outcome_kind_name(enum outcome_kind kind);

#endif
