/* Tracks which of a scenario's distributions come from measured data: samples and histograms. */
#ifndef SIM_SCENARIO_MEASUREMENT_H
#define SIM_SCENARIO_MEASUREMENT_H

#include "sim/scenario/bind.h"

/* Labels `value` with the file that its data came from. The label is not part of the scenario's
 * text or digest. `column` and `remark` must each be one line, or empty. */
void measurement_label(cJSON *value, const char *file, const char *column, const char *remark);

/* Appends `one` to scenario->measurements, unless an equal entry exists. The caller fills in its
 * numbers; its file and remark come from the label of `value`. */
void measurement_add(struct scenario *scenario, const char *what, const cJSON *value,
                     struct measurement one);

void measurements_close(struct scenario *scenario);

#endif
