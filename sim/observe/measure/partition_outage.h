/* Lists the worst outages of partitions. An outage that hit several partitions is listed once. An
 * outage is a period without a leader, or one in which the leader acknowledged nothing. */
#ifndef SIM_OBSERVE_MEASURE_PARTITION_OUTAGE_H
#define SIM_OBSERVE_MEASURE_PARTITION_OUTAGE_H

#include "sim/observe/measure/partition_episode.h"

struct partition_outage {
    uint64_t from_ns, to_ns; /* to_ns is the end of the run if the outage is open */
    /* The time without a working leader, or the time without an acknowledgement. It is 0 if the old
     * leader worked until the new leader took over. */
    uint64_t length_ns;
    uint32_t partition; /* the partition that was affected longest */
    uint32_t alike;     /* the number of other partitions that shared the outage */
    bool open;
    /* The failover behind this outage. NULL if the partition had a leader for most of the time, but
     * acknowledged nothing. */
    const struct partition_episode *episode;
};

enum { PARTITION_OUTAGES_MAX = 16 };

/* Fills in the worst partition outages, longest first, and returns their number. A leader loss is
 * listed before the producer waits that it caused. Leader moves without downtime come last. With
 * `open_first`, outages that last to the end of the run come first. A partition's startup counts as
 * an outage only if it never got a leader. */
uint32_t measures_partition_outages(const struct measures *measures, bool open_first,
                                    struct partition_outage outages[PARTITION_OUTAGES_MAX]);

/* Returns true if a fault caused a failover, but the old leader kept working at first. The failover
 * (from_ns to to_ns) then took longer than the time without a working leader (length_ns). */
bool partition_failover_exceeds_outage(const struct partition_outage *outage);

/* Returns for how long after the fault the old leader kept accepting writes. Returns 0 if it
 * accepted none, or if the partition's producers had a long wait before that leader was deposed. */
uint64_t partition_writes_went_on_ns(const struct measures *measures,
                                     const struct partition_episode *failover);

/* Returns true if a stuck leader kept its leadership while a producer waited. The list then has the
 * producer's wait instead of this episode, because the wait also shows where records were held. */
bool partition_episode_is_write_stall(const struct measures *measures,
                                      const struct partition_episode *episode);

#endif
