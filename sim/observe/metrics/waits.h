/* Who is waiting now, as the families followers.c and apply_stalls.c have followed it. */
#ifndef SIM_OBSERVE_METRICS_WAITS_H
#define SIM_OBSERVE_METRICS_WAITS_H

#include "sim/observe/measure/service.h"

/* Members that are connected to the leader and have not applied what they should have. */
struct lag {
    uint32_t count;     /* 0: none */
    uint32_t node;      /* the first; 0: no node at all has applied what the leader has committed */
    uint64_t since_ns;  /* at the earliest, when a fault last began or ended */
    uint64_t before_ns; /* how long they had lagged by then */
    bool skipped;       /* they threw entries away, and so never will */
};

struct lag followers_lag(const struct measures *measures, const struct cluster_state *cluster);

/* Times in which the state machine of a node stalled while the node led, or held a request. */
struct apply_stalls {
    uint32_t long_count; /* of more than LONG_WAIT_NS */
    uint32_t node;       /* of the longest */
    uint64_t from_ns, length_ns;
    uint64_t long_ns;     /* the long ones together; those of several nodes at once count once */
    uint64_t long_end_ns; /* of the last long one */
};

/* Only for a scenario that has `stalls_apply`. One that lasts counts up to now. */
struct apply_stalls apply_stalls_of(const struct measures *measures,
                                    const struct cluster_state *cluster);

#endif
