/* Decides whether a request went to a faulty node of a cluster that worked. Such a request counts
 * as failed or slow, but the verdict excuses it: another node would have served it.
 *
 * "Did a request fail only because it went to a faulty node?" is decided only here, and checked by
 * tests/cli/clients.sh. */
#ifndef SIM_OBSERVE_MEASURE_FAULTY_NODE_H
#define SIM_OBSERVE_MEASURE_FAULTY_NODE_H

#include "sim/cluster/calls.h"

/* Returns true if another node is the working leader now, and the call's node was faulty while a
 * quorum was not. `*old_faults` counts the first faults of the run that are too old to matter to
 * this client; it must start at 0. */
bool call_went_to_faulty_node(const struct cluster_state *cluster, const struct call *call,
                              uint32_t *old_faults);

#endif
