/* Stores parsed log lines (struct fact), in bounded memory. */
#ifndef SIM_LOGS_COLLECT_H
#define SIM_LOGS_COLLECT_H

#include "sim/logs/logs.h"
#include "sim/logs/match.h"

/* Stores the cluster setting that a match reports. Returns false if it does not report one. */
bool collect_setting(struct logs *logs, const struct match *match);
/* Stores a parsed line unless it is too old or repeats another, and takes ownership of its text.
 * The caller must have set its source and time. Also records the member addresses, voter list and
 * hints about settings that the line gives. */
void collect_parsed_line(struct logs *logs, struct match *match, bool newest_first);
/* Marks a parsed line for removal by `logs_remove_dropped_lines`. */
void parsed_line_drop(struct fact *fact);
/* Marks a parsed line for removal, and counts it under the reason `fate`, such as "given twice",
 * instead of as analysed. */
void parsed_line_drop_as(struct logs *logs, struct fact *fact, enum line_fate fate);
void logs_remove_dropped_lines(struct logs *logs);
/* Reorders logs->facts in place, moving the element at from[i] to i. Overwrites `from`. */
void logs_reorder_lines(struct logs *logs, size_t *from);

/* Keeps only one Raft group, drops the lines from before the cluster was formed, merges the members
 * that appear under several addresses, and finds the voters. Call it after the last file, with each
 * log's lines in order. */
void collect_finish_reading(struct logs *logs);

#endif
