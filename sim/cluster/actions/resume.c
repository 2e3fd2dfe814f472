#include "sim/cluster/actions/fields.h"
#include "sim/cluster/world/repair.h"

struct resume {
    struct targets node;
};

static const struct field fields[] = {
    {.name = "node",
     .kind = FIELD_TARGETS,
     .offset = offsetof(struct resume, node),
     .help = "the nodes to resume; default: all nodes"},
    {0},
};

static bool begin(struct world *world, struct deed *deed)
{
    const struct resume *resume = deed->params;
    if (!repair_begin(world, deed, &resume->node))
        return false;
    repair_nodes(world, deed, 0);
    return true;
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
    .params_size = sizeof(struct resume),
    .begin = begin,
};
