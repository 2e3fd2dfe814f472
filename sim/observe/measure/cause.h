/* What took a leader away: read from the plan's deeds and from who campaigned. */
#ifndef SIM_OBSERVE_MEASURE_CAUSE_H
#define SIM_OBSERVE_MEASURE_CAUSE_H

#include "sim/observe/measure/measure.h"

struct campaigns;

struct loss {
    enum cause cause;
    uint32_t item; /* 1 + the item of the plan; 0: none */
    uint32_t node; /* another that deposed the leader, or whose fault did; 0: none, or unknown */
};

/* Why `leader`, who served in `term` until now, serves no longer. `before` is the last episode,
 * or NULL: a leader deposed soon after it resumed was taken away by what made it pause. */
struct loss cause_find(const struct cluster_state *cluster, const struct campaigns *campaigns,
                       uint32_t leader, uint64_t term, const struct episode *before);

/* What the leader that was lost just now had been waiting for. */
enum awaited cause_awaited(const struct cluster_state *cluster);

/* The running node of the highest term above `term` that has a link to or from the leader, and of
 * several one that campaigned in it; 0: none. */
uint32_t cause_rival(const struct cluster_state *cluster, uint32_t leader, uint64_t term);

#endif
