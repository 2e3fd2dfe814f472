#include "sim/cluster/actions/fields.h"

/* Powers the node off, takes it down and wipes its disk. The power goes first, because a destroyed
 * machine sends no TCP resets. */
static void destroy_machine(struct world *world, uint32_t id)
{
    world->nodes[id].unpowered++;
    node_take_down(world, id);
    node_wipe(world, id);
}

/* Restores the destroyed node's power, and lets it start with its empty disk. */
static void replace_machine(struct world *world, uint32_t id)
{
    world->nodes[id].unpowered--;
    node_let_up(world, id);
}

static void destroy_machines(struct world *world, struct deed *fault)
{
    deed_each(world, fault, destroy_machine);
}

static void start_replacements(struct world *world, struct deed *fault)
{
    deed_each(world, fault, replace_machine);
}

static bool acts(const struct world *world, const struct deed *fault)
{
    for (uint32_t id = 0; (id = raft_set_next(&fault->nodes, id));)
        if (is_first_on_node(world, fault, id, EFFECT(ERASES_DISK)))
            return true;
    return false;
}

const struct action action_destroy = {
    .name = "destroy",
    .help = "destroys the node's machine, including its disk",
    .example = "{\"node\": \"follower\"}",
    .ends_by = "starting a replacement with an empty disk",
    .effects = EFFECT(KILLS) | EFFECT(KEEPS_DOWN) | EFFECT(ERASES_DISK),
    .cause = CAUSE_CRASH,
    .traits = ACTION_LIVE,
    .no_effect = NO_EFFECT_DESTROYED,
    .fields = node_fields,
    .params_size = sizeof(struct node_params),
    .acts = acts,
    .begin = destroy_machines,
    .end = start_replacements,
};
