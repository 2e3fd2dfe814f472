/* Checks that a partition gets a leader if it has a healthy in-sync replica and a working
 * controller. See "When a partition needs a leader" in reports/methods.md. */
#ifndef SIM_OBSERVE_RUN_PARTITION_LIVENESS_H
#define SIM_OBSERVE_RUN_PARTITION_LIVENESS_H

#include "sim/base/sentence.h"
#include "sim/observe/judge/liveness.h"
#include "sim/observe/measure/measure.h"

/* The state of the check. Zero-initialize it before the first partition_liveness_open. */
struct partition_liveness {
    uint64_t due_ns;    /* time of the next check, or NS_MAX for never */
    uint16_t *eligible; /* per partition: its latest non-empty set of ISR and ELR replicas */
    size_t room;
    char stuck[SENTENCE_SIZE]; /* describes the first partition that got no leader, or is empty */
    /* A partition was stuck while its old leader was down, paused or cut off from the controller.
     */
    bool missed_failover;
};

/* Returns how long a partition may stay without a leader after the last change in the cluster. */
uint64_t partition_election_limit_ns(const struct scenario *scenario);
void partition_liveness_open(struct partition_liveness *state, const struct cluster_state *cluster);
/* Looks for a partition that should have a leader by now but has none. Call it when due_ns is
 * reached. Such a partition is described in state->stuck. With a user's elector it is also a
 * liveness violation, which sets liveness->absent; with a built-in elector it is not. */
void partition_liveness_check(struct partition_liveness *state, struct liveness *liveness,
                              const struct cluster_state *cluster, const struct measures *measures);
void partition_liveness_close(struct partition_liveness *state);

#endif
