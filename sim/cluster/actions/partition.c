#include "sim/cluster/actions/fields.h"

struct partition {
    struct sides sides;
    bool one_way;
    bool reset;
};

static const struct field fields[] = {
    {.name = "sides",
     .kind = FIELD_SIDES,
     .offset = offsetof(struct partition, sides),
     .required = true,
     .help = "groups of nodes that can reach only their own group; a node can belong to several "
             "groups"},
    {.name = "one_way",
     .kind = FIELD_BOOL,
     .offset = offsetof(struct partition, one_way),
     .help = "drops only the traffic from the first side to the other sides; default: false"},
    RESET_FIELD(struct partition),
    {0},
};

static bool aim(struct world *world, struct deed *deed)
{
    const struct partition *partition = deed->params;
    return deed_aim_sides(world, deed, &partition->sides, partition->one_way);
}

const struct action action_partition = {
    .name = "partition",
    .help = "splits the network into sides that cannot reach each other. Nodes that are not listed "
            "keep all their links",
    .example = "{\"sides\": [[\"n1\", \"n2\"], [\"n3\", \"n4\", \"n5\"]], \"for\": \"5s\"}",
    .ends_by = "healing",
    .effects = EFFECT(PARTITIONS),
    .cause = CAUSE_PARTITION,
    .traits = ACTION_LIVE,
    .no_effect = NO_EFFECT_ALREADY_CUT,
    .fields = fields,
    .params_size = sizeof(struct partition),
    .acts = cuts_working_link,
    .aim = aim,
    .end = deed_mend,
};
