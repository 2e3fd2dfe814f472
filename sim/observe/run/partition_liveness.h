/* A partition that has a healthy in-sync replica and a working controller must get a leader. See
 * docs/measures.md, "When a partition needs a leader". */
#ifndef SIM_OBSERVE_RUN_PARTITION_LIVENESS_H
#define SIM_OBSERVE_RUN_PARTITION_LIVENESS_H

#include "sim/observe/judge/liveness.h"
#include "sim/observe/measure/measure.h"

/* {0} is empty. */
struct partition_liveness {
    uint64_t due_ns;    /* when to look again; NS_MAX: never */
    uint16_t *eligible; /* [partition]: its latest ISR that was not empty */
    size_t room;
    char stuck[280]; /* the first partition that got none, and why; "": there is none */
};

/* How long a partition may wait after the last change of the cluster. */
uint64_t partition_patience_ns(const struct scenario *scenario);
void partition_liveness_open(struct partition_liveness *state, const struct cluster_state *cluster);
/* To be called when due_ns has come. If the elector is the user's, a stuck partition makes
 * `liveness` absent. */
void partition_liveness_due(struct partition_liveness *state, struct liveness *liveness,
                            const struct cluster_state *cluster, const struct measures *measures);
void partition_liveness_close(struct partition_liveness *state);

#endif
