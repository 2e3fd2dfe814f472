#include "sim/cluster/actions/fields.h"

struct hold {
    struct link_params link;
    struct choice choice;
};

static const struct field fields[] = {
    LINK_FIELDS(struct hold),
    CHOICE_FIELDS(struct hold),
    {0},
};

static bool aim(struct world *world, struct deed *deed)
{
    const struct hold *hold = deed->params;
    deed->withholds = choice_stops_replication(&hold->choice);
    return deed_aim_as_given(world, deed);
}

static void end(struct world *world, struct deed *deed)
{
    deed_let_go(world, deed, NULL);
}

/* Of several that hold a message back, the one that ends last keeps it. */
static void on_send(const struct deed *deed, const struct raft_message *message, struct fate *fate)
{
    const struct hold *hold = deed->params;
    if (!choice_takes(&hold->choice, deed, message, fate))
        return;
    if (fate->held && fate->held_to_ns >= deed->planned_end_ns)
        return;
    fate->held = deed->number + 1;
    fate->held_to_ns = deed->planned_end_ns;
}

const struct action action_hold = {
    .name = "hold",
    .help = "queues all messages on the links, and delivers them in order when the fault ends",
    .example = "{\"from\": \"leader\", \"to\": \"follower\", \"both\": true, \"for\": \"5s\"}",
    .ends_by = "delivering the queued messages",
    .effects = EFFECT(HOLDS_MESSAGES),
    .cause = CAUSE_LINK,
    .traits = ACTION_BACKGROUND,
    .no_effect = NO_EFFECT_NO_MESSAGE,
    .fields = fields,
    .params_size = sizeof(struct hold),
    .aim = aim,
    .end = end,
    .on_send = on_send,
};
