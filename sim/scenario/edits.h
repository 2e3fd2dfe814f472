/* Lists each value that differs between two versions of a scenario, old and new, under the name
 * that the system's users know. */
#ifndef SIM_SCENARIO_EDITS_H
#define SIM_SCENARIO_EDITS_H

#include "sim/base/text.h"
#include "sim/scenario/scenario.h"

/* Appends a line for each changed value, such as "election-timeout: 1000 ms → 2000 ms". If the user
 * set a key by its path in `typed`, the line shows that path instead of the system's name. */
void edits_text(const struct scenario *before, const struct scenario *after,
                const struct settings *typed, struct text *lines);

#endif
