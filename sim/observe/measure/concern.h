/* Decides whether a fault concerns an outage or a wait. It does if it hit a node that the outage
 * depends on, or a link between two such nodes. Verdicts name only such faults. */
#ifndef SIM_OBSERVE_MEASURE_CONCERN_H
#define SIM_OBSERVE_MEASURE_CONCERN_H

#include "sim/cluster/faults.h"
#include "sim/observe/measure/service.h"

/* Returns the voters of that time. */
struct raft_set nodes_behind_leader(const struct measures *measures, struct interval time);
/* Returns those voters, and the partition's replicas. */
struct raft_set nodes_behind_partition(const struct measures *measures, uint32_t partition,
                                       struct interval time);
/* Returns the nodes that a Raft client asked during the wait, or the brokers that a client of
 * topics may have asked. Only these can explain a wait. */
struct raft_set nodes_asked_in_wait(const struct measures *measures,
                                    const struct service_wait *wait);
/* Returns those nodes, the voters, and the nodes beside which the waiting clients are placed. */
struct raft_set nodes_behind_wait(const struct measures *measures, const struct service_wait *wait);

/* Like fault_next, but skips the faults that do not concern these nodes. */
const struct deed *fault_next_among(const struct cluster_state *cluster,
                                    const struct fault_query *query, const struct raft_set *nodes,
                                    const struct deed *after);

#endif
