#include "sim/cluster/actions/fields.h"

static void begin(struct world *world, struct deed *deed)
{
    for (uint32_t id = raft_set_next(&deed->nodes, 0); id; id = raft_set_next(&deed->nodes, id)) {
        struct node *node = &world->nodes[id];
        if (!node->state.disk.lose)
            node->loses_by = deed->number + 1;
        node->state.disk.lose = true;
    }
}

const struct action action_disk_lose = {
    .name = "disk-lose",
    .help = "the node's next crash loses some of its pending writes, starting with the newest",
    .example = "{\"node\": \"follower\"}",
    .effects = EFFECT(DAMAGES_PENDING),
    .no_effect = NO_EFFECT_NO_CRASH,
    .fields = node_fields,
    .params_size = sizeof(struct node_params),
    .begin = begin,
};
