/* Decides whether a smaller scenario still shows the failure that is being shrunk. */
#ifndef SIM_SEARCH_SHRINK_GOAL_H
#define SIM_SEARCH_SHRINK_GOAL_H

#include "sim/search/shrink/state.h"

/* Returns how the run failed, even if its scenario expects that failure, or VERDICT_PASS. */
enum verdict failure_kind_of_trial(const struct shrink_trial *trial);
/* Returns true if the smaller scenario's run failed in the same way as the original. With
 * shrink->keeps, the run must also have no fewer faults or nodes, and be no shorter. */
bool reproduces_original_failure(const struct shrink *shrink, const struct shrink_trial *outcome);
/* Returns the run's most serious unexpected harm. If all harms are expected, returns the most
 * serious of those. Returns HARM_COUNT if the run has no harm. */
enum harm_id shrink_main_harm(const struct shrink_trial *trial);

#endif
