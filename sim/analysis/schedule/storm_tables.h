/* Builds the parts of a random Raft scenario from tables of choices: a small cluster, its
 * recurring faults, and the requests and node losses that follow the faults. */
#ifndef SIM_ANALYSIS_SCHEDULE_STORM_TABLES_H
#define SIM_ANALYSIS_SCHEDULE_STORM_TABLES_H

#include "sim/analysis/schedule/phrase.h"

/* Fills an empty draft with a small cluster that is cheap to simulate: it makes few calls into
 * the Raft library per election timeout. */
void storm_cluster_begin(struct draft *draft, const char *backend);
/* Adds the network, disks, snapshots and clients, with times that suit the draft's timeouts. */
void storm_cluster_finish(struct draft *draft);
/* Returns the id of the node that stays down until it is added to the cluster, or 0 if there is
 * no such node. It is always the last node. */
uint32_t storm_joining_node(const struct scenario *cluster);

/* Adds faults that recur until `until_ns`. Also adds faults that are triggered by an election or
 * a membership change. */
void storm_add_faults(struct draft *draft, cJSON *plan, uint64_t until_ns);
/* Simulates an upgrade to pre-vote: a node runs isolated and without pre-vote for the three
 * election timeouts before `until_ns`, and then restarts with it. */
void storm_add_upgrade(struct draft *draft, cJSON *plan, uint64_t until_ns);
/* Randomly adds membership changes that recur until `until_ns` and can affect any node. */
void storm_add_membership_changes(struct draft *draft, cJSON *plan, uint64_t until_ns);
/* Adds recurring membership changes that spare the first `anchors` nodes, which stay voters. */
void storm_add_anchored_changes(struct draft *draft, cJSON *plan, uint64_t until_ns,
                                uint32_t anchors);
/* Adds a request at `at_ns`: a membership change if `changes` is set, or else a write or a
 * leadership transfer. Usually also adds a short fault that drops some of the request's messages.
 * The request and the fault end within half an election timeout. */
void storm_add_last_request(struct draft *draft, cJSON *plan, uint64_t at_ns, bool changes);
/* Crashes or isolates some nodes permanently at `at_ns`. */
void storm_add_node_loss(struct draft *draft, cJSON *plan, uint64_t at_ns);

#endif
