#include "sim/cluster/actions/fields.h"
#include "sim/cluster/world/members.h"

static bool next(const struct world *world, const struct deed *deed, struct raft_change *change)
{
    for (uint32_t id = raft_set_next(&deed->nodes, 0); id; id = raft_set_next(&deed->nodes, id)) {
        if (!members_have(&world->state.members, id))
            continue;
        change->steps[change->count++] = (struct raft_step){RAFT_REMOVE, id};
        return true;
    }
    return false;
}

static void wake(struct world *world, struct deed *deed)
{
    members_ask(world, deed, next);
}

/* An operator removes a node to be sure, even where the cluster may have done so by itself. */
static enum no_effect why_nodes_are_gone(const struct world *world, const struct deed *deed)
{
    enum no_effect reason = NO_EFFECT_ALREADY_LEFT;
    for (uint32_t id = 0; (id = raft_set_next(&deed->nodes, id));) {
        if (world->state.nodes[id]->departure == DEPARTURE_OPERATOR)
            return NO_EFFECT_NO_MEMBER;
        if (world->state.nodes[id]->departure == DEPARTURE_DEAD)
            reason = NO_EFFECT_REMOVED_AS_DEAD;
    }
    return reason;
}

static void begin(struct world *world, struct deed *deed)
{
    if (deed->no_effect)
        deed->no_effect = why_nodes_are_gone(world, deed);
    deed_wake_at(world, deed, world->state.now_ns);
}

const struct action action_remove_node = {
    .name = "remove-node",
    .help = "removes the node from the cluster. Its process keeps running and may not learn of the "
            "removal",
    .example = "{\"node\": \"follower\"}",
    .ends_by = "completing the membership change",
    .effects = EFFECT(REMOVES_MEMBER),
    .inputs = 1u << RAFT_CONFIGURE,
    .cause = CAUSE_REMOVAL,
    .traits = ACTION_LIVE,
    .no_effect = NO_EFFECT_NO_MEMBER,
    .fields = node_fields,
    .params_size = sizeof(struct node_params),
    .begin = begin,
    .wake = wake,
};
