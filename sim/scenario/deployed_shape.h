/* Copies the numbers of nodes, zones and replicas from a settings file into a scenario. */
#ifndef SIM_SCENARIO_DEPLOYED_SHAPE_H
#define SIM_SCENARIO_DEPLOYED_SHAPE_H

#include "sim/base/json.h"
#include "sim/config/lookup/shape.h"

/* Adds the node, zone and replica counts from `shape` where the scenario omits them. Errors in the
 * added counts are reported at `mark`. If the scenario has a different count, the scenario wins,
 * and the file's count is marked as overridden in `shape`. Returns which unknown facts the scenario
 * must still give, or "". */
const char *apply_topology_to_scenario(struct json *json, struct json_mark mark,
                                       struct cluster_shape *shape);

#endif
