#include "sim/cluster/actions/fields.h"
#include "sim/cluster/repair.h"
#include "sim/cluster/world/repair.h"

struct heal {
    struct targets node;
    uint64_t spared; /* faults with these effects go on: see heal_limit_to */
};

static const struct field fields[] = {
    {.name = "node",
     .kind = FIELD_TARGETS,
     .offset = offsetof(struct heal, node),
     .help = "heals only these nodes and the links between them; default: all nodes",
     .omitted = "all"},
    {0},
};

void heal_limit_to(struct item *entry, enum repair repair)
{
    const uint64_t down =
        EFFECT(KILLS) | EFFECT(SHUTS_DOWN) | EFFECT(KEEPS_DOWN) | EFFECT(ERASES_DISK);
    const uint64_t repaired[] = {[REPAIR_START] = down,
                                 [REPAIR_RECONNECT] = down | EFFECTS_ON_LINKS,
                                 [REPAIR_ALL] = UINT64_MAX};
    ((struct heal *)entry->params)->spared = ~repaired[repair];
}

/* Calls off the damage that was set for the next crash of its nodes. */
static void repair_disks(struct world *world, struct deed *deed)
{
    for (uint32_t id = 0; (id = raft_set_next(&deed->nodes, id));) {
        struct disk *disk = &world->nodes[id].state.disk;
        if (disk->lose || disk->tear)
            took_effect(deed);
        disk->lose = disk->tear = false;
    }
}

static void begin(struct world *world, struct deed *deed)
{
    const struct heal *heal = deed->params;
    repair_nodes(world, deed, heal->spared);
    if (!(heal->spared & EFFECT(DAMAGES_PENDING)))
        repair_disks(world, deed);
}

const struct action action_heal = {
    .name = "heal",
    .help = "undoes the effects of other actions on nodes, links, disks and clocks",
    .example = "{\"node\": \"all\"}",
    .effects = EFFECT(HEALS),
    .repairs = UINT64_MAX,
    .no_effect = NO_EFFECT_NO_REPAIR,
    .traits = ACTION_LIVE,
    .fields = fields,
    .params_size = sizeof(struct heal),
    .begin = begin,
};
