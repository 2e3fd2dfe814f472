/* Implements `test --preset`: runs the standard faults on one cluster as a suite, and judges
 * each. */
#ifndef SIM_ANALYSIS_STANDARD_RUN_H
#define SIM_ANALYSIS_STANDARD_RUN_H

#include "sim/analysis/standard/standard.h"

/* Adds a scenario for each standard fault to the empty suite. Even on failure, the caller must
 * close the suite and then `standard`. */
bool standard_faults_open(struct standard *standard, const struct cluster_spec *cluster,
                          struct suite *suite, struct error *error);
/* Runs each fault and decides its verdict. A fault that causes harms may also be run on a cluster
 * with default settings, to see whether the user's settings are to blame. `plan` applies to those
 * runs too. */
void standard_faults_run(struct standard *standard, const struct suite_plan *plan);
void standard_faults_close(struct standard *standard);

#endif
