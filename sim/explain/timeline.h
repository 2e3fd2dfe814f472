/* Lists recorded events in the order of time. A row states an event or a measured wait. It gives a
 * reason only if the event itself recorded one. */
#ifndef SIM_EXPLAIN_TIMELINE_H
#define SIM_EXPLAIN_TIMELINE_H

#include "sim/explain/words.h"
#include "sim/observe/measure/part.h"

/* Lists what happened in the period that the verdict is about, and what led to it: to its
 * partition, or else to the Raft cluster and its clients. Without -v, a long timeline is cut to
 * about ten rows. Sets *omits_fault, unless that is NULL, if a fault that may matter has no row. */
struct lines timeline_of_verdict(const struct explain *explain, bool *omits_fault);
/* The same for any part that names a partition. */
struct lines timeline_of_partition(const struct explain *explain, struct run_part part);
/* Lists what happened to the Raft cluster in one of its outages, without the clients. */
struct lines timeline_of_outage(const struct explain *explain, uint32_t outage_index);

#endif
