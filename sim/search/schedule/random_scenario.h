/* Generates random scenarios with recurring faults, after which the cluster must recover and serve
 * requests. The same seed and the same options (`struct swarm`) always give the same scenario. */
#ifndef SIM_SEARCH_SCHEDULE_RANDOM_SCENARIO_H
#define SIM_SEARCH_SCHEDULE_RANDOM_SCENARIO_H

#include "sim/search/schedule/schedule.h"

/* Returns the random fault scenario for this seed, which the caller owns, or NULL if no random
 * cluster accepts the user's settings. With `brief`, the run ends soon after the faults and must
 * have recovered by then. If the brief run passes, the full run can be skipped. If it fails, the
 * full run decides. */
cJSON *random_scenario_generate(const struct swarm *swarm, uint64_t seed, bool brief,
                                struct error *error);
/* Returns true if this seed may first get a brief run, which ends soon after the faults. If the
 * brief run passes, the full run is skipped. */
bool random_scenario_allows_brief_run(const struct swarm *swarm, uint64_t seed);
/* Returns true if this seed's scenario has topics, and so tests the election of partition
 * leaders. */
bool random_scenario_has_topics(const struct swarm *swarm, uint64_t seed);
/* Returns why the timers of this Raft cluster rule out the checks that it recovers, as a constant
 * string, or NULL if they do not. */
const char *random_scenario_timing_obstacle(const struct scenario *cluster);
/* Returns true if the timeline entry is a fault that ends by itself. Only such entries may be
 * removed when shrinking a run that did not recover. Without the "heal" action or the requests
 * after it, even a correct cluster would fail the recovery checks. */
bool is_self_ending_fault(const cJSON *entry);

#endif
