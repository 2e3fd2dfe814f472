/* Changed settings that no run exercised. A comparison says nothing about them, so they must not
 * pass as harmless. */
#ifndef SIM_ANALYSIS_CHANGE_EXERCISE_H
#define SIM_ANALYSIS_CHANGE_EXERCISE_H

#include "sim/analysis/batch/runs.h"
#include "sim/config/lookup/shape.h"
#include "sim/scenario/differences.h"

/* The settings that side `after` changes from side `before` without effect: every run of `after`
 * stays the same if one of them is undone, or no run has what its row asks for (struct exercise).
 * A setting in runs->exercised counts as exercised, and exercised ones are added to that list.
 * It may run the seeds again. The caller closes the result. */
struct differences unexercised_find(const struct runs *runs, uint32_t before, uint32_t after);
/* Adds one item that lists what two settings files change outside the simulation, if anything. */
void unexercised_add_unsimulated(struct differences *found, const struct cluster_shape *first,
                                 const struct cluster_shape *second,
                                 enum shape_comparison comparison);
/* Has runs->exercised gained one of these settings since they were found? */
bool exercised_elsewhere(const struct runs *runs, uint32_t after,
                         const struct differences *unexercised);
/* Adds a sentence for each: "No run exercised KEY: that takes a crash of the leader." */
void unexercised_text(const struct differences *unexercised, struct text *text);
/* The same for the standard faults, where the user has no scenario to change. */
void unexercised_by_faults_text(const struct differences *unexercised, struct text *text);
/* Adds the list "not_judged" to a JSON object, or adds to that list. `side` may be NULL. */
void unexercised_add_json(struct cJSON *object, const struct differences *unexercised,
                          const char *side);

#endif
