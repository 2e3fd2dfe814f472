#include "sim/cluster/actions/fields.h"

struct slow {
    struct targets node;
    uint64_t factor; /* 0: not given */
    struct distribution add;
};

static const struct field fields[] = {
    NODE_FIELD(struct slow),
    {.name = "factor",
     .kind = FIELD_FACTOR,
     .offset = offsetof(struct slow, factor),
     .help = "multiplies the processing time per step (cluster.step, or 100us if that is 0); "
             "default: 1"},
    {.name = "add",
     .kind = FIELD_DISTRIBUTION,
     .offset = offsetof(struct slow, add),
     .help = "time added to each processing step; default: 0"},
    {0},
};

static void end(struct world *world, struct deed *deed)
{
    deed_each(world, deed, node_speed_up);
}

enum { USUAL_STEP_NS = 100000 }; /* nothing times a factor would slow nobody */

/* step_ns times a fixed-point factor (2^32 = 1), without overflow. */
static uint64_t times(uint64_t step_ns, uint64_t factor)
{
    uint64_t high = chance_high(step_ns, factor);
    if (high >= NS_MAX >> 32)
        return NS_MAX;
    return high << 32 | step_ns * factor >> 32;
}

static uint64_t on_step(const struct deed *deed, uint32_t node, uint64_t number, uint64_t step_ns)
{
    const struct slow *slow = deed->params;
    uint64_t bits = deed_draw(deed, node, 0, number);
    if (slow->factor)
        step_ns = times(step_ns ? step_ns : USUAL_STEP_NS, slow->factor);
    step_ns += distribution_sample(&slow->add, bits);
    return step_ns < NS_MAX ? step_ns : NS_MAX;
}

static bool has_zero_size(const struct scenario *scenario, const struct deed *deed)
{
    const struct slow *slow = deed->params;
    (void)scenario;
    return !distribution_high(&slow->add) && (!slow->factor || slow->factor == UINT64_C(1) << 32);
}

const struct action action_slow = {
    .name = "slow",
    .help = "slows down the node's processing, so that incoming messages queue up",
    .example = "{\"node\": \"leader\", \"add\": \"50ms\", \"for\": \"5s\"}",
    .ends_by = "restoring normal speed",
    .effects = EFFECT(SLOWS_STEPS),
    .cause = CAUSE_PAUSE,
    .traits = ACTION_BACKGROUND,
    .no_effect = NO_EFFECT_ALREADY_DOWN,
    .fields = fields,
    .params_size = sizeof(struct slow),
    .has_zero_size = has_zero_size,
    .acts = hits_running_node,
    .end = end,
    .on_step = on_step,
};
