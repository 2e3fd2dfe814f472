/* Finds changed settings that no run exercised, that is, put to the test. A comparison shows
 * nothing about such settings, so they must not pass as harmless. */
#ifndef SIM_STUDY_CHANGE_EXERCISE_H
#define SIM_STUDY_CHANGE_EXERCISE_H

#include "sim/config/lookup/shape.h"
#include "sim/scenario/differences.h"
#include "sim/study/sides/runs.h"

/* Returns the settings that differ between the two scenarios but that no run tested. A setting is
 * untested if undoing it leaves every run of `after` the same. It is also untested if it needs an
 * event, such as a failover, that no run had. The optional list runs->exercised holds the settings
 * that are already known to be tested, and newly tested ones are added to it. This may run the
 * seeds again. The result is empty unless all seeds were run. The caller closes it. */
struct differences find_untested_settings(const struct runs *runs, uint32_t before, uint32_t after);
/* Adds an entry to `found` for each of these two kinds of risk, unless it is empty; see risks.h. */
void add_unsimulated_settings(struct differences *found, const char *settings);
void add_lost_redundancy(struct differences *found, const char *redundancy);
/* Lists the changed settings that are neither simulated nor dangerous. A shape may be NULL. */
const char *list_other_changes(const struct cluster_shape *first,
                               const struct cluster_shape *second);
/* Returns true if another scenario of the test suite has tested one of the `unexercised` settings.
 * The scenarios share their tested settings in runs->exercised. `after` is the index of the changed
 * scenario in `runs`. */
bool is_any_setting_tested_elsewhere(const struct runs *runs, uint32_t after,
                                     const struct differences *unexercised);
/* Records that other runs have tested these settings. */
void mark_settings_tested(const struct runs *runs, uint32_t after,
                          const struct differences *tested);
/* Returns sentences that name the untested settings and the fault needed to test each. */
const char *describe_untested_settings(const struct differences *unexercised);
/* Returns a sentence on those that raftsim does not simulate, or "". */
const char *describe_unsimulated_changes(const struct differences *unexercised);
/* Returns a sentence that names the settings that none of the standard faults tested. It suggests
 * no fault to add, because the user has no scenario file. */
const char *describe_settings_no_fault_tests(const struct differences *unexercised);
/* Adds each untested setting, with the fault needed to test it, to the JSON object's list
 * "not_judged". Creates the list if necessary. `side` is the label of the changed scenario, such as
 * "B", or NULL to omit the label. */
void add_untested_settings_json(struct cJSON *object, const struct differences *unexercised,
                                const char *side);

#endif
