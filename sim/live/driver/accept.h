/* What of a scenario real processes can do, decided before any of them starts. */
#ifndef SIM_LIVE_DRIVER_ACCEPT_H
#define SIM_LIVE_DRIVER_ACCEPT_H

#include "sim/live/driver/live.h"

/* Of the scenario in `file` with these changes. False: `refusal` points at what cannot be done, and
 * names the --set flags with which all could, if there are such. */
bool live_accepts(const struct live_plan *plan, const char *file, const struct settings *settings,
                  struct text *refusal);

/* Adds the changes, PATH=VALUE and a zero byte each, that make the scenario say what real processes
 * are like in any case: they talk TCP, and their clients wait for answers. The live run and the
 * simulation beside it both get them. Returns how many. */
uint32_t live_changes(const struct live_plan *plan, const struct scenario *scenario,
                      struct text *changes);

#endif
