#include "sim/cluster/actions/fields.h"
#include "sim/cluster/world/repair.h"

struct restart {
    struct targets node;
    struct option_changes *set;
};

static const struct field fields[] = {
    NODE_FIELD(struct restart),
    {.name = "set",
     .kind = FIELD_OPTIONS,
     .offset = offsetof(struct restart, set),
     .help = "Raft options to change when the node restarts"},
    {0},
};

/* Running nodes restart one after the other, so a list is never down at once. The others start when
 * the faults that keep them down end. */
static bool begin(struct world *world, struct deed *deed)
{
    const struct restart *restart = deed->params;
    if (!deed_aim(world, deed, &restart->node) || !deed_begin(world, deed, STOPS_NODES))
        return false;
    for (uint32_t id = raft_set_next(&deed->nodes, 0); id; id = raft_set_next(&deed->nodes, id)) {
        node_take_down(world, id);
        node_change(world, id, restart->set);
        node_let_up(world, id);
        if (world->nodes[id].state.running || world->nodes[id].starting)
            took_effect(deed);
    }
    repair_nodes(world, deed, 0);
    return true;
}

const struct action action_restart = {
    .name = "restart",
    .help = "starts the node from its disk, which ends its crash or stop. A node that is running "
            "is killed first",
    .example = "{\"node\": \"leader\"}",
    .effects = EFFECT(KILLS),
    .repairs = EFFECT(KILLS) | EFFECT(SHUTS_DOWN) | EFFECT(KEEPS_DOWN),
    .no_effect = NO_EFFECT_STAYS_DOWN,
    .cause = CAUSE_CRASH,
    .traits = ACTION_LIVE,
    .fields = fields,
    .params_size = sizeof(struct restart),
    .begin = begin,
};
