/* Storms: faults that come again and again, after which the cluster must recover and serve
 * requests. Like a scattered schedule, a storm is a scenario that depends only on its seed and on
 * `struct swarm`. */
#ifndef SIM_ANALYSIS_SCHEDULE_STORM_H
#define SIM_ANALYSIS_SCHEDULE_STORM_H

#include "sim/analysis/schedule/schedule.h"

/* The caller owns the storm. NULL: no drawn cluster fits the swarm's settings.
 *
 * brief: the same run, but it ends soon after the faults and expects recovery by then. If it
 * passes, the full one need not run. If it fails, that means nothing. */
cJSON *storm_draw(const struct swarm *swarm, uint64_t seed, bool brief, struct error *error);
/* May a brief run of that seed stand for the full one? */
bool storm_tries_brief(const struct swarm *swarm, uint64_t seed);
/* Does that storm test a partition elector? */
bool storm_is_of_partitions(const struct swarm *swarm, uint64_t seed);
/* Is the item a fault that ends by itself? Only those can be left out of a storm whose cluster did
 * not recover: without a heal or a request, a correct cluster would miss the expectation too. */
bool storm_item_is_passing(const cJSON *item);

#endif
