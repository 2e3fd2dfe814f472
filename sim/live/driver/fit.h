/* Suggests changes to a scenario that would let it run on a given server. */
#ifndef SIM_LIVE_DRIVER_FIT_H
#define SIM_LIVE_DRIVER_FIT_H

#include "sim/base/json.h"
#include "sim/base/str.h"
#include "sim/live/servers/system.h"

/* Appends the changes that reset the `raft` option `key` to the server's own value, wherever `root`
 * sets it. Appends nothing if there is no such option, or nothing is left to change. */
void suggest_option_overrides(const struct server *server, const struct cJSON *root,
                              const char *key, struct strs *changes);

#endif
