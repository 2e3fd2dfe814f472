#include "sim/cluster/actions/fields.h"

static void shut_down_nodes(struct world *world, struct deed *fault)
{
    deed_each(world, fault, node_shut_down);
}

static void restart_nodes(struct world *world, struct deed *fault)
{
    const struct restart_params *stop = fault->params;
    for (uint32_t id = raft_set_next(&fault->nodes, 0); id; id = raft_set_next(&fault->nodes, id))
        node_start_up(world, id, stop->set);
}

const struct action action_stop = {
    .name = "stop",
    .help = "shuts the node down with SIGTERM. A broker first hands over the partitions that it "
            "leads. A Raft leader transfers leadership if stop_hands_over is set. The node leaves "
            "the cluster if stop_leaves is set",
    .example = "{\"node\": \"leader\", \"for\": \"5s\"}",
    .ends_by = "restarting the node from its disk",
    .effects = EFFECT(SHUTS_DOWN) | EFFECT(KEEPS_DOWN),
    .cause = CAUSE_CRASH,
    .traits = ACTION_LIVE,
    .no_effect = NO_EFFECT_ALREADY_DOWN,
    .fields = restart_fields,
    .params_size = sizeof(struct restart_params),
    .acts = keeps_node_down,
    .begin = shut_down_nodes,
    .end = restart_nodes,
};
