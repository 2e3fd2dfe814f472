#include "sim/backends/ability.h"
#include "sim/cluster/actions/fields.h"

struct apply_stall {
    struct targets node;
};

static const struct field fields[] = {
    NODE_FIELD(struct apply_stall),
    {0},
};

static bool begin_apply_stall(struct world *world, struct deed *fault)
{
    const struct apply_stall *stall = fault->params;
    if (!deed_aim(world, fault, &stall->node) || !deed_begin(world, fault, HARMS_NOBODY))
        return false;
    deed_each(world, fault, node_stall_apply);
    return true;
}

static void end_apply_stall(struct world *world, struct deed *fault)
{
    deed_each(world, fault, node_resume_apply);
}

const struct action action_apply_stall = {
    .name = "apply-stall",
    .help = "the node stops applying entries and answering clients, while heartbeats and commits "
            "continue",
    .example = "{\"node\": \"leader\", \"for\": \"5s\"}",
    .ends_by = "catching up",
    .effects = EFFECT(STALLS_APPLY),
    .inputs = 1u << ABILITY_LATE_APPLY,
    .traits = ACTION_BACKGROUND,
    .fields = fields,
    .params_size = sizeof(struct apply_stall),
    .begin = begin_apply_stall,
    .end = end_apply_stall,
};
