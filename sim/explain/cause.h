/* Explains why a leader was lost, a safety rule was broken or commits were slow. */
#ifndef SIM_EXPLAIN_CAUSE_H
#define SIM_EXPLAIN_CAUSE_H

#include "sim/explain/words.h"

/* ---- why a leader was lost (cause.c) ---- */

/* Returns a clause with the cause of an outage, such as "n1 crashed". It names the disk write,
 * follower or transfer target if one was involved. */
const char *cause_text(const struct explain *explain, uint32_t outage_index);
/* Returns a sentence if several disks were wiped during the outage. */
const char *wiped_disks_text(const struct explain *explain, uint32_t outage_index);
/* Returns a sentence if the leader had stopped working, but was not replaced because its followers
 * still heard from it. Otherwise returns "". */
const char *stalled_leader_heard_text(const struct explain *explain, uint32_t outage_index);
/* Returns the campaign that started the term that deposed the leader, or NO_CAMPAIGN. */
uint32_t deposing_campaign(const struct explain *explain, uint32_t outage_index);
/* Describes which node deposed a working leader, and why that node campaigned. */
const char *challenger_text(const struct explain *explain, uint32_t outage_index);
/* Describes why a leadership transfer failed, and how many commands were dropped. */
const char *failed_transfer_text(const struct explain *explain, uint32_t outage_index);
/* Describes the simulated bugs, if any, in the application that hosts the node's Raft library. */
const char *host_bugs_text(const struct explain *explain, uint32_t node);
/* Returns true if cause_text already describes the fault, as "n1 crashed" describes a crash. */
bool is_fault_evident(const struct explain *explain, const struct episode *outage,
                      const struct deed *fault);
/* Says when and how the outage began. If that describes a fault, cites its line in the scenario. */
const char *cause_with_fault_text(const struct explain *explain, uint32_t outage_index);

/* ---- missed latency expectations (latency.c) ---- */

/* Returns the index in run->findings of the first failed latency check. Returns UINT32_MAX if no
 * latency check failed, or if any other kind of check also failed. */
uint32_t find_failed_latency_check(const struct run *run);
/* Explains the failed latency check run->findings[finding]: gives the leader's round-trip times to
 * the clients and to a quorum. Also names a better placed leader, if there is one. */
const char *latency_text(const struct explain *explain, uint32_t finding);

/* ---- too few voters (quorum.c) ---- */

/* Returns the period without a quorum that best explains the outage, or NULL. */
const struct no_quorum *quorum_loss_explaining(const struct explain *explain,
                                               uint32_t outage_index);
/* Returns the current period without a quorum, or NULL if a quorum is connected. */
const struct no_quorum *current_quorum_loss(const struct explain *explain);
/* Returns true if the quorum was missing only because of an unfinished membership change. A
 * majority of the voters in the newest configuration was connected. But each voter counts by its
 * own latest configuration, and none had a quorum there. */
bool is_membership_unsettled(const struct no_quorum *missing);
/* Returns how long no quorum was connected during the outage. */
uint64_t quorum_missing_ns(const struct explain *explain, uint32_t outage_index);
/* Describes a missing quorum, as in "Only n3 could respond. A quorum needs 2 of the voters (n1 and
 * n3)." Also says why the other voters were absent. Gives times if the quorum was missing for only
 * part of the outage. `outage_index` may be NO_EPISODE. */
const char *quorum_text(const struct explain *explain, const struct no_quorum *missing,
                        uint32_t outage_index);
/* Returns the run's longest disk write if a voter was blocked by writes, and 0 otherwise. */
uint64_t quorum_slowest_write_ns(const struct explain *explain, const struct no_quorum *missing);

/* ---- lost votes and entries (memory.c) ---- */

/* A loss of durable state that allowed the wrong node to be elected. */
struct forgotten {
    const struct memory_loss *loss;
    uint32_t leader;
    uint64_t entry; /* a committed entry that the leader lacks; 0 if a vote was lost */
    uint64_t term;  /* the leader's term */
};

/* Returns true, and fills in `forgotten`, if a loss of durable state broke the safety rule. */
bool find_lost_durable_state(const struct explain *explain, struct forgotten *forgotten);
/* Adds a warning if a voter restarted without its stored entries, although no safety rule has been
 * broken. Returns false if it adds no warning. */
bool warn_of_lost_entries(const struct explain *explain, struct lines *lines);
/* Returns which vote or entry a node lost in a restart, and how that affected an election. */
const char *lost_durable_state_text(const struct explain *explain,
                                    const struct forgotten *forgotten);

#endif
