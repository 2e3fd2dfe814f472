/* A suite as JUnit's XML, by the schemas of Ant's tasks and of Jenkins' plugin. Each case also has
 * `file` and `line`, which neither schema knows, but by which GitLab and others point at the code.
 */
#ifndef SIM_ANALYSIS_SUITE_JUNIT_H
#define SIM_ANALYSIS_SUITE_JUNIT_H

#include <stdio.h>

#include "sim/analysis/suite/cases.h"

struct junit {
    const struct suite *suite;
    const char *timestamp; /* "2026-11-25T15:30:00": when it began, UTC */
    double elapsed_s;
};

void junit_write(const struct junit *junit, FILE *out);

#endif
