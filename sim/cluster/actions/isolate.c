#include "sim/cluster/actions/fields.h"

struct isolate {
    struct targets node;
    bool reset;
};

static const struct field fields[] = {NODE_FIELD(struct isolate), RESET_FIELD(struct isolate), {0}};

const struct action action_isolate = {
    .name = "isolate",
    .help = "cuts the given nodes off from the rest of the cluster, but not from each other",
    .example = "{\"node\": \"leader\", \"for\": \"5s\"}",
    .ends_by = "rejoining",
    .effects = EFFECT(PARTITIONS),
    .cause = CAUSE_ISOLATE,
    .traits = ACTION_LIVE,
    .no_effect = NO_EFFECT_ALREADY_CUT,
    .fields = fields,
    .params_size = sizeof(struct isolate),
    .acts = cuts_working_link,
    .aim = deed_aim_around,
    .end = deed_mend,
};
