/* The failure that every smaller scenario must keep. */
#ifndef SIM_ANALYSIS_SHRINK_GOAL_H
#define SIM_ANALYSIS_SHRINK_GOAL_H

#include "sim/analysis/shrink/state.h"

/* What fails in it: a known failure, which the plan expects, is one too. VERDICT_PASS: nothing. */
enum verdict shrink_failure(const struct shrink_trial *trial);
/* Did it fail as the plan did at first? */
bool goal_met(const struct shrink *shrink, const struct shrink_trial *outcome);
/* The gravest harm that the scenario does not expect, else the gravest; HARM_COUNT: none. */
enum harm_id shrink_harm_of(const struct shrink_trial *trial);

#endif
