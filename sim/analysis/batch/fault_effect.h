/* Determines what a fault does, regardless of how the scenario expresses it, by calling the
 * action's hooks or by running the scenario. */
#ifndef SIM_ANALYSIS_BATCH_FAULT_EFFECT_H
#define SIM_ANALYSIS_BATCH_FAULT_EFFECT_H

#include "sim/scenario/scenario.h"

/* Returns true if the fault has any of the given effects. A partition or 100 % packet loss
 * counts only as CUTS_LINKS. */
bool item_does(const struct item *item, uint64_t effects);
/* Returns the p99 of the time that the fault adds to a step or a message. */
uint64_t item_added_ns(const struct scenario *scenario, const struct item *item);
/* Returns the factor by which the fault multiplies the time of a step, rounded up. */
uint64_t item_step_factor(const struct item *item);
/* Returns true for a timeline fault that is still active when the run ends: it neither expires
 * nor is healed. */
bool item_never_ends(const struct scenario *scenario, const struct item *item);
/* Does a run end with cut links that do not split the nodes into separate groups? */
bool ends_partly_connected(const struct scenario *scenario);

#endif
