/* The tables of storms for a Raft core: small clusters, storms of faults, and what follows a storm.
 */
#ifndef SIM_ANALYSIS_SCHEDULE_STORM_TABLES_H
#define SIM_ANALYSIS_SCHEDULE_STORM_TABLES_H

#include "sim/analysis/schedule/phrase.h"

/* Fills an empty draft with a cluster that needs few calls for each election timeout. */
void storm_cluster_begin(struct draft *draft, const char *backend);
/* Adds its network, disks, snapshots and clients, with times that suit the draft's timeouts. */
void storm_cluster_finish(struct draft *draft);
/* The last node, if it starts only when it is added; otherwise 0. */
uint32_t storm_newcomer(const struct scenario *cluster);

/* Adds faults that recur until that time, and some that wait for an election or a change. */
void storm_add_faults(struct draft *draft, cJSON *plan, uint64_t until_ns);
/* A node runs without pre-vote, and alone, for the three timeouts before that time. */
void storm_add_upgrade(struct draft *draft, cJSON *plan, uint64_t until_ns);
/* Adds membership changes of any nodes that recur until that time, or none. */
void storm_add_changes(struct draft *draft, cJSON *plan, uint64_t until_ns);
/* The same for the nodes after the first `anchors`, which stay voters. */
void storm_add_changes_after(struct draft *draft, cJSON *plan, uint64_t until_ns, uint32_t anchors);
/* Adds a request at that time, a change of members or another, and often a short fault that loses
 * some of its messages. Both are over within half a timeout. */
void storm_add_last_request(struct draft *draft, cJSON *plan, uint64_t at_ns, bool changes);
/* From that time on, some nodes are down or partitioned for good. */
void storm_add_loss(struct draft *draft, cJSON *plan, uint64_t at_ns);

#endif
