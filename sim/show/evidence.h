/* Describes how far a preset can be trusted: what it was measured against, and what is not known.
 */
#ifndef SIM_SHOW_EVIDENCE_H
#define SIM_SHOW_EVIDENCE_H

#include <cjson/cJSON.h>

#include "sim/scenario/preset.h"

/* Returns one sentence: whether the preset was measured, and whether it is an approximation. */
const char *preset_describe_evidence(const struct preset *preset);
/* Adds that sentence as "evidence". Where they apply, also adds "measured_against",
 * "measured_on_stand_in", "approximation", "leaves_out", and "not_known", a list of lines
 * such as "disk: the preset has no source for ...". */
void preset_evidence_add_json(cJSON *object, const struct preset *preset);

#endif
