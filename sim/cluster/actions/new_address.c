#include "sim/cluster/actions/fields.h"
#include "sim/cluster/world/transport.h"

struct new_address {
    struct targets node;
};

static const struct field fields[] = {NODE_FIELD(struct new_address), {0}};

static bool restart_with_new_address(struct world *world, struct deed *fault)
{
    const struct new_address *address = fault->params;
    if (!deed_aim(world, fault, &address->node))
        return false;
    fault->to = fault->nodes;
    for (uint32_t id = 1; id <= world->state.node_count; id++)
        raft_set_add(&fault->from, id);
    if (!deed_begin(world, fault, STOPS_NODES))
        return false;
    deed_each(world, fault, node_take_down);
    deed_each(world, fault, transport_change_address);
    deed_each(world, fault, node_let_up);
    return true;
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
    .fields = fields,
    .params_size = sizeof(struct new_address),
    .begin = restart_with_new_address,
    .on_send = drop_dial_to_old_address,
};
