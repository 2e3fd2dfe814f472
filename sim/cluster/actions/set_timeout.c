#include "sim/cluster/actions/fields.h"

struct set_timeout {
    struct targets node;
    uint64_t to_ns;
};

static const struct field fields[] = {
    NODE_FIELD(struct set_timeout),
    {.name = "to",
     .kind = FIELD_DURATION,
     .offset = offsetof(struct set_timeout, to_ns),
     .required = true,
     .help = "the new timeout, rounded up to whole ticks. It applies until the node picks its next "
             "random timeout"},
    {0},
};

static void begin(struct world *world, struct deed *deed)
{
    const struct set_timeout *timeout = deed->params;
    for (uint32_t id = raft_set_next(&deed->nodes, 0); id; id = raft_set_next(&deed->nodes, id)) {
        uint64_t unit_ns = world->nodes[id].state.options.tick_ns;
        uint64_t units = unit_ns ? (timeout->to_ns + unit_ns - 1) / unit_ns : timeout->to_ns;
        node_input(world, id, (struct raft_input){.kind = RAFT_SET_TIMEOUT, .value = units});
    }
}

const struct action action_set_timeout = {
    .name = "set-timeout",
    .help = "overrides the node's current election timeout",
    .example = "{\"node\": \"follower\", \"to\": \"50ms\"}",
    .effects = EFFECT(SETS_TIMEOUT),
    .inputs = 1u << RAFT_SET_TIMEOUT,
    .traits = ACTION_LIVE,
    .no_effect = NO_EFFECT_ALREADY_LEADER,
    .fields = fields,
    .params_size = sizeof(struct set_timeout),
    .acts = hits_other_than_leader,
    .aim = deed_aim_running,
    .begin = begin,
};
