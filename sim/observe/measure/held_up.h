/* Ranks what held up a leader. A node depends on itself, its disk, its link and its clock, and the
 * longest of their hindrances (hindrances.h) takes the blame, whether it comes from a fault or from
 * the scenario's own hardware. A fault that was only in effect is never blamed. */
#ifndef SIM_OBSERVE_MEASURE_HELD_UP_H
#define SIM_OBSERVE_MEASURE_HELD_UP_H

#include "sim/cluster/hindrances.h"

/* Returns what held up the node's process or disk longest. */
struct hindrance what_held_up_node(const struct cluster_state *cluster,
                                   const struct hindrance_query *query, uint32_t node);
/* Returns what kept the query's leader longest from the `needed` followers that were held up least.
 * So a fault of a follower that the leader could do without is no cause. */
struct hindrance what_held_up_quorum(const struct cluster_state *cluster,
                                     const struct hindrance_query *query, struct raft_set followers,
                                     uint32_t needed);
/* Returns why the timeout with which `watcher` waits for the query's leader has expired now. */
struct hindrance what_caused_timeout(const struct cluster_state *cluster,
                                     const struct hindrance_query *query, uint32_t watcher);

static inline bool is_clock_hindrance(const struct hindrance *hindrance)
{
    return hindrance->kind == HINDRANCE_FAST_CLOCK || hindrance->kind == HINDRANCE_SLOW_CLOCK;
}

/* Returns true if a fault caused the hindrance, and it matters for a timeout or wait this long. */
static inline bool is_noticeable_fault(const struct hindrance *hindrance, uint64_t timeout_ns)
{
    return hindrance->fault && hindrance->length_ns >= noticeable_hindrance_ns(timeout_ns);
}

#endif
