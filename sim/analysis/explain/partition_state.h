/* The partitions at this instant: what each broker leads, and which partitions are in trouble. */
#ifndef SIM_ANALYSIS_EXPLAIN_PARTITION_STATE_H
#define SIM_ANALYSIS_EXPLAIN_PARTITION_STATE_H

#include "sim/base/text.h"
#include "sim/cluster/state.h"

enum { TROUBLED_NAMED = 6 };

struct troubled {
    uint32_t leaderless;       /* no broker that runs leads them */
    uint32_t under_replicated; /* of the others: a replica is not in the ISR */
    uint32_t named;
    uint32_t partitions[TROUBLED_NAMED]; /* the first ones, those without a leader first */
};

/* How many partitions the node believes that it leads. */
uint32_t partitions_led(const struct cluster_state *cluster, uint32_t id);
/* By the newest metadata that a node has applied. */
struct troubled partitions_troubled(const struct cluster_state *cluster);
/* "Of 6 partitions, 2 have no leader and 4 are under-replicated." */
void troubled_text(const struct cluster_state *cluster, const struct troubled *troubled,
                   struct text *text);
/* "orders/1: its leader n2 is down; ISR: n2, n3, n1." */
void partition_state_text(const struct cluster_state *cluster, uint32_t partition,
                          struct text *text);

#endif
