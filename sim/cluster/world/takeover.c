#include "sim/cluster/world/takeover.h"

#include "sim/cluster/world/call.h"

/* Nomad's RPCHoldTimeout. A command that is held looks again within a sixteenth of it. */
#define HOLD_NS (5 * NS_PER_S)
#define LOOK_NS (HOLD_NS / 16)

static bool can_talk(const struct cluster_state *cluster, uint32_t own, uint32_t id)
{
    return node_runs(cluster, id) && link_up(cluster, own, id) && link_up(cluster, id, own);
}

/* Do the commands that it has forwarded hang? A process that has ended resets their connection. */
static bool proxied_hang(const struct world *world, const struct node *node)
{
    uint32_t id = node->takeover.proxied_to;
    return node->state.host.awaits_proxied && id && !can_talk(&world->state, node->state.id, id) &&
           (world->nodes[id].state.running || world->nodes[id].unpowered > 0);
}

/* Has the member restarted since the node last used its connection to it? Nodes that start within a
 * second have none yet. */
static bool is_stale(const struct world *world, const struct node *node, uint32_t id)
{
    const struct node *member = &world->nodes[id];
    bool renewed =
        id == node->takeover.proxied_to && member->state.incarnation == node->takeover.incarnation;
    return member->state.incarnation > 1 && !renewed &&
           member->started_ns > node->takeover.led_ns &&
           member->started_ns > node->started_ns + NS_PER_S;
}

/* The leader asks all members for their statistics. It does not wait for those that gossip has
 * declared dead, and an error does not end its wait: neither a refused connection, nor the closed
 * stream to a member that has restarted. */
static uint64_t roll_call_ns(const struct world *world, const struct node *leader)
{
    const struct cluster_state *cluster = &world->state;
    uint64_t limit_ns = leader->state.host.takeover_ns, longest_ns = 0;
    uint32_t own = leader->state.id;
    for (uint32_t id = 1; id <= cluster->node_count; id++) {
        if (id == own || !members_have(leader->state.view->members, id) ||
            world->nodes[id].seat.gone)
            continue;
        if (is_stale(world, leader, id) || !can_talk(cluster, own, id))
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
    struct takeover *takeover = &node->takeover;
    if (!has_takeover(&node->state.host))
        return;
    if (record->kind == RECORD_BECAME_LEADER) {
        takeover->committed = false;
        takeover->ready_ns = cluster->now_ns + HOLD_NS;
    } else if (node->state.role == RAFT_LEADER && !takeover->committed) {
        takeover->committed = true;
        takeover->ready_ns = max_u64(cluster->now_ns + roll_call_ns(world, node),
                                     proxied_hang(world, node) ? takeover->proxied_ns : 0);
        takeover->proxied_to = RAFT_NONE;
    }
    if (node->state.role == RAFT_LEADER && takeover->committed) {
        takeover->led_ns = cluster->now_ns;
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

static void note_forwarding(struct world *world, struct node *node, uint64_t command)
{
    struct takeover *takeover = &node->takeover;
    if (node->lead) {
        takeover->proxied_to = node->lead;
        takeover->incarnation = world->nodes[node->lead].state.incarnation;
    }
    uint64_t expires_ns = world->state.calls ? call_at(&world->state, command)->expires_ns : NS_MAX;
    if (expires_ns != NS_MAX)
        takeover->proxied_ns = max_u64(takeover->proxied_ns, expires_ns);
}

bool takeover_holds(struct world *world, struct node *node, const struct event *event,
                    uint64_t command)
{
    const struct node *leader = node->lead ? &world->nodes[node->lead] : NULL;
    uint64_t now_ns = world->state.now_ns;
    if (!has_takeover(&node->state.host))
        return false;
    if (node != leader)
        note_forwarding(world, node, command);
    if (!leader)
        return proxied_hang(world, node);
    if (leader->state.role != RAFT_LEADER || now_ns >= leader->takeover.ready_ns)
        return false;
    uint64_t bits = chance_draw(rng_key(world->seed, RNG_HOLD, event->number, 0), now_ns);
    queue_push(&world->queue, now_ns + chance_between(bits, 1, LOOK_NS), *event);
    return true;
}
