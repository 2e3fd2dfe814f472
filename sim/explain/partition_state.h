/* Reports the current state of the partitions: how many each broker leads, and which are leaderless
 * or under-replicated. */
#ifndef SIM_EXPLAIN_PARTITION_STATE_H
#define SIM_EXPLAIN_PARTITION_STATE_H

#include "sim/base/str.h"
#include "sim/cluster/state.h"

enum { UNHEALTHY_NAMED_MAX = 6 };

/* The unhealthy partitions: those that are leaderless or under-replicated. */
struct troubled {
    uint32_t leaderless;       /* partitions that no running broker leads */
    uint32_t under_replicated; /* partitions with a leader, but with a replica outside the ISR */
    uint32_t named;
    /* the partitions to list by name, leaderless ones first; `named` is their count */
    uint32_t partitions[UNHEALTHY_NAMED_MAX];
};

/* Returns the number of partitions for which the running node acts as leader, not counting the
 * offsets topic. */
uint32_t count_partitions_led(const struct cluster_state *cluster, uint32_t id);
/* Counts the leaderless and under-replicated data partitions in the newest metadata that any node
 * has applied. Lists the first few, leaderless ones first. */
struct troubled find_unhealthy_partitions(const struct cluster_state *cluster);
/* Returns a sentence with the numbers of leaderless and under-replicated partitions. */
const char *unhealthy_partitions_text(const struct cluster_state *cluster,
                                      const struct troubled *unhealthy);
/* Describes one partition, as in "orders/1 is led by n2. The ISR is n2, n3, n1." */
const char *partition_state_text(const struct cluster_state *cluster, uint32_t partition);

#endif
