#include "sim/cluster/actions/fields.h"
#include "sim/cluster/world/repair.h"

struct reconnect {
    struct targets node;
};

static const struct field fields[] = {
    {.name = "node",
     .kind = FIELD_TARGETS,
     .offset = offsetof(struct reconnect, node),
     .help = "the nodes to reconnect; default: all nodes"},
    {0},
};

static bool begin(struct world *world, struct deed *deed)
{
    const struct reconnect *reconnect = deed->params;
    if (!repair_begin(world, deed, &reconnect->node))
        return false;
    repair_links_of_nodes(world, deed);
    return true;
}

const struct action action_reconnect = {
    .name = "reconnect",
    .help = "ends the node's isolation, and restores its links in a partition, cut or flap. Other "
            "nodes that are isolated stay so",
    .example = "{\"node\": \"n1\"}",
    .effects = EFFECT(HEALS),
    .repairs = EFFECT(PARTITIONS) | EFFECT(CUTS_LINKS) | EFFECT(FLAPS_LINKS),
    .no_effect = NO_EFFECT_NO_REPAIR,
    .traits = ACTION_LIVE | ACTION_RECONNECTS,
    .fields = fields,
    .params_size = sizeof(struct reconnect),
    .begin = begin,
};
