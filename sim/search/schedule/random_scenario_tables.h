/* Builds the parts of a random Raft scenario from tables of choices: a small cluster, its
 * recurring faults, and the requests and node losses that follow the faults. */
#ifndef SIM_SEARCH_SCHEDULE_RANDOM_SCENARIO_TABLES_H
#define SIM_SEARCH_SCHEDULE_RANDOM_SCENARIO_TABLES_H

#include "sim/search/schedule/template.h"

/* Fills an empty `draft` (a cluster configuration under construction) with a small cluster. That
 * cluster is cheap to simulate: it makes few calls into the Raft library per election timeout. */
void choose_small_cluster(struct draft *draft, const char *backend);
/* Adds the network, disks, snapshots and clients, with times that suit the cluster's timeouts. */
void choose_network_disks_and_clients(struct draft *draft);
/* Returns the id of the node that stays down until it is added to the cluster, or 0 if there is
 * no such node. It is always the last node. */
uint32_t find_joining_node(const struct scenario *cluster);

/* Adds faults that recur until `until_ns`. Also adds faults that are triggered by an election or
 * a membership change. */
void add_random_faults(struct draft *draft, cJSON *plan, uint64_t until_ns);
/* Simulates an upgrade to pre-vote: a node runs isolated and without pre-vote for the three
 * election timeouts before `until_ns`, and then restarts with it. */
void add_upgrade_to_pre_vote(struct draft *draft, cJSON *plan, uint64_t until_ns);
/* Randomly adds membership changes that recur until `until_ns` and can affect any node. */
void add_random_membership_changes(struct draft *draft, cJSON *plan, uint64_t until_ns);
/* Adds recurring membership changes that never affect nodes 1 to `permanent_voters`. */
void add_limited_membership_changes(struct draft *draft, cJSON *plan, uint64_t until_ns,
                                    uint32_t permanent_voters);
/* Adds a request at `at_ns`: a membership change if `changes` is set, or else a write or a
 * leadership transfer. Usually also adds a short fault that drops some of the request's messages.
 * The request and the fault end within half an election timeout. */
void add_request_with_short_fault(struct draft *draft, cJSON *plan, uint64_t at_ns, bool changes,
                                  uint32_t last_running);
/* Crashes or isolates some nodes permanently at `at_ns`. */
void add_permanent_node_loss(struct draft *draft, cJSON *plan, uint64_t at_ns);

#endif
