/* Extracts samples from stored runs for objectives that were given after the runs were stored. */
#ifndef SIM_ANALYSIS_STORE_OBJECTIVES_H
#define SIM_ANALYSIS_STORE_OBJECTIVES_H

#include "sim/analysis/store/columns.h"

/* Applies the --objective flags among `settings` to the columns' scenario. The scenario keeps its
 * text and digest, which identify its stores. */
bool stored_objectives_change(struct columns *columns, struct scenario *scenario,
                              const struct settings *settings, struct error *error);
/* Finds the first objective of the stored runs that has the same metric and window. */
bool stored_objective_find(const struct columns *columns, const struct expectation *objective,
                           uint32_t *position);
/* Works like packed_objectives_add, but also after stored_objectives_change. */
void stored_objectives_add(struct objective_tally *tally, const struct columns *columns,
                           const struct bytes *packed);

#endif
