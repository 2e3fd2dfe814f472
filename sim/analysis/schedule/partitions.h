/* Storms for a partition elector: brokers, a topic and a producer. */
#ifndef SIM_ANALYSIS_SCHEDULE_PARTITIONS_H
#define SIM_ANALYSIS_SCHEDULE_PARTITIONS_H

#include "sim/analysis/schedule/draw.h"

/* Fills the empty draft with a cluster, and returns a storm for it, which the caller owns. NULL:
 * the settings do not fit that cluster. */
cJSON *partitions_storm(struct draft *draft, const struct settings *settings, uint64_t seed,
                        struct error *error);

#endif
