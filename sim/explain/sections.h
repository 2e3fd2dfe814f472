/* Builds the Raft sections of an explanation. The terminal, JSON and HTML outputs all use them. */
#ifndef SIM_EXPLAIN_SECTIONS_H
#define SIM_EXPLAIN_SECTIONS_H

#include "sim/explain/words.h"

/* Returns the lines that explain one outage. */
struct lines episode_lines(const struct explain *explain, uint32_t outage_index);
/* Prints the campaigns that decided an outage, one per row. */
void campaign_table(const struct explain *explain, uint32_t outage_index);
/* Adds a line that says how the outage ended, or that the run ended first. */
void ended_line(const struct explain *explain, uint32_t outage_index, struct lines *lines);
/* Describes the campaigns that took place while a leader was working. */
struct lines idle_campaign_lines(const struct explain *explain);
/* Lists the trace events that broke the safety rule, and the earlier events that caused them. */
struct lines violation_lines(const struct explain *explain);
/* Describes one trace event in a sentence. */
const char *trace_event_text(const struct explain *explain, const struct record *record);
/* Describes the current state of each node, and why there is no working leader. */
struct lines state_lines(const struct explain *explain);
/* Describes the next campaign and the next working leader. Call it after the run has ended, and
 * pass the lines that state_lines produced, because it may correct their first line. */
void next_lines(const struct explain *explain, struct lines *lines);

#endif
