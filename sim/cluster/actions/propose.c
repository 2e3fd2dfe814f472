#include "sim/cluster/actions/fields.h"

struct propose {
    struct targets node;
    uint64_t count; /* 0: not given */
    uint64_t bytes;
};

static const struct field fields[] = {
    {.name = "node",
     .kind = FIELD_TARGETS,
     .offset = offsetof(struct propose, node),
     .help = "the node that receives the commands; default: leader",
     .omitted = "leader"},
    {.name = "count",
     .kind = FIELD_COUNT,
     .offset = offsetof(struct propose, count),
     .low = 1,
     .high = 1000000,
     .help = "number of commands; default: 1"},
    {.name = "size",
     .kind = FIELD_SPECIAL,
     .read = bind_command_size,
     .schema = "size",
     .offset = offsetof(struct propose, bytes),
     .help = "size of each command, such as \"1MB\"; default: negligible"},
    {0},
};

static bool aim(struct world *world, struct deed *deed)
{
    const struct propose *propose = deed->params;
    const struct targets leader = {1, &(struct target){.kind = TARGET_LEADER}};
    return propose->node.count ? deed_aim_running(world, deed) : deed_aim(world, deed, &leader);
}

static void begin(struct world *world, struct deed *deed)
{
    const struct propose *propose = deed->params;
    uint64_t count = propose->count ? propose->count : 1;
    for (uint64_t i = 0; i < count && !queue_was_full(&world->queue); i++)
        for (uint32_t id = raft_set_next(&deed->nodes, 0); id; id = raft_set_next(&deed->nodes, id))
            node_propose(world, id, propose->bytes);
}

const struct action action_propose = {
    .name = "propose",
    .help = "submits new commands to the node",
    .example = "{\"node\": \"leader\", \"count\": 10}",
    .effects = EFFECT(PROPOSES),
    .fields = fields,
    .params_size = sizeof(struct propose),
    .aim = aim,
    .begin = begin,
};
