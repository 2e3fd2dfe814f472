/* The times that `live` measured of real processes, as settings of a scenario. */
#ifndef SIM_SHOW_TIMES_H
#define SIM_SHOW_TIMES_H

#include <cjson/cJSON.h>

#include "sim/live/driver/times.h"
#include "sim/show/document.h"

/* A sentence and the --set flags; nothing if there are no samples. */
void times_print(const struct process_times *times, struct doc *doc);
/* Adds the member "times". */
void times_add_json(const struct process_times *times, cJSON *object);

#endif
