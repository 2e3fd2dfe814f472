#include "sim/cluster/actions/fields.h"

static void begin(struct world *world, struct deed *deed)
{
    deed_each(world, deed, node_hold);
}

static void end(struct world *world, struct deed *deed)
{
    deed_each(world, deed, node_release);
}

static bool acts(const struct world *world, const struct deed *deed)
{
    for (uint32_t id = 0; (id = raft_set_next(&deed->nodes, id));)
        if (is_first_on_running_node(world, deed, id))
            return true;
    return false;
}

const struct action action_pause = {
    .name = "pause",
    .help = "freezes the node's process, which keeps its memory while incoming messages queue up",
    .example = "{\"node\": \"leader\", \"for\": \"5s\"}",
    .ends_by = "resuming",
    .effects = EFFECT(PAUSES),
    .cause = CAUSE_PAUSE,
    .traits = ACTION_LIVE | ACTION_BACKGROUND,
    .no_effect = NO_EFFECT_ALREADY_STOPPED,
    .fields = node_fields,
    .params_size = sizeof(struct node_params),
    .acts = acts,
    .begin = begin,
    .end = end,
};
