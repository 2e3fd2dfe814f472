/* Lists recorded events in the order of time. A row states an event or a measured wait. It gives a
 * reason only if the event itself recorded one. */
#ifndef SIM_EXPLAIN_TIMELINE_H
#define SIM_EXPLAIN_TIMELINE_H

#include "sim/base/interval.h"
#include "sim/explain/words.h"

/* Lists what happened to the partition during an outage, and what had weakened it before. */
struct lines partition_timeline(const struct explain *explain, uint32_t partition,
                                struct interval outage);
/* Lists the beginnings and ends of the faults that were in effect during the period. */
struct lines fault_timeline(const struct explain *explain, struct interval period);

#endif
