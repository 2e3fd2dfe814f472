#include "sim/cluster/actions/fields.h"

struct disk_lose {
    struct targets node;
};

static const struct field fields[] = {NODE_FIELD(struct disk_lose), {0}};

static bool begin(struct world *world, struct deed *deed)
{
    const struct disk_lose *lose = deed->params;
    if (!deed_aim(world, deed, &lose->node) || !deed_begin(world, deed, HARMS_NOBODY))
        return false;
    for (uint32_t id = raft_set_next(&deed->nodes, 0); id; id = raft_set_next(&deed->nodes, id)) {
        struct node *node = &world->nodes[id];
        if (!node->state.disk.lose)
            node->loses_by = deed->number + 1;
        node->state.disk.lose = true;
    }
    return true;
}

const struct action action_disk_lose = {
    .name = "disk-lose",
    .help = "the node's next crash loses some of its pending writes, starting with the newest",
    .example = "{\"node\": \"follower\"}",
    .effects = EFFECT(DAMAGES_PENDING),
    .no_effect = NO_EFFECT_NO_CRASH,
    .fields = fields,
    .params_size = sizeof(struct disk_lose),
    .begin = begin,
};
