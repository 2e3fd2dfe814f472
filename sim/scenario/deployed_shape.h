/* Copies the cluster's shape (its numbers of nodes, zones and replicas) from a settings file into a
 * scenario. */
#ifndef SIM_SCENARIO_DEPLOYED_SHAPE_H
#define SIM_SCENARIO_DEPLOYED_SHAPE_H

#include "sim/base/json.h"
#include "sim/config/lookup/shape.h"

/* Adds the keys that the scenario omits, giving them the source position `mark`. If the scenario
 * has a different value, that value stays, and the entry in `shape` is marked as overridden. */
void deployed_shape_apply(struct json *json, struct json_mark mark, struct cluster_shape *shape);

#endif
