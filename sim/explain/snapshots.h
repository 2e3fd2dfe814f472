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
/* Returns a snapshot that shared a limited bandwidth with a heartbeat that had not arrived when the
 * leader was lost, or NULL. */
const struct snapshot_transfer *snapshot_beside_late_heartbeat(const struct explain *explain,
                                                               uint32_t outage_index);

/* Returns sentences on that heartbeat and that snapshot, or "". */
const char *late_heartbeat_text(const struct explain *explain, uint32_t outage_index);
/* Returns sentences if a follower had trouble catching up. */
const char *catch_up_summary(const struct explain *explain);
/* Returns lines on the snapshot transfers and the result of the run's worst catch-up. */
struct lines snapshot_lines(const struct explain *explain);

#endif
