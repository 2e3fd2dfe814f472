/* What the measurements of any single run must satisfy. A broken law is a bug in raftsim, not in
 * the simulated cluster. tests/drawn/laws has the laws that compare two runs. */
#ifndef SIM_OBSERVE_RUN_LAWS_H
#define SIM_OBSERVE_RUN_LAWS_H

#include "sim/observe/measure/measure.h"

/* Returns the first law that the finished measurements break, or NULL. */
const char *find_broken_law(const struct measures *measures);
/* Ends the program with an internal error if a law is broken and the environment has
 * RAFTSIM_CHECK_LAWS=1. The tests set it; users' runs neither pay for the laws nor stop at one. */
void assert_laws_if_enabled(const struct measures *measures);

#endif
