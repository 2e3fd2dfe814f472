#include "sim/cluster/actions/fields.h"

static void campaign(struct world *world, uint32_t id)
{
    node_input(world, id, (struct raft_input){.kind = RAFT_CAMPAIGN});
}

static void begin(struct world *world, struct deed *deed)
{
    deed_each(world, deed, campaign);
}

const struct action action_campaign = {
    .name = "campaign",
    .help = "the node's election timer fires immediately",
    .example = "{\"node\": \"follower\"}",
    .effects = EFFECT(FORCES_CAMPAIGN),
    .inputs = 1u << RAFT_CAMPAIGN,
    .traits = ACTION_LIVE,
    .no_effect = NO_EFFECT_ALREADY_LEADER,
    .fields = node_fields,
    .params_size = sizeof(struct node_params),
    .acts = hits_other_than_leader,
    .aim = deed_aim_running,
    .begin = begin,
};
