/* Generates random scenarios with recurring faults for clusters with brokers, topics and a
 * producer. A test of a partition elector gets random topics and broker timeouts. Any other test
 * gets one small topic and fixed timeouts. */
#ifndef SIM_SEARCH_SCHEDULE_PARTITIONS_H
#define SIM_SEARCH_SCHEDULE_PARTITIONS_H

#include "sim/search/schedule/draw.h"
#include "sim/search/schedule/schedule.h"

/* Generates a cluster into the empty `draft`, and returns a random fault scenario for it, which
 * the caller owns. Returns NULL if the user's settings are invalid for that cluster. */
cJSON *generate_scenario_with_topics(struct draft *draft, const struct swarm *swarm, uint64_t seed,
                                     struct error *error);

#endif
