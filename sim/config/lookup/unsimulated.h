/* Checks and records the settings that raftsim does not simulate. */
#ifndef SIM_CONFIG_LOOKUP_UNSIMULATED_H
#define SIM_CONFIG_LOOKUP_UNSIMULATED_H

#include "sim/config/lookup/resolver.h"

/* Returns true if the files have a dangerous setting whose name other software is unlikely to use.
 */
bool has_distinctive_danger(const struct resolver *resolver);
/* Refuses an empty number, such as an unset template variable leaves. */
bool check_fixed_numbers(const struct resolver *resolver);
bool check_start_limits(const struct resolver *resolver);
/* Records the keys that raftsim does not simulate, for comparing two files. Dangerous values, typos
 * and references to other files also go into lookup->unused, for display. */
void record_unsimulated_settings(const struct resolver *resolver);

#endif
