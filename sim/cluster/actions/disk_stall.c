#include "sim/cluster/actions/fields.h"

struct disk_stall {
    struct targets node;
    struct blocking blocking;
};

static const struct field fields[] = {
    NODE_FIELD(struct disk_stall),
    BLOCKING_FIELD(struct disk_stall),
    {0},
};

static void begin(struct world *world, struct deed *deed)
{
    const struct disk_stall *stall = deed->params;
    for (uint32_t id = raft_set_next(&deed->nodes, 0); id; id = raft_set_next(&deed->nodes, id)) {
        world->nodes[id].state.disk.stalls++;
        blocking_begin(&stall->blocking, &world->nodes[id].state.disk);
        disk_changed(world, id);
    }
}

static void end(struct world *world, struct deed *deed)
{
    const struct disk_stall *stall = deed->params;
    for (uint32_t id = raft_set_next(&deed->nodes, 0); id; id = raft_set_next(&deed->nodes, id)) {
        world->nodes[id].state.disk.stalls--;
        blocking_end(&stall->blocking, &world->nodes[id].state.disk);
        disk_changed(world, id);
    }
}

const struct action action_disk_stall = {
    .name = "disk-stall",
    .help = "the node's disk writes hang",
    .example = "{\"node\": \"leader\", \"for\": \"5s\"}",
    .ends_by = "completing the writes",
    .effects = EFFECT(HANGS_WRITES),
    .cause = CAUSE_DISK,
    .traits = ACTION_LIVE | ACTION_BACKGROUND,
    .no_effect = NO_EFFECT_NO_WRITE,
    .fields = fields,
    .params_size = sizeof(struct disk_stall),
    .begin = begin,
    .end = end,
};
