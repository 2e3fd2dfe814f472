/* Scales the times in a scenario file to the election timeout that its nodes really have. */
#ifndef SIM_SCENARIO_TIME_SCALE_H
#define SIM_SCENARIO_TIME_SCALE_H

#include "sim/base/json.h"

#define TIME_SCALE_KEY "written_for_timeout"

/* Multiplies the file's times by `timeout_ns` / TIME_SCALE_KEY, and says so in the description.
 * Values in "cluster" and "objectives" and values from --set stay as they are. Removes the key, so
 * that a scenario saved from the tree is not scaled again. An invalid key is left for the reader to
 * refuse. */
void time_scale_apply(struct json *json, uint64_t timeout_ns);
/* Shortens the file's latencies and disk syncs, so that what took `needed_ns` takes at most
 * `limit_ns`, and says so in the description. Values from --set stay as they are. */
void time_scale_links_and_disks(struct json *json, uint64_t needed_ns, uint64_t limit_ns);
/* Returns the factor that time_scale_apply wrote into a description, such as "67", or "". */
const char *time_scale_factor(const char *description);

#endif
