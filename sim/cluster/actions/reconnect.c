#include "sim/cluster/actions/fields.h"
#include "sim/cluster/world/repair.h"

static const struct field fields[] = {
    {.name = "node",
     .kind = FIELD_TARGETS,
     .offset = offsetof(struct node_params, node),
     .help = "the nodes to reconnect; default: all nodes",
     .omitted = "all"},
    {0},
};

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
    .params_size = sizeof(struct node_params),
    .begin = repair_links_of_nodes,
};
