/* Checks that a partition gets a leader if it has a healthy in-sync replica and a working
 * controller. See "When a partition needs a leader" in docs/measures.md. */
#ifndef SIM_OBSERVE_RUN_PARTITION_LIVENESS_H
#define SIM_OBSERVE_RUN_PARTITION_LIVENESS_H

#include "sim/observe/judge/liveness.h"
#include "sim/observe/measure/measure.h"

/* The state of the check. Zero-initialize it before the first partition_liveness_open. */
struct partition_liveness {
    uint64_t due_ns;    /* time of the next check, or NS_MAX for never */
    uint16_t *eligible; /* per partition: its latest non-empty ISR */
    size_t room;
    char stuck[280]; /* describes the first partition that got no leader; empty if none */
};

/* Returns how long a partition may stay without a leader after the last change in the cluster. */
uint64_t partition_election_limit_ns(const struct scenario *scenario);
void partition_liveness_open(struct partition_liveness *state, const struct cluster_state *cluster);
/* Checks the partitions; call it when due_ns is reached. With a user's elector, a stuck partition
 * sets liveness->absent. */
void partition_liveness_check(struct partition_liveness *state, struct liveness *liveness,
                              const struct cluster_state *cluster, const struct measures *measures);
void partition_liveness_close(struct partition_liveness *state);

#endif
