/* How long a consumer gets no answer from its group's coordinator. The consumer may go on reading
 * meanwhile, but it cannot commit, and so this wait is kept apart from the waits for records. */
#ifndef SIM_OBSERVE_MEASURE_COORDINATOR_WAIT_H
#define SIM_OBSERVE_MEASURE_COORDINATOR_WAIT_H

#include "sim/base/interval.h"
#include "sim/cluster/state.h"

struct coordinator_wait {
    uint64_t since_ns;         /* NS_MAX: the consumer is not waiting */
    struct interval longest;   /* among the waits that have ended */
    struct intervals answered; /* the waits of a second or more that a reply ended */
    bool found;                /* replies come from the coordinator, and not from a lookup */
};

/* Returns an entry for each client, which follows the run. The caller frees the array,
 * and closes each `answered`. */
struct coordinator_wait *coordinator_waits_open(const struct cluster_state *cluster);
void coordinator_wait_end(struct coordinator_wait *wait, uint64_t at_ns);

#endif
