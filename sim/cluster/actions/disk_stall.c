#include "sim/cluster/actions/fields.h"
#include "sim/cluster/brokers/state.h"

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

/* A stall that outlasts an earlier one takes over the writes that were already hanging. */
static bool holds_up_write(const struct world *world, const struct deed *fault)
{
    const struct brokers *brokers = brokers_of(&world->state);
    for (uint32_t id = 0; (id = raft_set_next(&fault->nodes, id));) {
        const struct node *node = &world->nodes[id];
        bool overdue = node->state.disk.overdue || node->database.overdue ||
                       (brokers && brokers->items[id].disk.overdue);
        if (overdue && is_first_on_running_node(world, fault, id))
            return true;
    }
    return false;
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
    .acts = holds_up_write,
    .begin = begin,
    .end = end,
};
