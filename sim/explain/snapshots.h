/* Finds and describes harmful snapshots: those that are out of date when they arrive, and those
 * that delay the leader's heartbeats. */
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
/* Returns the snapshot that the leader's heartbeats were queued behind when the outage began, or
 * NULL. */
const struct snapshot_transfer *snapshot_blocking_heartbeats(const struct explain *explain,
                                                             uint32_t outage_index);

/* Returns sentences if a snapshot delayed the leader's heartbeats. */
const char *blocked_heartbeats_text(const struct explain *explain, uint32_t outage_index);
/* Returns sentences if a follower had trouble catching up. */
const char *catch_up_summary(const struct explain *explain);
/* Returns lines on the snapshot transfers and the result of the run's worst catch-up. */
struct lines snapshot_lines(const struct explain *explain);

#endif
