/* One set of objectives applies to all standard faults, but not every fault causes what they limit.
 */
#ifndef SIM_ANALYSIS_STARTER_OBJECTIVES_H
#define SIM_ANALYSIS_STARTER_OBJECTIVES_H

#include "sim/observe/run/objective.h"

/* Settles the objectives whose metric a fault causes rarely or never. `rows` has each fault's
 * answers. */
void starter_settle_objectives(struct objective_answers *const *rows, size_t count);

#endif
