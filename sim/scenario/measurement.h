/* Tracks which of a scenario's distributions come from measured data: samples and histograms. */
#ifndef SIM_SCENARIO_MEASUREMENT_H
#define SIM_SCENARIO_MEASUREMENT_H

#include "sim/scenario/bind.h"

/* Attaches to a JSON value the file and column that its measured data came from, and a remark for
 * the user. None of these affects the scenario's text or hash. `column` and `remark` must each be
 * one line, or empty. */
void measurement_attach_source(cJSON *value, const char *file, const char *column,
                               const char *remark);

/* Adds a measured distribution to scenario->measurements, unless it is already listed. `what` is
 * the key that uses it, such as "rtt". The parameter `one` supplies the numbers. The file, column
 * and remark come from the JSON `value` (see measurement_attach_source). */
void measurement_add(struct scenario *scenario, const char *what, const cJSON *value,
                     struct measurement one);

void measurements_close(struct scenario *scenario);

#endif
