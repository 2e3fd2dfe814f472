#include "sim/cluster/actions/fields.h"
#include "sim/cluster/world/repair.h"

static const struct field fields[] = {
    {.name = "node",
     .kind = FIELD_TARGETS,
     .offset = offsetof(struct node_params, node),
     .help = "the nodes to resume; default: all nodes",
     .omitted = "all"},
    {0},
};

static void begin(struct world *world, struct deed *deed)
{
    repair_nodes(world, deed, 0);
}

const struct action action_resume = {
    .name = "resume",
    .help = "ends the node's pause",
    .example = "{\"node\": \"n1\"}",
    .effects = EFFECT(HEALS),
    .repairs = EFFECT(PAUSES),
    .no_effect = NO_EFFECT_NO_REPAIR,
    .traits = ACTION_LIVE,
    .fields = fields,
    .params_size = sizeof(struct node_params),
    .begin = begin,
};
