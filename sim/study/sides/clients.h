/* Matches the clients of two scenarios, so that they can be compared. */
#ifndef SIM_STUDY_SIDES_CLIENTS_H
#define SIM_STUDY_SIDES_CLIENTS_H

#include "sim/scenario/differences.h"

/* For each client of `one`, returns the position of the most similar client of `other`, or
 * NO_PARTNER. No position is used twice. The caller frees the result. */
uint32_t *match_clients_across_scenarios(const struct scenario *one, const struct scenario *other);
/* Returns, for each client, the kinds of request that it sends, a bit for each flow_kind. The
 * caller frees the result. */
uint8_t *flows_of_clients(const struct scenario *scenario);
/* Removes from these flows of `one` all that its client's partner in `other` lacks. Returns true if
 * there were any. */
bool remove_unmatched_flows(uint8_t *flows, const struct scenario *one,
                            const struct scenario *other);
/* Returns true unless each client of `before` has its own client in `after` that sends at least as
 * much. The order of the clients does not matter. */
bool has_less_load(const struct scenario *before, const struct scenario *after);
/* Returns the median time between the busiest client's requests, or NS_MAX if there are no
 * clients. */
uint64_t clients_interval_ns(const struct scenario *scenario);

#endif
