/* Lists recorded events in the order of time. A row states an event or a measured wait. It gives a
 * reason only if the event itself recorded one. */
#ifndef SIM_EXPLAIN_TIMELINE_H
#define SIM_EXPLAIN_TIMELINE_H

#include "sim/base/interval.h"
#include "sim/explain/partitions.h"

/* Lists what happened to the partition in the told time, and what had weakened it before. */
struct lines partition_timeline(const struct explain *explain, const struct told_partition *told,
                                enum row_labels labels);
/* Returns a sentence that names the faults in that timeline, or "" if it has none. */
const char *partition_faults_text(const struct explain *explain, const struct told_partition *told);
/* Returns that timeline's sentence on the longest wait for a leader that had been replaced, or "".
 */
const char *partition_old_leader_text(const struct explain *explain,
                                      const struct told_partition *told);
/* If the partition's records waited at one place for most of the told part, says where. */
const char *partition_queue_text(const struct explain *explain, const struct told_partition *told);
/* Returns a clause such as "b1 still acted as the leader, and acknowledged 8 writes until 9.000 s".
 */
const char *late_writes_text(const struct explain *explain, const struct late_writes *late);
/* Lists the beginnings and ends of the faults that were in effect during the period. */
struct lines fault_timeline(const struct explain *explain, struct interval period);

#endif
