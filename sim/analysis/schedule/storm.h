/* Generates storms: random scenarios with recurring faults, after which the cluster must recover
 * and serve requests. A storm depends only on its seed and on `struct swarm`. */
#ifndef SIM_ANALYSIS_SCHEDULE_STORM_H
#define SIM_ANALYSIS_SCHEDULE_STORM_H

#include "sim/analysis/schedule/schedule.h"

/* Returns the storm for this seed, which the caller owns, or NULL if no random cluster fits the
 * swarm's settings. With `brief`, the same run ends soon after the faults and expects recovery by
 * then. If the brief run passes, the full one can be skipped; if it fails, only the full one can
 * decide. */
cJSON *storm_generate(const struct swarm *swarm, uint64_t seed, bool brief, struct error *error);
/* Returns true if a brief run of this seed that passes may replace the full run. */
bool storm_tries_brief(const struct swarm *swarm, uint64_t seed);
/* Returns true if the storm for this seed tests a partition elector. */
bool storm_tests_partitions(const struct swarm *swarm, uint64_t seed);
/* Returns true if the item is a fault that ends by itself. Only such items can be removed when
 * shrinking a storm whose cluster did not recover: without a heal or a request, a correct cluster
 * would miss the expectation too. */
bool storm_item_is_temporary(const cJSON *item);

#endif
