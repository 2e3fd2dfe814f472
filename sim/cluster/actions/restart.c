#include "sim/cluster/actions/fields.h"
#include "sim/cluster/faults.h"
#include "sim/cluster/world/net.h"
#include "sim/cluster/world/repair.h"
#include "sim/cluster/world/skip.h"

/* A restart that would only have ended a skipped fault must not become a fault itself. */
static bool is_needless(const struct world *world, const struct deed *deed, uint32_t id)
{
    const struct restart_params *restart = deed->params;
    return !restart->set && net_listens(world, id) && node_was_spared(world, id);
}

static bool finds_a_process(const struct world *world, const struct deed *deed)
{
    for (uint32_t id = 0; (id = raft_set_next(&deed->nodes, id));)
        if (net_listens(world, id) && !is_needless(world, deed, id))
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

static bool aim(struct world *world, struct deed *deed)
{
    if (!deed_aim_as_given(world, deed))
        return false;
    if (deed->action->as_repair && !finds_a_process(world, deed))
        deed->action = deed->action->as_repair;
    return true;
}

/* Running nodes restart one after the other, so a list is never down at once. The others start when
 * the faults that keep them down end. */
static void begin(struct world *world, struct deed *deed)
{
    const struct restart_params *restart = deed->params;
    for (uint32_t id = 0; (id = raft_set_next(&deed->nodes, id));) {
        if (is_needless(world, deed, id)) {
            took_effect(deed);
            continue;
        }
        if (net_listens(world, id) && !action_does(deed->action, EFFECT(KILLS)))
            continue;
        node_take_down(world, id);
        node_change(world, id, restart->set);
        node_let_up(world, id);
        if (net_listens(world, id))
            took_effect(deed);
    }
    repair_nodes(world, deed, 0);
    if (deed->no_effect)
        deed->no_effect = why_node_stays_down(world, raft_set_next(&deed->nodes, 0));
}

#define RESTART_MEMBERS                                                                            \
    .name = "restart", .repairs = EFFECT(KILLS) | EFFECT(SHUTS_DOWN) | EFFECT(KEEPS_DOWN),         \
    .no_effect = NO_EFFECT_STARTS_LATER, .traits = ACTION_LIVE, .fields = restart_fields,          \
    .params_size = sizeof(struct restart_params), .aim = aim, .begin = begin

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
