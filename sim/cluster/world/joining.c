#include "sim/cluster/world/joining.h"

#include "sim/cluster/world/node.h"

static bool runs_in_wrong_role(const struct node *node)
{
    return node->state.running && node->state.backend.needs_join_role &&
           node->started_as_learner != node->joins_as_learner;
}

void joining_note_roles(struct world *world, const struct raft_members *members)
{
    for (uint32_t id = 1; id <= world->state.node_count; id++) {
        struct node *node = &world->nodes[id];
        if (!members_have(members, id) || members_have(&world->state.members, id))
            continue;
        node->joins_as_learner = !members_vote(members, id);
        /* Another node's step is in progress, so the restart must wait for an event. */
        if (runs_in_wrong_role(node))
            queue_push(&world->queue, world->state.now_ns,
                       (struct event){.kind = EVENT_JOIN, .node = id});
    }
}

void joining_restart(struct world *world, uint32_t id)
{
    if (!runs_in_wrong_role(&world->nodes[id]))
        return;
    node_take_down(world, id);
    node_let_up(world, id);
}
