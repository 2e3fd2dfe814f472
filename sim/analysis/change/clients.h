/* Matches the clients of two scenarios, so that they can be compared. */
#ifndef SIM_ANALYSIS_CHANGE_CLIENTS_H
#define SIM_ANALYSIS_CHANGE_CLIENTS_H

#include "sim/scenario/scenario.h"

#define NO_PARTNER UINT32_MAX

/* For each client of `one`, returns the position of the most similar client of `other`, or
 * NO_PARTNER. No position is used twice. The caller frees the result. */
uint32_t *match_clients_across_scenarios(const struct scenario *one, const struct scenario *other);
/* Returns the median time between the busiest client's requests, or NS_MAX if there are no
 * clients. */
uint64_t clients_interval_ns(const struct scenario *scenario);

#endif
