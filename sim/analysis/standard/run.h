/* Implements `test --preset`: runs the standard faults on one cluster as a suite, and judges
 * each. */
#ifndef SIM_ANALYSIS_STANDARD_RUN_H
#define SIM_ANALYSIS_STANDARD_RUN_H

#include "sim/analysis/standard/standard.h"

/* Adds a scenario for each standard fault to the empty suite. Even on failure, the caller must
 * close the suite and then `standard`. */
bool standard_open(struct standard *standard, const struct starter *cluster, struct suite *suite,
                   struct error *error);
/* Runs each fault and decides its verdict. The options in `plan` also apply to the extra runs on
 * default clusters, which serve for comparison. */
void standard_run(struct standard *standard, const struct suite_plan *plan);
void standard_close(struct standard *standard);

#endif
