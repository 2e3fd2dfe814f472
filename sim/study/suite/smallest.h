/* Shrinks one failure of a suite to a small scenario that reproduces it. */
#ifndef SIM_STUDY_SUITE_SMALLEST_H
#define SIM_STUDY_SUITE_SMALLEST_H

#include <stdio.h>

#include "sim/study/suite/cases.h"

/* Spends a few seconds shrinking the suite's most serious failed run, and prints a command that
 * replays the result. Prints nothing if no failure can be shrunk. */
void suite_print_shrunk_failure(const struct suite *suite, FILE *out);

#endif
