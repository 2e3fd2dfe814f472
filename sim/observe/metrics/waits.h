/* Queries for lagging followers (followers.c) and stalled state machines (apply_stalls.c). */
#ifndef SIM_OBSERVE_METRICS_WAITS_H
#define SIM_OBSERVE_METRICS_WAITS_H

#include "sim/observe/measure/service.h"

/* The members that are connected to the leader but have not applied all that they should have. */
struct lag {
    uint32_t count; /* the number of lagging members */
    /* The lagging member with the lowest id. It is 0 if the members have applied the same entries,
     * but none has applied the leader's latest commits. */
    uint32_t node;
    uint64_t since_ns;  /* when the lag began, or when a fault restarted its measurement */
    uint64_t before_ns; /* after such a restart, how long the lag had lasted before; otherwise 0 */
    bool skipped;       /* they dropped committed entries unapplied, and will never apply them */
};

struct lag followers_lag(const struct measures *measures, const struct cluster_state *cluster);

/* A voter that starts begins a catch-up, which is finished once it has applied all that any node
 * had applied by then. This is a series of catch-ups that were each interrupted by a crash. */
struct restart_loop {
    uint32_t node, count;
    uint64_t from_ns, to_ns;
};

/* Returns the run's longest such series. */
struct restart_loop followers_restart_loop(const struct measures *measures);

/* A summary of the state machine stalls on nodes that were leader or had a pending request. */
struct apply_stalls {
    uint32_t long_count; /* the number of stalls longer than LONG_WAIT_NS */
    uint32_t node;       /* the node with the longest stall */
    uint64_t from_ns, length_ns;
    uint64_t long_ns;     /* total time of the long stalls; overlaps count once */
    uint64_t long_end_ns; /* when the last long stall ended */
};

/* Returns the state machine stalls that have affected clients so far, counting unfinished ones up
 * to now. Call it only if scenario->stalls_apply is set. */
struct apply_stalls apply_stalls_of(const struct measures *measures,
                                    const struct cluster_state *cluster);

#endif
