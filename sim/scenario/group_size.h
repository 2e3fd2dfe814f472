/* Fits a scenario to the size of its Raft group, in a system that has many groups. The size comes
 * from the settings files, or from the system's own key, such as max-replicas, in cluster.raft or
 * in --set. The scenario's "nodes" then counts the servers. */
#ifndef SIM_SCENARIO_GROUP_SIZE_H
#define SIM_SCENARIO_GROUP_SIZE_H

#include "sim/base/json.h"
#include "sim/config/lookup/shape.h"

/* Returns NAME, as a static string, if the argument is NAME or NAME=VALUE with a key that gives the
 * size of the preset's groups. Otherwise returns NULL. */
const char *group_size_key_in(const char *preset, const char *argument);
/* Returns the first such key. The preset must have one. */
const char *group_size_key_of(const char *preset);
/* Returns the size that the system gives a group by default, or 0 if it has none. */
uint32_t group_size_by_default(const char *preset);
/* Returns the size that the text gives, or 0 if it is invalid. */
uint32_t group_size_parse(const char *text);
/* Writes json->settings[position] into cluster.raft and returns true, if it sets a group's size. */
bool group_size_store_argument(struct json *json, uint32_t position);
/* Removes the size from cluster.raft, and leaves only the group's nodes as voters. `shape` is NULL
 * if there is no settings file; otherwise `mark` is the place that names it. If there is a size,
 * stores a key that overrides it in `key`, unless that is NULL. Fails if the size is invalid. */
bool group_size_apply(struct json *json, struct json_mark mark, struct cluster_shape *shape,
                      const char **key, struct error *error);

#endif
