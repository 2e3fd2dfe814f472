/* Describes how a scenario differs from the real system that its preset names. */
#ifndef SIM_SHOW_SYSTEM_H
#define SIM_SHOW_SYSTEM_H

#include "sim/base/text.h"
#include "sim/scenario/scenario.h"

/* Appends a warning to `text` if the real system would not start with the options of some node. */
void warn_if_system_would_not_start(const struct scenario *scenario, struct text *text);
/* Writes the value of the JSON field "system_caveat": that warning, and the notes on what the
 * simulation leaves out. */
void describe_system_caveat(const struct scenario *scenario, struct text *text);

#endif
