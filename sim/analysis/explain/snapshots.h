/* Finds and describes harmful snapshots: those that are out of date when they arrive, and those
 * that delay the leader's heartbeats. */
#ifndef SIM_ANALYSIS_EXPLAIN_SNAPSHOTS_H
#define SIM_ANALYSIS_EXPLAIN_SNAPSHOTS_H

#include "sim/analysis/explain/words.h"
#include "sim/observe/measure/catch_up.h"

/* Returns the worst catch-up if it is unfinished or needed a second snapshot, and NULL
 * otherwise. */
const struct catch_up *troubled_catch_up(const struct run *run);
/* Returns the catch-up's outdated snapshot during whose transfer the most entries were written, or
 * NULL. */
const struct snapshot_transfer *most_outdated(const struct catch_ups *all,
                                              const struct catch_up *one);
/* Returns the snapshot that the leader's heartbeats were queued behind when the episode began, or
 * NULL. */
const struct snapshot_transfer *snapshot_blocking_heartbeats(const struct explain *explain,
                                                             uint32_t episode);

/* These add sentences to the summary, each after a space, if a snapshot delayed heartbeats or a
 * follower failed to catch up. */
void blocked_heartbeats_text(const struct explain *explain, uint32_t episode, struct text *text);
void catch_up_summary(const struct explain *explain, struct text *text);
void snapshot_lines(const struct explain *explain, struct lines *lines);

#endif
