/* Tracks the records of one partition that one consumer has yet to receive. */
#ifndef SIM_OBSERVE_MEASURE_CONSUMER_LAG_H
#define SIM_OBSERVE_MEASURE_CONSUMER_LAG_H

#include "sim/cluster/state.h"

struct unread_record {
    uint64_t produced_ns;
    uint64_t end; /* 1 + its offset, or 0 if no broker was seen to store it */
    uint32_t number;
    /* Records are numbered in the order in which they were produced, but may be stored in another
     * order. No record with a number above `reach` precedes this record in the log. That bounds the
     * search for the records that the consumer received before this one. */
    uint32_t reach;
};

struct consumer_lag {
    struct unread_record *items; /* valid from `first` up to `end`, sorted by number */
    size_t first, end, room;
    uint32_t partition;
    uint32_t highest_stored, highest_received;
};

void lag_on_record_produced(struct consumer_lag *lag, uint32_t number, uint64_t produced_ns);
void lag_on_record_stored(struct consumer_lag *lag, uint32_t number, uint64_t offset);
/* Marks record `number` and the records before it as received. Returns the produce time of the
 * oldest of them, or NS_MAX. Here and below, a record no longer counts once one that was produced
 * later has been received. */
uint64_t lag_on_records_received(struct consumer_lag *lag, const struct cluster_state *cluster,
                                 uint32_t number);
/* Returns the produce time of the oldest unread record that a broker has stored, or NS_MAX. */
uint64_t oldest_stored_produce_time_ns(const struct consumer_lag *lag,
                                       const struct cluster_state *cluster);
/* Returns the produce time of the oldest unread record that its producer is still sending, or
 * NS_MAX. */
uint64_t oldest_unacked_produce_time_ns(const struct consumer_lag *lag,
                                        const struct cluster_state *cluster);

#endif
