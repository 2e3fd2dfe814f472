#include "sim/cluster/actions/fields.h"

static void begin(struct world *world, struct deed *deed)
{
    const struct restart_params *wipe = deed->params;
    for (uint32_t id = raft_set_next(&deed->nodes, 0); id; id = raft_set_next(&deed->nodes, id)) {
        node_take_down(world, id);
        node_wipe(world, id);
        node_change(world, id, wipe->set);
        node_let_up(world, id);
    }
}

const struct action action_wipe = {
    .name = "wipe",
    .help = "kills the node, erases its disk and restarts it immediately",
    .example = "{\"node\": \"follower\"}",
    .effects = EFFECT(KILLS) | EFFECT(ERASES_DISK),
    .cause = CAUSE_CRASH,
    .traits = ACTION_LIVE,
    .fields = restart_fields,
    .params_size = sizeof(struct restart_params),
    .begin = begin,
};
