/* Which raftsim wrote a stored file. Only this folder may compare that with a release. */
#ifndef SIM_STORED_ORIGIN_H
#define SIM_STORED_ORIGIN_H

#include <stdbool.h>

/* `version` is the text that a file records, such as "1.0.0". */
bool is_this_version(const char *version);
/* Only for files whose format number does not tell their releases apart. */
bool release_is_before(const char *version, unsigned long major, unsigned long minor);
/* Returns true if results files before format 4, and baselines before format 5, have another
 * definition of the metric. */
bool metric_was_redefined(const char *metric);

#endif
