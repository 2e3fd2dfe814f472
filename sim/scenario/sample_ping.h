/* Reads samples from the output of ping, fping and ioping. */
#ifndef SIM_SCENARIO_SAMPLE_PING_H
#define SIM_SCENARIO_SAMPLE_PING_H

#include "sim/scenario/sample_file.h"

bool sample_file_is_ping_output(const struct sample_file *file);
bool sample_ping_read(struct sample_file *file);

#endif
