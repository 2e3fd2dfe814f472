/* The worst outages of partitions, each listed once: times without a leader, and times in which the
 * leader acknowledged nothing. */
#ifndef SIM_OBSERVE_MEASURE_PARTITION_OUTAGE_H
#define SIM_OBSERVE_MEASURE_PARTITION_OUTAGE_H

#include "sim/observe/measure/partition_episode.h"

struct partition_outage {
    uint64_t from_ns, to_ns; /* to: the run's end, if it is open */
    /* Time without a working leader, 0 if the old one worked until the next did; or time without an
     * acknowledgement. */
    uint64_t length_ns;
    uint32_t partition; /* of those that had it together, the one with the longest */
    uint32_t alike;     /* how many others had it */
    bool open;
    const struct partition_episode *episode; /* NULL: it had a leader for most of the time, but
                                                nothing was acknowledged */
};

enum { PARTITION_OUTAGES_MAX = 16 };

/* Fills in the worst ones, the longest first, but for waits that a loss explains; returns how many.
 * The wait for the first leader counts only if none came. Leaders that moved without a gap come
 * last. `open_first`: outages that last to the end come before longer ones. */
uint32_t measures_partition_outages(const struct measures *measures, bool open_first,
                                    struct partition_outage outages[PARTITION_OUTAGES_MAX]);

/* Did a fault cost the leader its leadership although it worked for some of the time? Then the
 * failover took longer than the outage. */
bool partition_outage_is_late(const struct partition_outage *outage);

/* Is the time without a leader one of those that this outage stands for? */
bool partition_outage_has(const struct partition_outage *outage,
                          const struct partition_episode *episode);

#endif
