#include "sim/cluster/world/members.h"

#include "sim/cluster/world/autopilot.h"
#include "sim/cluster/world/effect.h"

/* How often it is looked whether the change was made; every so many times the leader is asked
 * again, for it may have refused, being busy with another change, or lost its office. */
#define LOOK_NS (100 * NS_PER_MS)
enum { LOOKS_AN_ASKING = 10 };

void members_ask(struct world *world, struct deed *deed,
                 bool (*next)(const struct world *world, const struct deed *deed,
                              struct raft_change *change))
{
    struct raft_change change = {.transition = RAFT_TRANSITION_AUTO};
    if (deed->turns == 0)
        deed_each(world, deed, autopilot_forget);
    if (!next(world, deed, &change)) {
        deed_end(world, deed->number);
        return;
    }
    took_effect(deed);
    uint32_t leader = cluster_leader(&world->state);
    if (deed->turns % LOOKS_AN_ASKING == 0 && leader)
        node_input(world, leader,
                   (struct raft_input){.kind = RAFT_PROPOSE, .value = raft_change_id(&change)});
    if (deed->turns % LOOKS_AN_ASKING != 0 || leader)
        deed->turns++;
    deed_wake_at(world, deed, world->state.now_ns + LOOK_NS);
}

void members_start(struct world *world, uint32_t id)
{
    struct node *node = &world->nodes[id];
    if (node->exited) {
        node->exited = false;
        node_let_up(world, id);
    }
    if (world->state.scenario->nodes[id].start != NODE_NEVER || node->added)
        return;
    node->added = true;
    node_let_up(world, id);
}
