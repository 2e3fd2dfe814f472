/* Stores matched log lines as facts, in bounded memory. */
#ifndef SIM_LOGS_COLLECT_H
#define SIM_LOGS_COLLECT_H

#include "sim/logs/logs.h"
#include "sim/logs/match.h"

/* Stores the cluster setting that a match reports. Returns false if it does not report one. */
bool collect_setting(struct logs *logs, const struct match *match);
/* Stores the match's fact unless it repeats another, and takes ownership of its text. The fact must
 * already have its source and time. */
void collect_fact(struct logs *logs, struct match *match, bool newest_first);
/* Marks a fact for removal by `collect_sweep`. */
void fact_drop(struct fact *fact);
/* Like fact_drop, but also counts the fact's line under `fate` instead of FATE_READ. */
void fact_drop_as(struct logs *logs, struct fact *fact, enum line_fate fate);
void collect_sweep(struct logs *logs);
/* Moves the fact at from[i] to i, without a second copy of all facts. Overwrites `from`. */
void collect_reorder(struct logs *logs, size_t *from);

/* Keeps only one Raft group, drops the facts from before the cluster was formed, and finds the
 * voters. Call it after the last file, with each source's facts in order. */
void collect_end(struct logs *logs);

#endif
