/* Puts the shape that a settings file states into a scenario. */
#ifndef SIM_SCENARIO_DEPLOYED_SHAPE_H
#define SIM_SCENARIO_DEPLOYED_SHAPE_H

#include "sim/base/json.h"
#include "sim/config/lookup/shape.h"

/* Adds the keys that the scenario omits, at the place `mark`. Where the scenario has another value,
 * that value stays, and the fact is marked as overridden. */
void deployed_shape_apply(struct json *json, struct json_mark mark, struct cluster_shape *shape);

#endif
