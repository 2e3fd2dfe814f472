/* Runs one seed of a sweep again, to say what a results file does not keep. A user's code is not
 * run, because the command may not have loaded it. The functions then return "". */
#ifndef SIM_STUDY_SWEEP_EXAMPLE_H
#define SIM_STUDY_SWEEP_EXAMPLE_H

#include "sim/study/sweep/sweep.h"

/* Names what stopped a roll in a run with this harm. Returns "" if no roll stopped. */
const char *stopped_roll_example(const struct sweep *sweep, enum harm_id id);
/* Returns a clause such as "on seed 3, the cluster did not survive the crash of n2 at 20.000 s: it
 * had no working quorum for 9 s". Returns "" unless the sweep reports that harm as unexpected. */
const char *not_survived_example(const struct sweep *sweep);

#endif
