/* The results of a suite as a JUnit report. */
#ifndef SIM_STUDY_SUITE_JUNIT_H
#define SIM_STUDY_SUITE_JUNIT_H

#include "sim/show/junit.h"
#include "sim/study/suite/cases.h"

void suite_junit(const struct suite *suite, struct junit_times times, FILE *out);

#endif
