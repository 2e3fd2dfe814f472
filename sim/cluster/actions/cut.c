#include "sim/cluster/actions/fields.h"

struct cut {
    struct link_params link;
    bool reset;
};

static const struct field fields[] = {LINK_FIELDS(struct cut), RESET_FIELD(struct cut), {0}};

const struct action action_cut = {
    .name = "cut",
    .help = "drops all messages on the given links",
    .example = "{\"from\": \"leader\", \"to\": \"follower\", \"both\": true, \"for\": \"5s\"}",
    .ends_by = "restoring the links",
    .effects = EFFECT(CUTS_LINKS),
    .cause = CAUSE_LINK,
    .traits = ACTION_LIVE,
    .no_effect = NO_EFFECT_ALREADY_CUT,
    .fields = fields,
    .params_size = sizeof(struct cut),
    .acts = cuts_working_link,
    .end = deed_mend,
};
