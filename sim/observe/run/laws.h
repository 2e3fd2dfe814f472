/* What the measurements of any single run must satisfy. A broken law is a bug in raftsim, not in
 * the simulated cluster. tests/drawn/laws has the laws that compare two runs. */
#ifndef SIM_OBSERVE_RUN_LAWS_H
#define SIM_OBSERVE_RUN_LAWS_H

#include "sim/observe/measure/measure.h"

/* Returns the first law that the finished measurements break, or NULL. */
const char *find_broken_law(const struct measures *measures);
/* Returns true if the environment has RAFTSIM_CHECK_LAWS=1. The tests set it; users' runs neither
 * pay for the laws nor stop at one. */
bool laws_are_enabled(void);
/* Tests compare the two ways of making a rerun. RAFTSIM_CHECKPOINTS=none gives a run no checkpoint,
 * and RAFTSIM_CHECKPOINTS=all one wherever it can have one. */
enum checkpoint_mode { CHECKPOINTS_IF_USEFUL, CHECKPOINTS_NONE, CHECKPOINTS_ALL };
enum checkpoint_mode checkpoint_mode(void);
/* Ends the program with an internal error if a law is broken. */
void assert_laws(const struct measures *measures);

#endif
