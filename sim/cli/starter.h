/* The scenario that `raftsim new` prints. */
#ifndef SIM_CLI_STARTER_H
#define SIM_CLI_STARTER_H

#include "sim/cli/starter_plan.h"

void starter_write(struct text *text, const struct starter *given);

#endif
