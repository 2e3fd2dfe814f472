/* The worst part of a run, which the first sentences and the advice are about. */
#ifndef SIM_ANALYSIS_EXPLAIN_GIST_H
#define SIM_ANALYSIS_EXPLAIN_GIST_H

#include "sim/analysis/explain/words.h"

/* The gravest harm, or else what stood out, in one line; and the gist of the run in a few
 * sentences. */
void headline_text(const struct explain *explain, struct text *text);
void gist_text(const struct explain *explain, struct text *text);
/* Is the Raft leader the controller of a Kafka cluster? Chronik's electors are none. */
bool has_controller(const struct run *run);
/* Did partitions lose acknowledged records, or harm clients for longer than the Raft leader? */
bool partitions_are_worst(const struct explain *explain);
/* Did a follower need snapshots for longer than leaders were missing, and cost no leader? */
bool catch_up_is_worst(const struct explain *explain);
/* The episode that the summary describes: a loss of quorum that outlasts the sequel, else the
 * longest, including its time in the sequel. The start counts only if it is alone, or part of a
 * long outage. */
uint32_t worst_episode(const struct explain *explain);

/* Says so if a limit stopped the run before its end; else adds nothing. */
void cut_off_text(const struct explain *explain, struct text *text);

#endif
