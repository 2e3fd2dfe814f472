/* Detects outages that are too frequent, although each is as short as an ordinary failover. */
#ifndef SIM_OBSERVE_HARMS_SERIES_H
#define SIM_OBSERVE_HARMS_SERIES_H

#include "sim/base/interval.h"

/* Consecutive outages that together take more than a tenth of the time since the first began. */
struct outage_series {
    uint64_t from_ns, total_ns;
    /* how long one outage may last; the largest value passed for this series */
    uint64_t limit_ns;
    uint64_t count;
};

/* Adds an outage, which must not start before the previous one. `limit_ns` is how long this outage
 * may last by itself. Returns true if the series is now a harm. */
bool outage_series_add(struct outage_series *series, struct interval outage, uint64_t limit_ns);

#endif
