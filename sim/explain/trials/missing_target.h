/* Lets a run go on past faults that find no target. */
#ifndef SIM_EXPLAIN_TRIALS_MISSING_TARGET_H
#define SIM_EXPLAIN_TRIALS_MISSING_TARGET_H

#include "sim/observe/run/run.h"

/* Runs the scenario. Whenever an entry finds no target, makes that entry optional and starts again.
 * Returns the entry_bit of each such entry. */
uint64_t run_past_missing_targets(struct run *run, struct scenario *scenario, uint64_t seed,
                                  const struct run_options *options);

#endif
