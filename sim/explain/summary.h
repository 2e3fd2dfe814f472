/* Writes the summary at the top of an explanation. Also picks the run's worst problem, which is the
 * subject of both the summary and the advice. */
#ifndef SIM_EXPLAIN_SUMMARY_H
#define SIM_EXPLAIN_SUMMARY_H

#include "sim/explain/words.h"

/* The quantities that a headline reports, and that advice tries to reduce. */
enum gauge {
    GAUGE_NOTHING,
    GAUGE_COUNT,      /* the count of the most serious harm, such as the number of lost records */
    GAUGE_LENGTH,     /* the length of that harm, even if it is within the limit */
    GAUGE_LEADERLESS, /* time without a working leader */
    GAUGE_PARTITION,  /* the longest time that a partition had no working leader */
    GAUGE_WAIT,       /* the longest wait of a client or a partition */
    GAUGE_TERMS,      /* unnecessary terms: those not needed to replace a lost leader */
    GAUGE_CATCH_UP,   /* the longest time in which a follower needed snapshots */
    GAUGE_LATENCY     /* a latency that failed one of the scenario's "expect" checks */
};

/* Returns the quantity that the explanation reports if the run has no harm. */
enum gauge harmless_gauge(const struct explain *explain);
/* Returns one line that names the run's most serious harm, or else its most notable event. */
const char *headline_text(const struct explain *explain);
/* Returns a summary of the run in a few sentences. */
const char *summary_text(const struct explain *explain);
/* Returns true if the run has Kafka topics, and the Raft leader acts as their controller. Returns
 * false for a system that elects partition leaders without a controller. */
bool has_controller(const struct run *run);
/* Returns true if the run's worst problem concerns Kafka partitions rather than Raft: partitions
 * stayed down, lost acknowledged records, or had an outage. In a system without a controller, a
 * partition outage counts only if it was longer than all Raft outages after startup together. A
 * safety violation, or a lasting lack of a Raft leader, ranks above lost records and partition
 * outages. */
bool partitions_are_worst(const struct explain *explain);
/* Returns true if a follower's slow catch-up is the run's worst problem: it needed snapshots for
 * longer than the cluster was leaderless, and the snapshots caused no leader loss. */
bool catch_up_is_worst(const struct explain *explain);
/* Returns the index of the outage that the summary describes, which is normally the longest. The
 * startup election counts only if there is no other outage, or if the run has the harm long-outage
 * for the Raft leader. A loss of quorum that outlasts the extra time is always chosen. */
uint32_t worst_outage_index(const struct explain *explain);

/* Returns a sentence if the run is undecided because it hit a limit on events or simulated time. */
const char *stopped_early_text(const struct explain *explain);

#endif
