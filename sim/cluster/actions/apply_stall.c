#include "sim/backends/ability.h"
#include "sim/cluster/actions/fields.h"

static void begin_apply_stall(struct world *world, struct deed *fault)
{
    deed_each(world, fault, node_stall_apply);
}

static void end_apply_stall(struct world *world, struct deed *fault)
{
    deed_each(world, fault, node_resume_apply);
}

/* Even with nothing to apply, a stalled leader serves nobody, and a stalled node answers no read. A
 * stall that outlasts an earlier one takes over the entries that were already waiting. */
static bool acts(const struct world *world, const struct deed *fault)
{
    for (uint32_t id = 0; (id = raft_set_next(&fault->nodes, id));)
        if ((id == fault->leader || world->state.scenario->any_reads ||
             world->nodes[id].machine_due > world->nodes[id].state.applied) &&
            is_first_on_running_node(world, fault, id))
            return true;
    return false;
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
    .no_effect = NO_EFFECT_NO_ENTRY,
    .fields = node_fields,
    .params_size = sizeof(struct node_params),
    .acts = acts,
    .begin = begin_apply_stall,
    .end = end_apply_stall,
};
