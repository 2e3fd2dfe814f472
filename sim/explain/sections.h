/* Builds the Raft sections of an explanation. The terminal, JSON and HTML outputs all use them. */
#ifndef SIM_EXPLAIN_SECTIONS_H
#define SIM_EXPLAIN_SECTIONS_H

#include "sim/explain/words.h"

/* Lists the trace events that broke the safety rule, and the earlier events that caused them. */
struct lines violation_lines(const struct explain *explain);
/* Describes one trace event in a sentence. */
const char *trace_event_text(const struct explain *explain, const struct record *record);
/* Runs on to options->at_ns, describes the state there, and finishes the run to add what happens
 * next. Sets *over if the run had ended by that time. */
struct lines instant_lines(struct explain *explain, struct watch *watch, bool *over);

#endif
