#include "sim/cluster/actions/fields.h"

struct stop {
    struct targets node;
    struct option_changes *set;
};

static const struct field fields[] = {
    NODE_FIELD(struct stop),
    {.name = "set",
     .kind = FIELD_OPTIONS,
     .offset = offsetof(struct stop, set),
     .help = "Raft options to change when the node restarts"},
    {0},
};

static bool shut_down_nodes(struct world *world, struct deed *fault)
{
    const struct stop *stop = fault->params;
    if (!deed_aim(world, fault, &stop->node) || !deed_begin(world, fault, STOPS_NODES))
        return false;
    deed_each(world, fault, node_shut_down);
    return true;
}

static void restart_nodes(struct world *world, struct deed *fault)
{
    const struct stop *stop = fault->params;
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
    .fields = fields,
    .params_size = sizeof(struct stop),
    .acts = keeps_node_down,
    .begin = shut_down_nodes,
    .end = restart_nodes,
};
