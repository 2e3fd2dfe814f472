/* Builds the parts of a Raft storm from tables of random choices: a small cluster, the faults, and
 * the events after them. */
#ifndef SIM_ANALYSIS_SCHEDULE_STORM_TABLES_H
#define SIM_ANALYSIS_SCHEDULE_STORM_TABLES_H

#include "sim/analysis/schedule/phrase.h"

/* Fills an empty draft with a cluster that needs few library calls per election timeout. */
void storm_cluster_begin(struct draft *draft, const char *backend);
/* Adds the network, disks, snapshots and clients, with times that suit the draft's timeouts. */
void storm_cluster_finish(struct draft *draft);
/* Returns the last node's id if that node starts only when it is added to the cluster, or else
 * 0. */
uint32_t storm_newcomer(const struct scenario *cluster);

/* Adds faults that recur until `until_ns`, and some that an election or membership change
 * triggers. */
void storm_add_faults(struct draft *draft, cJSON *plan, uint64_t until_ns);
/* Simulates an upgrade to pre-vote: a node runs isolated and without pre-vote for the three
 * election timeouts before `until_ns`, and then restarts with it. */
void storm_add_upgrade(struct draft *draft, cJSON *plan, uint64_t until_ns);
/* May add membership changes of any nodes, which recur until `until_ns`. */
void storm_add_membership_changes(struct draft *draft, cJSON *plan, uint64_t until_ns);
/* Adds recurring membership changes that spare the first `anchors` nodes, which stay voters. */
void storm_add_anchored_changes(struct draft *draft, cJSON *plan, uint64_t until_ns,
                                uint32_t anchors);
/* Adds a request at `at_ns`: a membership change if `changes` is set, or else a write or a
 * leadership transfer. Often a short fault drops some of its messages. Both end within half a
 * timeout. */
void storm_add_last_request(struct draft *draft, cJSON *plan, uint64_t at_ns, bool changes);
/* Crashes or isolates some nodes permanently at `at_ns`. */
void storm_add_node_loss(struct draft *draft, cJSON *plan, uint64_t at_ns);

#endif
