/* Lists each value that differs between two versions of a scenario, old and new, under the name
 * that the system's users know. */
#ifndef SIM_SCENARIO_EDITS_H
#define SIM_SCENARIO_EDITS_H

#include "sim/base/text.h"
#include "sim/scenario/scenario.h"

/* Adds a line for each, such as "election-timeout: 1000 ms → 2000 ms". A key that `typed` names by
 * its path keeps that name. */
void edits_text(const struct scenario *before, const struct scenario *after,
                const struct settings *typed, struct text *lines);

#endif
