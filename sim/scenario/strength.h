/* Compares the sizes of two faults of a scenario. */
#ifndef SIM_SCENARIO_STRENGTH_H
#define SIM_SCENARIO_STRENGTH_H

#include "sim/scenario/scenario.h"

/* Returns true if both entries have the same action, and `one` is at least as strong. */
bool is_as_strong(const struct item *one, const struct item *other);

#endif
