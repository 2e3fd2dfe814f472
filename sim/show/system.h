/* Describes how a scenario differs from the real system that its preset names. */
#ifndef SIM_SHOW_SYSTEM_H
#define SIM_SHOW_SYSTEM_H

#include "sim/base/text.h"
#include "sim/scenario/scenario.h"

/* Appends a warning to `text` if the real system would not start with the options of some node. */
void warn_if_system_would_not_start(const struct scenario *scenario, struct text *text);
/* Appends warnings to `text` about what the simulation of this system leaves out, if anything. */
void warn_of_unsimulated_behaviour(const struct scenario *scenario, struct text *text);
/* Appends two kinds of warning to `text`, where they apply: that the real system would not start
 * with these options, and what the simulation leaves out. */
void warn_of_real_system_differences(const struct scenario *scenario, struct text *text);

#endif
