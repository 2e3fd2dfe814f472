/* `test --preset`: runs the standard faults on one cluster, as a suite, and judges each of them. */
#ifndef SIM_ANALYSIS_STANDARD_RUN_H
#define SIM_ANALYSIS_STANDARD_RUN_H

#include "sim/analysis/standard/standard.h"

/* Adds the rows to an empty suite. The caller closes `standard` after the suite, in either case. */
bool standard_open(struct standard *standard, const struct starter *cluster, struct suite *suite,
                   struct error *error);
/* Runs and judges the rows. The plan also sees a suite for each run of the reference cluster. */
void standard_run(struct standard *standard, const struct suite_plan *plan);
void standard_close(struct standard *standard);

#endif
