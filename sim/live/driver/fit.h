/* Changes of a scenario that make it fit a server. */
#ifndef SIM_LIVE_DRIVER_FIT_H
#define SIM_LIVE_DRIVER_FIT_H

#include "sim/base/json.h"
#include "sim/live/servers/system.h"

/* Adds PATH=VALUE and a zero byte to `changes`. */
void fit_add(struct text *changes, const char *path, const char *key, const char *value);
/* Adds the changes that give the server's own value to an option of `raft`, wherever `root` sets
 * it. None: `key` is no such option, or nothing is left to change. */
void fit_option(const struct server *server, const struct cJSON *root, const char *key,
                struct text *changes);

#endif
