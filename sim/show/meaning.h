/* Says what a check or objective measures, for a reader who does not know raftsim's metrics. */
#ifndef SIM_SHOW_MEANING_H
#define SIM_SHOW_MEANING_H

#include "sim/observe/run/expectation.h"

/* Returns "" if the check names no known metric. */
const char *check_meaning(const struct expectation *check);

#endif
