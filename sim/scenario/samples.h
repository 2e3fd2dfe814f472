/* Reads measured durations as a distribution.
 *
 * {"empirical": "fsync.txt"} reads the durations from a file (sample_file.h), with optional
 * "column" and "unit" keys. The samples then replace the file name in the scenario, as in
 * {"empirical": {"samples": "1ms,2ms"}}. So the scenario's hash covers the samples, and a results
 * file or baseline does not need the sample file. */
#ifndef SIM_SCENARIO_SAMPLES_H
#define SIM_SCENARIO_SAMPLES_H

#include "sim/scenario/bind.h"

/* Reads the value of "empirical", a file name or embedded samples, into distribution->samples. */
bool bind_samples(struct reader *reader, const cJSON *value, struct distribution *distribution);

/* Replaces each sample file's name in the JSON tree with its samples. An unusable file is left for
 * bind_samples to refuse. Returns false if the samples are too large for one scenario. */
bool samples_embed(struct json *json, struct error *error);

#endif
