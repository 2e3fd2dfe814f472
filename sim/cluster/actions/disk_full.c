#include "sim/cluster/actions/fields.h"

struct disk_full {
    struct targets node;
};

static const struct field fields[] = {NODE_FIELD(struct disk_full), {0}};

static bool begin(struct world *world, struct deed *deed)
{
    const struct disk_full *full = deed->params;
    if (!deed_aim(world, deed, &full->node) || !deed_begin(world, deed, STOPS_NODES))
        return false;
    for (uint32_t id = raft_set_next(&deed->nodes, 0); id; id = raft_set_next(&deed->nodes, id)) {
        world->nodes[id].state.disk.full++;
        disk_changed(world, id);
    }
    return true;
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
    .fields = fields,
    .params_size = sizeof(struct disk_full),
    .begin = begin,
    .end = end,
};
