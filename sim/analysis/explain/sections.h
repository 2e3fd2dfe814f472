/* Builds the Raft sections of an explanation. The terminal, JSON and HTML outputs all use them. */
#ifndef SIM_ANALYSIS_EXPLAIN_SECTIONS_H
#define SIM_ANALYSIS_EXPLAIN_SECTIONS_H

#include "sim/analysis/explain/words.h"

/* Adds the lines that explain one outage. */
void episode_lines(const struct explain *explain, uint32_t outage_index, struct lines *lines);
/* Prints the campaigns that decided an outage, one per row. */
void campaign_table(const struct explain *explain, uint32_t outage_index);
/* Adds a line that says how the outage ended, or that the run ended first. */
void ended_line(const struct explain *explain, uint32_t outage_index, struct lines *lines);
/* Describes the campaigns that took place while a leader was working. */
void idle_campaign_lines(const struct explain *explain, struct lines *lines);
/* Lists the trace events that broke the safety rule, and the earlier events that caused them. */
void violation_lines(const struct explain *explain, struct lines *lines);
/* Describes one trace event in a sentence. */
void trace_event_text(const struct explain *explain, const struct record *record,
                      struct text *text);
/* Describes the current state of each node, and why there is no working leader. */
void state_lines(const struct explain *explain, struct lines *lines);
/* Describes the next campaign and the next working leader. Call it after the run has ended, and
 * pass the lines that state_lines produced, because it may correct their first line. */
void next_lines(const struct explain *explain, struct lines *lines);

#endif
