/* Decides whether a scenario's check failed because a result is worse than expected, or better. */
#ifndef SIM_STUDY_BATCH_CHECKS_H
#define SIM_STUDY_BATCH_CHECKS_H

#include "sim/observe/run/state.h"

enum check_side { CHECK_NEUTRAL, CHECK_WORSE, CHECK_BETTER };

/* Returns whether a check failed because its value was worse or better than expected, or
 * CHECK_NEUTRAL if neither applies. */
enum check_side check_side(const struct expectation_result *failed);
bool same_expectation(const struct expectation *one, const struct expectation *other);

#endif
