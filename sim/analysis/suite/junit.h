/* The results of a suite as a JUnit report. */
#ifndef SIM_ANALYSIS_SUITE_JUNIT_H
#define SIM_ANALYSIS_SUITE_JUNIT_H

#include "sim/analysis/suite/cases.h"
#include "sim/show/junit.h"

enum junit_outcome suite_kind_outcome(enum suite_kind kind);
/* Adds the changes made by --set, the answers to objectives, and the harms. */
void suite_junit_properties(const struct suite *suite, struct junit *junit);
void suite_junit(const struct suite *suite, struct junit_times times, FILE *out);

#endif
