/* Decides whether a request went to a faulty node of a cluster that worked. Such a request counts
 * as failed or slow, but the verdict excuses it: another node would have served it.
 *
 * A fault of that node, or the recovery from it, must have lost the request or caused most of its
 * delay. The simulation measures that on the request (sim/cluster/world/call_faults.h). Only `live`
 * guesses, because it cannot see packets. The scenario's own hardware is no fault.
 *
 * "Did a request fail only because it went to a faulty node?" is decided only here, and checked by
 * tests/cli/clients.sh and tests/cli/clients-excused.sh. */
#ifndef SIM_OBSERVE_MEASURE_FAULTY_NODE_H
#define SIM_OBSERVE_MEASURE_FAULTY_NODE_H

#include "sim/cluster/calls.h"

/* The longest time between two retransmissions on a connection that a client keeps open, or
 * between two of gRPC's redials. */
#define KEPT_CONNECTION_NS (120 * NS_PER_S)

/* Judges a call that is open or has failed. It may also have succeeded at this instant. */
bool call_went_to_faulty_node(const struct cluster_state *cluster, const struct call *call);
/* Returns the fault that lost the call or caused most of its delay, or NULL. */
const struct deed *fault_that_held_up(const struct cluster_state *cluster, const struct call *call);

#endif
