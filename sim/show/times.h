/* Turns the process timings that `raftsim live` measured into scenario settings. */
#ifndef SIM_SHOW_TIMES_H
#define SIM_SHOW_TIMES_H

#include <cjson/cJSON.h>

#include "sim/live/driver/times.h"
#include "sim/show/document.h"

/* Prints how long real processes took (the medians) to handle an election message, to start and to
 * exit. Then prints the --set flags that simulate those times. Prints nothing if no time was
 * measured. */
void times_print(const struct process_times *times, struct doc *doc);
/* Adds the timings and settings to the JSON object, under the key "times". */
void times_add_json(const struct process_times *times, cJSON *object);

#endif
