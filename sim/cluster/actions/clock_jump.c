#include "sim/cluster/actions/fields.h"
#include "sim/cluster/hindrances.h"

struct clock_leap {
    struct targets node;
    int64_t by_ns;
};

static const struct field fields[] = {
    NODE_FIELD(struct clock_leap),
    {.name = "by",
     .kind = FIELD_SIGNED_DURATION,
     .offset = offsetof(struct clock_leap, by_ns),
     .required = true,
     .help = "size of the jump, such as \"3ms\" or \"-3ms\". After a backward jump, the node's "
             "time stops until the clock has caught up"},
    {0},
};

static void begin(struct world *world, struct deed *deed)
{
    const struct clock_leap *leap = deed->params;
    const struct hindrance_place clock = {
        .fault = deed, .kind = leap->by_ns < 0 ? HINDRANCE_SLOW_CLOCK : HINDRANCE_FAST_CLOCK};
    if (leap->by_ns < 0)
        hindrance_delay(&world->state, clock, (uint64_t)-leap->by_ns);
    else
        hindrance_throughout(&world->state, clock, (uint64_t)leap->by_ns);
    for (uint32_t id = raft_set_next(&deed->nodes, 0); id; id = raft_set_next(&deed->nodes, id))
        clock_jump(world, id, leap->by_ns);
}

static bool has_zero_size(const struct scenario *scenario, const struct deed *deed)
{
    const struct clock_leap *clock_leap = deed->params;
    (void)scenario;
    return clock_leap->by_ns == 0;
}

const struct action action_clock_jump = {
    .name = "clock-jump",
    .help = "the node's clock jumps forward or backward",
    .example = "{\"node\": \"follower\", \"by\": \"2s\"}",
    .effects = EFFECT(CHANGES_CLOCK),
    .cause = CAUSE_CLOCK,
    .traits = ACTION_BACKGROUND,
    .no_effect = NO_EFFECT_ALREADY_DOWN,
    .fields = fields,
    .params_size = sizeof(struct clock_leap),
    .has_zero_size = has_zero_size,
    .acts = hits_running_node,
    .begin = begin,
};
