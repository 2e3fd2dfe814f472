/* Decides whether a smaller scenario still shows the failure that is being shrunk. */
#ifndef SIM_ANALYSIS_SHRINK_GOAL_H
#define SIM_ANALYSIS_SHRINK_GOAL_H

#include "sim/analysis/shrink/state.h"

/* Returns the kind of failure in the trial, even if the scenario expects it, or VERDICT_PASS. */
enum verdict shrink_failure(const struct shrink_trial *trial);
/* Returns true if the trial failed in the same way as the original scenario. */
bool goal_met(const struct shrink *shrink, const struct shrink_trial *outcome);
/* Returns the most serious unexpected harm, or else the most serious harm, or else HARM_COUNT. */
enum harm_id shrink_harm_of(const struct shrink_trial *trial);

#endif
