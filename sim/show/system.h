/* Describes how a scenario differs from the real system that its preset names. */
#ifndef SIM_SHOW_SYSTEM_H
#define SIM_SHOW_SYSTEM_H

#include "sim/base/str.h"
#include "sim/scenario/scenario.h"

/* Returns a warning if the real system would not start with the options of some node. */
const char *system_start_warning(const struct scenario *scenario);
/* Returns the value of the JSON field "system_caveat": that warning, idle_leader_warning, and the
 * notes on what the simulation leaves out. */
const char *describe_system_caveat(const struct scenario *scenario);

/* Returns a phrase such as "elector kraft". */
const char *describe_elector(const struct elector_rules *elector);

#endif
