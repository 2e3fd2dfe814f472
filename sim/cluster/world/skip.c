#include "sim/cluster/world/skip.h"

#include "sim/cluster/world/deed.h"

struct skips {
    uint64_t down_until_ns[RAFT_NODES_MAX + 1];
    struct raft_set targets[]; /* by entry */
};

void skips_open(struct world *world)
{
    deallocate(world->skips);
    world->skips = NULL;
}

bool skip_deed(struct world *world, struct deed *deed)
{
    if (!deed_find_targets(world, deed))
        return false;
    if (!world->skips)
        world->skips = allocate(1, sizeof *world->skips + world->state.scenario->item_count *
                                                              sizeof *world->skips->targets);
    deed->hit = deed->nodes;
    world->skips->targets[deed->item] = deed_main_targets(&world->state, deed);
    if (action_does(deed->action, EFFECT(KEEPS_DOWN)))
        for (uint32_t id = 0; (id = raft_set_next(&deed->nodes, id));)
            world->skips->down_until_ns[id] =
                max_u64(world->skips->down_until_ns[id], deed->planned_end_ns);
    return true;
}

struct raft_set skipped_targets(const struct world *world, uint32_t item)
{
    return world->skips ? world->skips->targets[item] : (struct raft_set){0};
}

bool node_was_spared(const struct world *world, uint32_t id)
{
    return world->skips && world->state.now_ns < world->skips->down_until_ns[id];
}

void skips_note_repair(struct world *world, const struct deed *deed)
{
    if (world->skips && deed->action->repairs & EFFECT(KEEPS_DOWN))
        for (uint32_t id = 0; (id = raft_set_next(&deed->nodes, id));)
            world->skips->down_until_ns[id] = 0;
}
