/* Finds and describes harmful snapshots: those that are out of date when they arrive, and those
 * that compete with the leader's heartbeats. */
#ifndef SIM_EXPLAIN_SNAPSHOTS_H
#define SIM_EXPLAIN_SNAPSHOTS_H

#include "sim/explain/words.h"
#include "sim/observe/measure/catch_up.h"

/* Returns the run's worst catch-up of a follower from snapshots, but only if that catch-up never
 * finished or needed a second snapshot. Returns NULL otherwise. */
const struct catch_up *worst_failing_catch_up(const struct run *run);
/* Returns the most outdated snapshot of the catch-up `one`: the snapshot during whose transfer the
 * most entries were written. Returns NULL if no snapshot was out of date on arrival. */
const struct snapshot_transfer *most_outdated_snapshot(const struct catch_ups *all,
                                                       const struct catch_up *one);

/* Returns sentences if a heartbeat that had not arrived when the leader was lost shared a limited
 * bandwidth with a snapshot, or else "". */
const char *late_heartbeat_text(const struct explain *explain, uint32_t outage_index);

#endif
