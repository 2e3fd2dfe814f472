/* Writes the summary that opens an explanation, and picks the worst part of the run, which the
 * summary and the advice are about. */
#ifndef SIM_ANALYSIS_EXPLAIN_SUMMARY_H
#define SIM_ANALYSIS_EXPLAIN_SUMMARY_H

#include "sim/analysis/explain/words.h"

/* headline_text names the most serious harm, or else the most notable event, in one line.
 * summary_text summarizes the run in a few sentences. */
void headline_text(const struct explain *explain, struct text *text);
void summary_text(const struct explain *explain, struct text *text);
/* Returns true if the Raft leader is the controller of a Kafka cluster. Chronik's electors do not
 * count as controllers. */
bool has_controller(const struct run *run);
/* Returns true if partitions lost acknowledged records, or kept clients waiting for longer than
 * Raft's outages did. */
bool partitions_are_worst(const struct explain *explain);
/* Returns true if a follower needed snapshots for longer than the cluster had no leader, and no
 * leader was lost because of it. */
bool catch_up_is_worst(const struct explain *explain);
/* Returns the episode that the summary describes: a quorum loss that outlasts the sequel, or else
 * the longest episode, counting its time in the sequel. The startup is chosen only if it is the
 * only episode or part of a long outage. */
uint32_t worst_episode(const struct explain *explain);

/* Adds a sentence if a limit stopped the run early. */
void cut_off_text(const struct explain *explain, struct text *text);

#endif
