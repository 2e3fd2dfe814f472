/* Takes the samples for objectives from packed runs, even if the objectives were given after the
 * runs were stored. */
#ifndef SIM_OBSERVE_POOL_OBJECTIVES_H
#define SIM_OBSERVE_POOL_OBJECTIVES_H

#include "sim/observe/pool/columns.h"

/* Replaces the scenario's objectives by applying the --objective flags in `settings`, and keeps
 * those that the runs were stored with in columns->stored. Returns false if a flag is invalid. The
 * scenario's text and hash are left unchanged, so that the scenario still matches its results
 * files. */
bool stored_objectives_change(struct columns *columns, struct scenario *scenario,
                              const struct settings *settings, struct error *error);
/* Adds the run's samples to the tally. */
void objectives_add_result(struct objective_tally *tally, const struct columns *columns,
                           const struct result *run);

#endif
