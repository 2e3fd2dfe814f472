/* What the measurements of any single run must satisfy. A broken law is a bug in raftsim, not in
 * the simulated cluster. The sanitizer build asserts the laws after every run; tests/drawn/laws has
 * those that compare two runs. */
#ifndef SIM_OBSERVE_RUN_LAWS_H
#define SIM_OBSERVE_RUN_LAWS_H

#include "sim/observe/measure/measure.h"

/* Returns the first law that the finished measurements break, or NULL. */
const char *find_broken_law(const struct measures *measures);

#endif
