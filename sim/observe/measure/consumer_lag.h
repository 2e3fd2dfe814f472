/* The records of one partition that one consumer has yet to receive. */
#ifndef SIM_OBSERVE_MEASURE_CONSUMER_LAG_H
#define SIM_OBSERVE_MEASURE_CONSUMER_LAG_H

#include "sim/cluster/state.h"

struct unread_record {
    uint64_t produced_ns;
    uint64_t end; /* 1 + its offset; 0: no broker was seen to store it */
    uint32_t number;
    uint32_t reach; /* no record with a higher number is before it in the log */
};

struct consumer_lag {
    struct unread_record *items; /* from `first` up to `end`, ascending by number */
    size_t first, end, room;
    uint32_t partition;
    uint32_t highest_stored;
};

void lag_add(struct consumer_lag *lag, uint32_t number, uint64_t produced_ns);
void lag_store(struct consumer_lag *lag, uint32_t number, uint64_t offset);
/* Removes the records up to this one, and returns when the oldest that the consumer received was
 * produced. Returns NS_MAX if it had received them before. */
uint64_t lag_receive(struct consumer_lag *lag, const struct cluster_state *cluster,
                     uint32_t number);
/* Returns when the oldest record that is stored was produced, or NS_MAX. */
uint64_t lag_oldest_ns(const struct consumer_lag *lag, const struct cluster_state *cluster);
/* The same for the oldest record that its producer is still trying to deliver. */
uint64_t lag_pending_ns(const struct consumer_lag *lag, const struct cluster_state *cluster);

#endif
