#include "sim/cluster/actions/fields.h"

static void begin(struct world *world, struct deed *deed)
{
    for (uint32_t id = raft_set_next(&deed->nodes, 0); id; id = raft_set_next(&deed->nodes, id)) {
        world->nodes[id].state.disk.lies++;
        disk_changed(world, id);
    }
}

static void end(struct world *world, struct deed *deed)
{
    for (uint32_t id = raft_set_next(&deed->nodes, 0); id; id = raft_set_next(&deed->nodes, id)) {
        if (--world->nodes[id].state.disk.lies == 0)
            disk_settle(world, id);
        disk_changed(world, id);
    }
}

const struct action action_disk_lie = {
    .name = "disk-lie",
    .help = "the disk acknowledges writes without making them durable, so a crash during the fault "
            "loses them",
    .example = "{\"node\": \"follower\", \"for\": \"5s\"}",
    .ends_by = "making the writes durable",
    .effects = EFFECT(FAKES_DURABILITY),
    .cause = CAUSE_DISK,
    .no_effect = NO_EFFECT_NO_WRITE,
    .fields = node_fields,
    .params_size = sizeof(struct node_params),
    .begin = begin,
    .end = end,
};
