/* Finds the values that a deployment file gives to the settings of a system.
 *
 * No occurrence of a wanted setting outside comments is dropped silently: its value goes into
 * `found`, or it is listed in `unused` with the reason, or the file is refused. */
#ifndef SIM_CONFIG_LOOKUP_LOOKUP_H
#define SIM_CONFIG_LOOKUP_LOOKUP_H

#include "sim/config/lookup/resolver.h"

/* A file that contains this text is accepted even if it sets nothing. */
#define DEFAULTS_MARK "raftsim: defaults"

/* Parses the files, which must outlive `lookup`, and fills the results. Returns false, with the
 * line and the problem in `error`, if the file is refused. Call lookup_close in either case. */
bool lookup_find_settings(struct lookup *lookup, struct source_file *files, size_t count,
                          struct error *error);
void lookup_close(struct lookup *lookup);

#endif
