#include "sim/cluster/world/steps.h"

#define ELECTION_MESSAGES                                                                          \
    (RAFT_MSG_BIT(PREVOTE) | RAFT_MSG_BIT(PREVOTE_REPLY) | RAFT_MSG_BIT(VOTE) |                    \
     RAFT_MSG_BIT(VOTE_REPLY) | RAFT_MSG_BIT(TIMEOUT_NOW) | RAFT_MSG_BIT(BEGIN_EPOCH) |            \
     RAFT_MSG_BIT(END_EPOCH))

/* When an election begins, turns on the simulation of processing time for one election timeout. It
 * stays off otherwise, to keep the run fast. */
static void enable_step_costs(void *state, const struct cluster_state *cluster,
                              const struct record *record)
{
    struct world *world = state;
    (void)record;
    world->costly_steps = true;
    world->costly_until_ns = add_ns(cluster->now_ns, cluster->shortest_timeout_ns);
}

void steps_watch_elections(struct world *world)
{
    world->costly_until_ns = 0;
    cluster_subscribe(&world->state, KINDS(RECORD_CAMPAIGN, RECORD_TRANSFERRING),
                      (struct subscription){.observe = enable_step_costs, .state = world});
}

/* Draws how long a node takes to process this event. If has_election_step is set, only election
 * messages take time. That mode also turns world->costly_steps off once costly_until_ns has
 * passed. */
uint64_t step_cost_ns(struct world *world, const struct event *event, uint64_t bits)
{
    const struct scenario *scenario = world->state.scenario;
    if (!scenario->has_election_step)
        return distribution_sample(&scenario->step_time, bits);
    world->costly_steps = world->state.now_ns < world->costly_until_ns;
    if (event->kind != EVENT_DELIVER || !(ELECTION_MESSAGES >> event->packet->label.kind & 1))
        return 0;
    return distribution_sample(&scenario->election_step, bits);
}

uint64_t election_step_spread_ns(const struct scenario *scenario)
{
    const struct distribution *step = &scenario->election_step;
    step = step->hook ? distribution_unhooked(step) : step;
    uint64_t low_ns = distribution_sample(step, UINT64_MAX / 20);
    uint64_t high_ns = distribution_sample(step, UINT64_MAX / 20 * 19);
    return max_u64(low_ns, high_ns) - min_u64(low_ns, high_ns); /* a mixture is not in order */
}
