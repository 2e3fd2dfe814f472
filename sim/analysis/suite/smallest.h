/* Shrinks one failure of a suite to a small scenario that reproduces it. */
#ifndef SIM_ANALYSIS_SUITE_SMALLEST_H
#define SIM_ANALYSIS_SUITE_SMALLEST_H

#include <stdio.h>

#include "sim/analysis/suite/cases.h"

/* Shrinks the most serious failure of a run for a few seconds, and prints a command that replays
 * the result. Prints nothing if there is no such failure. */
void suite_print_shrunk_failure(const struct suite *suite, FILE *out);

#endif
