/* Extracts samples from stored runs for objectives that were given after the runs were stored. */
#ifndef SIM_ANALYSIS_STORE_OBJECTIVES_H
#define SIM_ANALYSIS_STORE_OBJECTIVES_H

#include "sim/analysis/store/columns.h"

/* Replaces the scenario's objectives by applying the --objective flags in `settings`, and keeps
 * those that the runs were stored with in columns->stored. Returns false if a flag is invalid. The
 * scenario's text and hash are left unchanged, so that the scenario still matches its results
 * files. */
bool stored_objectives_change(struct columns *columns, struct scenario *scenario,
                              const struct settings *settings, struct error *error);
/* Looks for an objective with the same metric and window among those that the runs were stored
 * with. Sets `position` to the first match. */
bool stored_objective_find(const struct columns *columns, const struct expectation *objective,
                           uint32_t *position);
/* Adds one stored run's samples to the tally of objectives. This also works for objectives that
 * were changed after the run was stored. */
void stored_objectives_add(struct objective_tally *tally, const struct columns *columns,
                           const struct bytes *packed);

#endif
