/* Reads the clock for a JUnit report. */
#ifndef SIM_CLI_JUNIT_TIMES_H
#define SIM_CLI_JUNIT_TIMES_H

#include "sim/show/junit.h"

/* `began_s` is what wall_s returned when the tests began. */
struct junit_times junit_times_since(double began_s);

#endif
