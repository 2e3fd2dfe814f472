/* Implements `test --preset`: runs the standard faults on one cluster as a suite, and judges
 * each. */
#ifndef SIM_ANALYSIS_STANDARD_RUN_H
#define SIM_ANALYSIS_STANDARD_RUN_H

#include "sim/analysis/standard/standard.h"

/* Adds the rows to an empty suite. Close `standard` after the suite, even if this fails. */
bool standard_open(struct standard *standard, const struct starter *cluster, struct suite *suite,
                   struct error *error);
/* Runs and judges the rows. `plan` is also used for the extra suites that run reference
 * clusters. */
void standard_run(struct standard *standard, const struct suite_plan *plan);
void standard_close(struct standard *standard);

#endif
