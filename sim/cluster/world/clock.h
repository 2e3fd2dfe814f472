/* A node's own clock: it may be set off, run fast or slow, and jump, but never goes back. */
#ifndef SIM_CLUSTER_WORLD_CLOCK_H
#define SIM_CLUSTER_WORLD_CLOCK_H

#include "sim/cluster/world/world.h"

/* Sets the clock for the start of the run: offset and drift of the plan. */
void clock_open(struct world *world, struct node *node);

/* A new process does not know that the clock was set back, so its timers run. */
void clock_restart(struct world *world, struct node *node);

/* What a clock that drifts shows now. */
uint64_t clock_drifted(const struct world *world, const struct clock *clock);

/* What the node's clock shows now. */
static inline uint64_t clock_own(struct world *world, struct node *node)
{
    struct clock *clock = &node->state.clock;
    uint64_t own = clock->ppm == 0 ? clock->base_own_ns + (world->state.now_ns - clock->base_ns)
                                   : clock_drifted(world, clock);
    if (own > clock->highest_own_ns)
        clock->highest_own_ns = own;
    return clock->highest_own_ns;
}

/* What the node's Raft sees: no time passes while its host's loop is blocked. */
static inline uint64_t clock_raft(struct world *world, struct node *node)
{
    uint64_t own = node->state.blocked ? node->blocked_own_ns : clock_own(world, node);
    return own + node->raft_ahead_ns;
}

/* Gives the input the time of clock_raft, and how far that is behind the machine's clock, which
 * runs on while the process is paused. Reads the clock only once, because every step needs this. */
static inline void clock_stamp(struct world *world, struct node *node, struct raft_input *input)
{
    uint64_t own = clock_own(world, node);
    input->now_ns = (node->state.blocked ? node->blocked_own_ns : own) + node->raft_ahead_ns;
    input->behind_ns = own + node->state.clock.skipped_ns - input->now_ns;
}

/* The first simulated time, not before now, at which the clock shows `own_ns`; at most NS_MAX. */
uint64_t clock_when(const struct world *world, const struct node *node, uint64_t own_ns);

/* Where the node's ticks fall on its own clock, for a phase counted from simulated time 0. */
uint64_t clock_phase(uint64_t phase_ns, uint64_t tick_ns);

/* How many ticks have fallen since its clock showed `own_ns` and never happened: all but the one
 * that a ticker keeps for its late reader (Go's time.Ticker). A node that makes them up in a burst
 * keeps 150,000, four hours of etcd's: the heartbeats of more would not fit into the queue. */
uint64_t clock_missed_ticks(struct world *world, struct node *node, uint64_t own_ns);
/* Sets the clock back by those missed since then. */
void clock_skip_ticks(struct world *world, struct node *node, uint64_t own_ns);

#endif
