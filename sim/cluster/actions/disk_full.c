#include "sim/cluster/actions/fields.h"

static void begin(struct world *world, struct deed *deed)
{
    for (uint32_t id = raft_set_next(&deed->nodes, 0); id; id = raft_set_next(&deed->nodes, id)) {
        world->nodes[id].state.disk.full++;
        disk_changed(world, id);
    }
}

static void end(struct world *world, struct deed *deed)
{
    for (uint32_t id = raft_set_next(&deed->nodes, 0); id; id = raft_set_next(&deed->nodes, id)) {
        world->nodes[id].state.disk.full--;
        disk_changed(world, id);
    }
}

const struct action action_disk_full = {
    .name = "disk-full",
    .help = "the node's next disk write fails, and the node exits",
    .example = "{\"node\": \"follower\", \"for\": \"5s\"}",
    .ends_by = "freeing disk space and restarting the node",
    .effects = EFFECT(FAILS_WRITES),
    .cause = CAUSE_DISK,
    .no_effect = NO_EFFECT_NO_WRITE,
    .fields = node_fields,
    .params_size = sizeof(struct node_params),
    .begin = begin,
    .end = end,
};
