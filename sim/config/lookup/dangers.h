/* Rates the settings that can take a cluster down or lose its data, but are not simulated. */
#ifndef SIM_CONFIG_LOOKUP_DANGERS_H
#define SIM_CONFIG_LOOKUP_DANGERS_H

#include "sim/config/lookup/walk.h"

/* Returns true if the occurrence has one of the danger's names, and then sets its `prefix`. */
bool danger_matches(const struct danger *danger, struct occurrence *occurrence);
/* Returns true if the value is empty, although the setting is fixed and takes a number or a time.
 */
bool danger_lacks_number(const struct danger *danger, const struct occurrence *occurrence);
/* Adds an occurrence of the setting to its state. `servers` is 0 if their number is unknown.
 * Returns true if the value is dangerous. */
bool danger_add_occurrence(struct danger_state *state, const struct outline_walk *walk,
                           const struct occurrence *occurrence, uint32_t servers);
/* Adds a value to the state of a DANGER_CHANGED row. */
void danger_add_value(struct danger_state *state, const char *value, size_t size);

#endif
