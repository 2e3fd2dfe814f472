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

/* A fault that outlasts an earlier one keeps down the node whose write had already failed. */
static bool prevents_restart(const struct world *world, const struct deed *fault)
{
    for (uint32_t id = 0; (id = raft_set_next(&fault->nodes, id));)
        if (world->nodes[id].state.disk.full_down &&
            is_first_on_node(world, fault, id, EFFECT(FAILS_WRITES)))
            return true;
    return false;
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
    .acts = prevents_restart,
    .begin = begin,
    .end = end,
};
