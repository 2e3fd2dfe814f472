/* Finds and describes harmful snapshots: those that are out of date when they arrive, and those
 * that delay the leader's heartbeats. */
#ifndef SIM_ANALYSIS_EXPLAIN_SNAPSHOTS_H
#define SIM_ANALYSIS_EXPLAIN_SNAPSHOTS_H

#include "sim/analysis/explain/words.h"
#include "sim/observe/measure/catch_up.h"

/* Returns the run's worst case of a follower catching up from snapshots, if it never finished or
 * needed a second snapshot. Returns NULL otherwise. */
const struct catch_up *worst_failing_catch_up(const struct run *run);
/* Returns the most outdated snapshot of the catch-up `one`: the snapshot during whose transfer the
 * most entries were written. Returns NULL if no snapshot was out of date on arrival. */
const struct snapshot_transfer *most_outdated_snapshot(const struct catch_ups *all,
                                                       const struct catch_up *one);
/* Returns the snapshot that the leader's heartbeats were queued behind when the outage began, or
 * NULL. */
const struct snapshot_transfer *snapshot_blocking_heartbeats(const struct explain *explain,
                                                             uint32_t episode);

/* blocked_heartbeats_text adds sentences if a snapshot delayed heartbeats. catch_up_summary adds
 * them if a follower failed to catch up. The added text begins with a space. */
void blocked_heartbeats_text(const struct explain *explain, uint32_t episode, struct text *text);
void catch_up_summary(const struct explain *explain, struct text *text);
void snapshot_lines(const struct explain *explain, struct lines *lines);

#endif
