#include "sim/cluster/actions/fields.h"
#include "sim/cluster/world/transport.h"

static bool aim(struct world *world, struct deed *deed)
{
    if (!deed_aim_as_given(world, deed))
        return false;
    deed->to = deed->nodes;
    for (uint32_t id = 1; id <= world->state.node_count; id++)
        raft_set_add(&deed->from, id);
    return true;
}

static void restart_with_new_address(struct world *world, struct deed *deed)
{
    deed_each(world, deed, node_take_down);
    deed_each(world, deed, transport_change_address);
    deed_each(world, deed, node_let_up);
}

/* Drops connection attempts, because nothing listens at the old address. */
static void drop_dial_to_old_address(const struct deed *fault, const struct raft_message *message,
                                     struct fate *fate)
{
    (void)fault;
    (void)message;
    if (fate->dials)
        fate->copies = 0;
}

const struct action action_new_address = {
    .name = "new-address",
    .help = "the node restarts with a new address, and its peers keep dialing the old address (TCP "
            "only)",
    .example = "{\"node\": \"follower\", \"for\": \"5s\"}",
    .ends_by = "giving the peers the new address",
    .effects = EFFECT(KILLS) | EFFECT(CHANGES_ADDRESS) | EFFECT(BLOCKS_DIALS),
    .cause = CAUSE_CRASH,
    .traits = ACTION_NEEDS_TCP,
    .fields = node_fields,
    .params_size = sizeof(struct node_params),
    .aim = aim,
    .begin = restart_with_new_address,
    .on_send = drop_dial_to_old_address,
};
