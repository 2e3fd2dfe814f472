#include "sim/cluster/actions/fields.h"
#include "sim/cluster/faults.h"
#include "sim/cluster/world/repair.h"

struct restart {
    struct targets node;
    struct option_changes *set;
};

static const struct field fields[] = {
    NODE_FIELD(struct restart),
    {.name = "set",
     .kind = FIELD_OPTIONS,
     .offset = offsetof(struct restart, set),
     .help = "Raft options to change when the node restarts"},
    {0},
};

static bool has_process(const struct world *world, uint32_t id)
{
    return world->nodes[id].state.running || world->nodes[id].starting;
}

static bool finds_a_process(const struct world *world, const struct deed *deed)
{
    for (uint32_t id = 0; (id = raft_set_next(&deed->nodes, id));)
        if (has_process(world, id))
            return true;
    return false;
}

static enum no_effect why_node_stays_down(const struct world *world, uint32_t id)
{
    const struct fault_query destroyed = {
        .running = true, .node = id, .effects = EFFECT(ERASES_DISK)};
    if (node_waits_to_be_added(world, id))
        return NO_EFFECT_NOT_ADDED;
    if (world->nodes[id].state.disk.full_down)
        return NO_EFFECT_DISK_FULL;
    return fault_find(&world->state, destroyed) ? NO_EFFECT_DESTROYED : NO_EFFECT_STARTS_LATER;
}

/* Running nodes restart one after the other, so a list is never down at once. The others start when
 * the faults that keep them down end. */
static bool begin(struct world *world, struct deed *deed)
{
    const struct restart *restart = deed->params;
    if (!deed_aim(world, deed, &restart->node))
        return false;
    if (deed->action->as_repair && !finds_a_process(world, deed))
        deed->action = deed->action->as_repair;
    if (!deed_begin(world, deed, STOPS_NODES))
        return false;
    for (uint32_t id = 0; (id = raft_set_next(&deed->nodes, id));) {
        if (has_process(world, id) && !action_does(deed->action, EFFECT(KILLS)))
            continue;
        node_take_down(world, id);
        node_change(world, id, restart->set);
        node_let_up(world, id);
        if (has_process(world, id))
            took_effect(deed);
    }
    repair_nodes(world, deed, 0);
    if (deed->no_effect)
        deed->no_effect = why_node_stays_down(world, raft_set_next(&deed->nodes, 0));
    return true;
}

#define RESTART_MEMBERS                                                                            \
    .name = "restart", .repairs = EFFECT(KILLS) | EFFECT(SHUTS_DOWN) | EFFECT(KEEPS_DOWN),         \
    .no_effect = NO_EFFECT_STARTS_LATER, .traits = ACTION_LIVE, .fields = fields,                  \
    .params_size = sizeof(struct restart), .begin = begin

static const struct action start = {RESTART_MEMBERS, .effects = EFFECT(HEALS)};

const struct action action_restart = {
    RESTART_MEMBERS,
    .help = "starts the node from its disk, which ends its crash or stop. A node that is running "
            "is killed first",
    .example = "{\"node\": \"leader\"}",
    .effects = EFFECT(KILLS),
    .cause = CAUSE_CRASH,
    .as_repair = &start,
};
