/* Finds a client that waited long although the cluster had a working leader. */
#ifndef SIM_EXPLAIN_LONG_WAIT_H
#define SIM_EXPLAIN_LONG_WAIT_H

#include "sim/observe/measure/service.h"
#include "sim/observe/run/state.h"

/* Returns the longest client wait (for a command or a read) that was much longer than the time
 * without a leader, or NULL. Skips a wait that lasts to the end of the run, if the run already has
 * the harm for unserved clients. Also skips producers, because their waits are reported per
 * partition. */
const struct service_wait *longest_unexplained_wait(const struct run *run);
/* Returns how much of the time passed without a working Raft leader. */
uint64_t leaderless_ns_during(const struct run *run, struct interval time);

#endif
