#include "sim/cluster/actions/fields.h"
#include "sim/cluster/repair.h"

struct heal {
    struct targets node;
    bool skips_links, skips_others; /* see heal_limit_to */
};

static const struct field fields[] = {
    {.name = "node",
     .kind = FIELD_TARGETS,
     .offset = offsetof(struct heal, node),
     .help = "heals only these nodes and the links between them; default: all nodes"},
    {0},
};

void heal_limit_to(struct item *entry, enum repair repair)
{
    struct heal *heal = entry->params;
    heal->skips_links = repair < REPAIR_RECONNECT;
    heal->skips_others = repair < REPAIR_ALL;
}

static bool skips(const struct heal *heal, const struct deed *fault)
{
    if (action_does(fault->action, EFFECT(KEEPS_DOWN)))
        return false;
    bool on_links =
        fault->side_count || raft_set_count(&fault->from) || fault->action->cause == CAUSE_ISOLATE;
    return on_links ? heal->skips_links : heal->skips_others;
}

/* A change of members that is still asked for has broken nothing: it goes on. */
static bool heals(const struct deed *deed, const struct deed *other)
{
    return other->running && action_is_lasting_fault(other->action) && other != deed &&
           !skips(deed->params, other);
}

/* Links first and all at once, so that nobody sees the network half healed. */
static void heal_links(struct world *world, const struct deed *heal)
{
    bool changed = false;
    for (uint32_t i = 0; i < world->state.deed_count; i++)
        if (heals(heal, &world->state.deeds[i]))
            changed |= deed_mend_core(world, &world->state.deeds[i], &heal->nodes);
    if (changed)
        world_emit(world, (struct record){.kind = RECORD_LINKS});
}

static void forgive_disk(struct world *world, uint32_t id)
{
    world->nodes[id].state.disk.lose = world->nodes[id].state.disk.tear = false;
}

static bool begin(struct world *world, struct deed *deed)
{
    const struct heal *heal = deed->params;
    struct target everyone = {.kind = TARGET_ALL};
    struct targets usual = {.count = 1, .items = &everyone};
    if (!deed_aim(world, deed, heal->node.count ? &heal->node : &usual) ||
        !deed_begin(world, deed, HARMS_NOBODY))
        return false;
    heal_links(world, deed);
    for (uint32_t i = 0; i < world->state.deed_count; i++)
        if (heals(deed, &world->state.deeds[i]))
            deed_heal(world, &world->state.deeds[i], &deed->nodes);
    if (!heal->skips_others)
        deed_each(world, deed, forgive_disk);
    return true;
}

const struct action action_heal = {
    .name = "heal",
    .help = "undoes the effects of other actions on nodes, links, disks and clocks",
    .example = "{\"node\": \"all\"}",
    .effects = EFFECT(HEALS),
    .traits = ACTION_LIVE,
    .fields = fields,
    .params_size = sizeof(struct heal),
    .begin = begin,
};
