/* Determines what a fault does, regardless of how the scenario expresses it, by calling the
 * action's hooks or by running the scenario. */
#ifndef SIM_STUDY_NEEDLESS_FAULT_EFFECT_H
#define SIM_STUDY_NEEDLESS_FAULT_EFFECT_H

#include "sim/scenario/scenario.h"

/* Returns true if the fault has any of the given effects. A partition or 100 % packet loss
 * counts only as CUTS_LINKS. */
bool fault_has_effect(const struct item *fault, uint64_t effects);
/* Returns the p99 of the delay that the fault adds to a message, or to a node's processing of one
 * input. */
uint64_t fault_added_delay_ns(const struct scenario *scenario, const struct item *fault);
/* Returns the factor by which the fault multiplies a node's processing time, rounded up. */
uint64_t fault_processing_time_factor(const struct item *fault);
/* Returns true for a timeline fault that is still active when the run ends: it neither expires
 * nor is healed. */
bool fault_never_ends(const struct scenario *scenario, const struct item *fault);
/* Returns true if a run ends with cut links that do not split the nodes into separate groups. It
 * simulates one run to find out. */
bool ends_partly_connected(const struct scenario *scenario);
/* Returns the approximate mean of a distribution of times, which is at least 1 ns. */
double distribution_mean_ns(const struct distribution *distribution);

#endif
