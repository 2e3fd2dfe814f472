/* Checks whether a scenario can run on real processes, before any of them starts. */
#ifndef SIM_LIVE_DRIVER_ACCEPT_H
#define SIM_LIVE_DRIVER_ACCEPT_H

#include "sim/base/str.h"
#include "sim/live/driver/live.h"

/* Returns true if `live` can perform the action on this system, with at least some parameters. */
bool live_supports_action(const struct system *system, const struct action *action);

/* Returns NULL if the scenario in `file`, with `settings` applied, can run on real processes.
 * Otherwise returns an error message that names the unsupported setting. If --set flags would make
 * the scenario runnable, the message lists them. */
const char *live_refusal(const struct live_plan *plan, const char *file,
                         const struct settings *settings);

/* Appends overrides that make the scenario match how real processes always behave: for example,
 * they use TCP, and their clients wait for answers. Each override is PATH=VALUE, and applies to
 * both the live run and its simulation. */
void live_add_required_overrides(const struct live_plan *plan, const struct scenario *scenario,
                                 struct strs *changes);

#endif
