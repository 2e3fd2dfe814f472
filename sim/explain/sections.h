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
/* Runs on to options->at_ns, describes the state there, and finishes the run to add what happens
 * next. Sets *over if the run had ended by that time. */
struct lines instant_lines(struct explain *explain, struct watch *watch, bool *over);

#endif
