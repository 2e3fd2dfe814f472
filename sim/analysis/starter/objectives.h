/* Adjusts the objectives of the standard faults. The same objectives apply to all faults, but not
 * every fault causes the event that they limit. */
#ifndef SIM_ANALYSIS_STARTER_OBJECTIVES_H
#define SIM_ANALYSIS_STARTER_OBJECTIVES_H

#include "sim/observe/run/objective.h"

/* Marks an undecided objective as met if the fault rarely or never causes the event that it
 * limits, such as a failover. `rows` has the objectives' results for each fault. */
void pass_objectives_of_rare_events(struct objective_answers *const *rows, size_t count);

#endif
