/* Describes how a scenario differs from the real system that its preset names. */
#ifndef SIM_SHOW_SYSTEM_H
#define SIM_SHOW_SYSTEM_H

#include "sim/base/text.h"
#include "sim/scenario/scenario.h"

/* Adds a sentence if the real system would not start with the options of some node. */
void start_caveat(const struct scenario *scenario, struct text *text);
/* Adds sentences about what the simulation of this system leaves out, if anything. */
void model_caveat(const struct scenario *scenario, struct text *text);
/* Adds both warnings: that the real system would not start with these options, and what the
 * simulation leaves out. */
void system_caveat(const struct scenario *scenario, struct text *text);

#endif
