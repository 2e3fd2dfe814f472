/* Outages that are each short enough for an ordinary failover, but too frequent together. */
#ifndef SIM_OBSERVE_HARMS_SERIES_H
#define SIM_OBSERVE_HARMS_SERIES_H

#include "sim/base/interval.h"

/* A run of recent outages. The series continues while they take more than a tenth of the time. */
struct outage_series {
    uint64_t from_ns, total_ns;
    uint64_t limit_ns; /* the highest limit of a single outage */
    uint64_t count;
};

/* Adds an outage, which must not start before the previous one. Returns true if the series is now
 * a harm. */
bool outage_series_add(struct outage_series *series, struct interval outage, uint64_t limit_ns);

#endif
