/* What of a scenario real processes can do, decided before any of them starts. */
#ifndef SIM_LIVE_DRIVER_ACCEPT_H
#define SIM_LIVE_DRIVER_ACCEPT_H

#include "sim/base/json.h"
#include "sim/live/driver/live.h"

/* False: `error` points at what cannot be done in `tree`, from which the scenario was read. */
bool live_accepts(const struct live_plan *plan, const struct scenario *scenario,
                  const struct json *tree, struct error *error);

/* Adds the changes, PATH=VALUE and a zero byte each, that make the scenario say what real processes
 * are like in any case: they talk TCP, and their clients wait for answers. The live run and the
 * simulation beside it both get them. Returns how many. */
uint32_t live_changes(const struct live_plan *plan, const struct scenario *scenario,
                      struct text *changes);

#endif
