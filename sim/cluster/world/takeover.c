#include "sim/cluster/world/takeover.h"

/* Nomad's RPCHoldTimeout. A command that is held looks again within a sixteenth of it. */
#define HOLD_NS (5 * NS_PER_S)
#define LOOK_NS (HOLD_NS / 16)

/* The leader asks all members for their statistics. It does not wait for those that gossip has
 * declared dead, and a refused connection does not end its wait. */
static uint64_t roll_call_ns(const struct world *world, const struct node *leader)
{
    const struct cluster_state *cluster = &world->state;
    uint64_t limit_ns = leader->state.host.takeover_ns, longest_ns = 0;
    uint32_t own = leader->state.id;
    for (uint32_t id = 1; id <= cluster->node_count; id++) {
        if (id == own || !members_have(leader->state.view->members, id) ||
            world->nodes[id].seat.gone)
            continue;
        if (!node_runs(cluster, id) || !link_up(cluster, own, id) || !link_up(cluster, id, own))
            return limit_ns;
        longest_ns = max_u64(longest_ns, round_trip_ns(cluster->scenario, own, id));
    }
    return min_u64(longest_ns, limit_ns);
}

/* A leader that commits nothing holds commands only for a while: they cannot succeed anyway. */
static void see(void *state, const struct cluster_state *cluster, const struct record *record)
{
    struct world *world = state;
    struct node *node = &world->nodes[record->node];
    if (record->kind == RECORD_BECAME_LEADER) {
        node->takeover = (struct takeover){.ready_ns = cluster->now_ns + HOLD_NS};
    } else if (node->state.role == RAFT_LEADER && !node->takeover.committed) {
        node->takeover = (struct takeover){.committed = true,
                                           .ready_ns = cluster->now_ns + roll_call_ns(world, node)};
    }
}

void takeover_start(struct world *world, struct node *node)
{
    node->takeover = (struct takeover){.committed = false};
    if (!world->any_takeover)
        cluster_subscribe(&world->state, KINDS(RECORD_BECAME_LEADER, RECORD_COMMITTED),
                          (struct subscription){.observe = see, .state = world});
    world->any_takeover = true;
}

bool takeover_holds(struct world *world, const struct node *node, const struct event *event)
{
    const struct node *leader = node->lead ? &world->nodes[node->lead] : NULL;
    uint64_t now_ns = world->state.now_ns;
    if (!leader || leader->state.role != RAFT_LEADER || now_ns >= leader->takeover.ready_ns)
        return false;
    uint64_t bits = chance_draw(rng_key(world->seed, RNG_HOLD, event->number, 0), now_ns);
    queue_push(&world->queue, now_ns + chance_between(bits, 1, LOOK_NS), *event);
    return true;
}
