/* Finds changed settings that no run exercised. A comparison shows nothing about them, so they must
 * not pass as harmless. */
#ifndef SIM_ANALYSIS_CHANGE_EXERCISE_H
#define SIM_ANALYSIS_CHANGE_EXERCISE_H

#include "sim/analysis/batch/runs.h"
#include "sim/config/lookup/shape.h"
#include "sim/scenario/differences.h"

/* Returns the settings that differ between the two scenarios but that no run exercised. A
 * setting is unexercised if undoing it leaves every run of `after` the same, or if no run has the
 * event that it applies to (struct exercise). Settings in runs->exercised count as exercised, and
 * newly exercised ones are added to that list. This may run the seeds again. The caller closes the
 * result. */
struct differences unexercised_find(const struct runs *runs, uint32_t before, uint32_t after);
/* If two configuration files differ in settings that raftsim does not simulate, adds one entry
 * to `found` that lists them. */
void unexercised_add_unsimulated(struct differences *found, const struct cluster_shape *first,
                                 const struct cluster_shape *second,
                                 enum shape_comparison comparison);
/* Returns true if one of these settings has since been added to runs->exercised. */
bool exercised_elsewhere(const struct runs *runs, uint32_t after,
                         const struct differences *unexercised);
/* Appends sentences that name the unexercised settings and the fault needed to test each. */
void unexercised_text(const struct differences *unexercised, struct text *text);
/* Appends a sentence that names the settings that none of the standard faults exercised. It
 * suggests no fault to add, because the user has no scenario file. */
void unexercised_by_faults_text(const struct differences *unexercised, struct text *text);
/* Adds the list "not_judged" to a JSON object, or adds to that list. `side` may be NULL. */
void unexercised_add_json(struct cJSON *object, const struct differences *unexercised,
                          const char *side);

#endif
