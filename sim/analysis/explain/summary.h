/* Writes the summary at the top of an explanation. Also picks the run's worst problem, which is the
 * subject of both the summary and the advice. */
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
/* Returns true if a follower's slow catch-up is the run's worst problem: it needed snapshots for
 * longer than the cluster was leaderless, and the snapshots caused no leader loss. */
bool catch_up_is_worst(const struct explain *explain);
/* Returns the index of the outage that the summary describes. A run that ends in an outage may be
 * rerun for longer. A quorum loss that outlasts this rerun is chosen first. Otherwise the longest
 * outage is chosen, counting its time in the rerun too. The startup election is chosen only if
 * there is no other outage, or if it is part of a long outage. */
uint32_t worst_outage_index(const struct explain *explain);

/* Adds a sentence if a limit stopped the run early. */
void stopped_early_text(const struct explain *explain, struct text *text);

#endif
