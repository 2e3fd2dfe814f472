/* Checks whether a scenario can run on real processes, before any of them starts. */
#ifndef SIM_LIVE_DRIVER_ACCEPT_H
#define SIM_LIVE_DRIVER_ACCEPT_H

#include "sim/live/driver/live.h"

/* Returns true if the scenario in `file`, with `settings` applied, can run on real processes.
 * Otherwise appends an error message to `refusal`. The message names the unsupported setting. If
 * --set flags would make the scenario runnable, the message lists them. */
bool live_can_run_scenario(const struct live_plan *plan, const char *file,
                           const struct settings *settings, struct text *refusal);

/* Appends overrides that make the scenario match how real processes always behave: for example,
 * they use TCP, and their clients wait for answers. Each override is PATH=VALUE and a zero byte.
 * The overrides apply to both the live run and its simulation. Returns their number. */
uint32_t live_add_required_overrides(const struct live_plan *plan, const struct scenario *scenario,
                                     struct text *changes);

#endif
