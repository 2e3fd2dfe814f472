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

static void begin(struct world *world, struct deed *deed)
{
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
