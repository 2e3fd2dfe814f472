/* Finds the machines that take no part in a run, so that their settings change no result. */
#ifndef SIM_SCENARIO_ABSENT_H
#define SIM_SCENARIO_ABSENT_H

#include "sim/scenario/scenario.h"

/* Returns true if the node is no member and never starts, and no action can change that. */
bool node_is_absent(const struct scenario *scenario, uint32_t id);
/* Returns the longest time that any other node waits before it campaigns. */
uint64_t longest_campaign_wait_ns(const struct scenario *scenario);

#endif
