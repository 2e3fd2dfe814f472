/* Measures how long a consumer gets no reply from its group's coordinator. Meanwhile the consumer
 * cannot commit offsets but may still read, so this wait is separate from the waits for records. */
#ifndef SIM_OBSERVE_MEASURE_COORDINATOR_WAIT_H
#define SIM_OBSERVE_MEASURE_COORDINATOR_WAIT_H

#include "sim/base/interval.h"
#include "sim/cluster/state.h"

struct coordinator_wait {
    uint64_t since_ns;         /* when the current wait began, or NS_MAX */
    struct interval longest;   /* the longest wait that has ended */
    struct intervals answered; /* the waits of a second or more that a reply ended */
    /* The consumer knows its coordinator. Until then, a reply only answers the search for the
     * coordinator, and does not end the wait. */
    bool found;
    bool blocks; /* the consumer cannot read until its coordinator answers */
};

/* Returns an array with one entry per client, which is updated as the run proceeds. The caller
 * closes each `answered` and frees the array. */
struct coordinator_wait *coordinator_waits_open(const struct cluster_state *cluster);
void end_coordinator_wait(struct coordinator_wait *wait, uint64_t at_ns);

#endif
