/* Refuses the ways in which users guess to repeat or end an item, and calculates the times that
 * they should write instead. See item_hints.h for how items are corrected. */
#ifndef SIM_SCENARIO_TIME_HINTS_H
#define SIM_SCENARIO_TIME_HINTS_H

#include "sim/scenario/bind.h"

/* Call it once reader->action is known. */
void correct_times(struct reader *reader, const cJSON *item, bool chaos);

#endif
