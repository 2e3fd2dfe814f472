#include "sim/cluster/actions/fields.h"

static void begin(struct world *world, struct deed *deed)
{
    for (uint32_t id = raft_set_next(&deed->nodes, 0); id; id = raft_set_next(&deed->nodes, id)) {
        struct node *node = &world->nodes[id];
        if (!node->state.disk.tear)
            node->tears_by = deed->number + 1;
        node->state.disk.tear = true;
    }
}

const struct action action_disk_tear = {
    .name = "disk-tear",
    .help = "the node's next crash causes a torn write: only half of the oldest pending write "
            "reaches the disk",
    .example = "{\"node\": \"follower\"}",
    .effects = EFFECT(DAMAGES_PENDING),
    .no_effect = NO_EFFECT_NO_CRASH,
    .fields = node_fields,
    .params_size = sizeof(struct node_params),
    .begin = begin,
};
