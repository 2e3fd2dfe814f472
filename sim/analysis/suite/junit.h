/* The results of a suite as a JUnit report. */
#ifndef SIM_ANALYSIS_SUITE_JUNIT_H
#define SIM_ANALYSIS_SUITE_JUNIT_H

#include "sim/analysis/suite/cases.h"
#include "sim/show/junit.h"

void suite_junit(const struct suite *suite, struct junit_times times, FILE *out);

#endif
