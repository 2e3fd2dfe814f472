/* Generates storms (see storm.h) for clusters with brokers, topics and a producer. A test of an
 * elector varies every input of its protocol; a test of Raft uses only one small topic. */
#ifndef SIM_ANALYSIS_SCHEDULE_PARTITIONS_H
#define SIM_ANALYSIS_SCHEDULE_PARTITIONS_H

#include "sim/analysis/schedule/draw.h"
#include "sim/analysis/schedule/schedule.h"

/* Fills the empty draft with a cluster, and returns a storm for it, which the caller owns. Returns
 * NULL if the settings do not fit that cluster. */
cJSON *partitions_storm(struct draft *draft, const struct swarm *swarm, uint64_t seed,
                        struct error *error);

#endif
