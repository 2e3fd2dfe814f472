/* Snapshots that do harm: those that are out of date when they arrive, and those that keep
 * heartbeats from the followers. */
#ifndef SIM_ANALYSIS_EXPLAIN_SNAPSHOTS_H
#define SIM_ANALYSIS_EXPLAIN_SNAPSHOTS_H

#include "sim/analysis/explain/words.h"
#include "sim/observe/measure/catch_up.h"

/* The worst catch-up, if it has not ended or needed a second snapshot; else NULL. */
const struct catch_up *troubled_catch_up(const struct run *run);
/* Of its outdated snapshots, that during which most entries were written; or NULL. */
const struct shipment *most_outdated(const struct catch_ups *all, const struct catch_up *one);
/* The snapshot that the leader's heartbeats waited behind when the episode began; or NULL. */
const struct shipment *starving_shipment(const struct explain *explain, uint32_t episode);

/* Sentences for the gist, each after a space; nothing if the run has no such snapshot. */
void starved_text(const struct explain *explain, uint32_t episode, struct text *text);
void catch_up_gist(const struct explain *explain, struct text *text);
void snapshot_lines(const struct explain *explain, struct lines *lines);

#endif
