/* Decides objectives that a standard fault gives too few samples for. All faults share the same
 * objectives, such as a limit on the failover time, but not every fault causes a failover. */
#ifndef SIM_ANALYSIS_STARTER_OBJECTIVES_H
#define SIM_ANALYSIS_STARTER_OBJECTIVES_H

#include "sim/observe/run/objective.h"

/* Marks an undecided objective as met if the fault rarely or never causes what the objective
 * measures, such as a failover. `rows` has the objectives' results for each fault. */
void pass_objectives_of_rare_events(struct objective_answers *const *rows, size_t count);

#endif
