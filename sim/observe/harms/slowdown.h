/* Recognises a lasting slowdown that a scenario injects in pieces. A slowdown is a fault that
 * delays or loses single messages, writes or steps, so it may depose a leader at any time while it
 * lasts. */
#ifndef SIM_OBSERVE_HARMS_SLOWDOWN_H
#define SIM_OBSERVE_HARMS_SLOWDOWN_H

#include "sim/cluster/hindrances.h"

static inline bool is_slowdown(const struct deed *fault)
{
    return action_does(fault->action, EFFECT(SLOWS_STEPS) | EFFECT(SLOWS_WRITES) |
                                          EFFECT(LOSES_PACKETS) | EFFECT(DROPS_MESSAGES) |
                                          EFFECT(DELAYS) | EFFECT(REORDERS));
}

/* Returns true if `piece` could have done what `fault` did: it is the same action, reaches all of
 * its nodes, links and message kinds, and is at least half as strong. */
bool slowdown_matches(const struct scenario *scenario, const struct deed *piece,
                      const struct deed *fault);

/* Returns true if pieces that match the fault behind `cause` lasted from `first` until `at_ns`.
 * A break counts only if it is longer than that fault took to hold up heartbeats. So a fault that
 * strikes as soon as it begins is new after any break, but rare stalls are not. */
bool slowdown_lasted(const struct cluster_state *cluster, const struct deed *first,
                     const struct hindrance *cause, uint64_t at_ns);

#endif
