/* Says how long an ordinary failover may take. The limits of outages and waits derive from it. */
#ifndef SIM_OBSERVE_MEASURE_FAILOVER_LIMIT_H
#define SIM_OBSERVE_MEASURE_FAILOVER_LIMIT_H

#include "sim/scenario/scenario.h"

/* An ordinary failover, with a split vote or two, takes at most this many election timeouts. */
enum { ORDINARY_FAILOVER_TIMEOUTS = 3 };
/* No limit that is derived from timeouts exceeds this, so huge timeouts excuse no huge outage. */
#define DERIVED_LIMIT_MAX_NS (60 * NS_PER_S)

/* `timeout_ns` is the upper end of the median voter's election timeout. */
static inline uint64_t failover_allowance_ns(const struct scenario *scenario, uint64_t timeout_ns,
                                             bool of_partition)
{
    const struct elector_options *elector = &scenario->elector_options;
    return ORDINARY_FAILOVER_TIMEOUTS * timeout_ns +
           (of_partition ? elector->timeout_ns + elector->check_ns : 0);
}

#endif
