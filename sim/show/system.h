/* Where a scenario differs from the real system that its preset names, in words. */
#ifndef SIM_SHOW_SYSTEM_H
#define SIM_SHOW_SYSTEM_H

#include "sim/base/text.h"
#include "sim/scenario/scenario.h"

/* One sentence if the system would not start with the options of some node; otherwise nothing. */
void start_caveat(const struct scenario *scenario, struct text *text);
/* Sentences on what the simulation of this system leaves out; or nothing. */
void model_caveat(const struct scenario *scenario, struct text *text);
/* Both of these. */
void system_caveat(const struct scenario *scenario, struct text *text);

#endif
