/* Turns the process timings that `raftsim live` measured into scenario settings. */
#ifndef SIM_SHOW_TIMES_H
#define SIM_SHOW_TIMES_H

#include <cjson/cJSON.h>

#include "sim/live/driver/times.h"
#include "sim/show/document.h"

/* Prints the median timings and the --set flags that simulate them, or nothing without samples. */
void times_print(const struct process_times *times, struct doc *doc);
/* Adds the timings and settings to the JSON object, under the key "times". */
void times_add_json(const struct process_times *times, cJSON *object);

#endif
