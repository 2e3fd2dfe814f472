#include "sim/cluster/actions/fields.h"

struct loss {
    struct link_params link;
    struct choice choice;
};

static const struct field fields[] = {
    LINK_FIELDS(struct loss),
    {.name = "probability",
     .kind = FIELD_PROBABILITY,
     .offset = offsetof(struct loss, choice.probability),
     .given = offsetof(struct loss, choice.probability_given),
     .required = true,
     .help = "probability that a message is lost, from 0 to 1; 1 cuts the link"},
    {.name = "kinds",
     .kind = FIELD_KINDS,
     .offset = offsetof(struct loss, choice.kinds),
     .help = "message types to affect; default: all"},
    {0},
};

static bool loses_all(const struct loss *loss)
{
    return loss->choice.probability == UINT64_MAX && loss->choice.kinds == 0;
}

static bool aim(struct world *world, struct deed *deed)
{
    const struct loss *loss = deed->params;
    deed->withholds = !loses_all(loss) && choice_stops_replication(&loss->choice);
    return deed_aim_as_given(world, deed);
}

static void on_send(const struct deed *deed, const struct raft_message *message, struct fate *fate)
{
    const struct loss *loss = deed->params;
    if (choice_takes(&loss->choice, deed, message, fate))
        fate->copies = 0;
}

static struct link_effect link_effect(const void *params)
{
    const struct loss *loss = params;
    return (struct link_effect){.loss = loss->choice.probability,
                                .choosy = loss->choice.kinds ? "kinds" : NULL};
}

static bool acts(const struct world *world, const struct deed *deed)
{
    return loses_all(deed->params) && cuts_working_link(world, deed);
}

const struct action action_loss = {
    .name = "loss",
    .help = "drops messages on the links with the given probability",
    .example = "{\"from\": \"leader\", \"to\": \"follower\", \"both\": true, \"probability\": 0.3, "
               "\"for\": \"5s\"}",
    .ends_by = "removing the fault",
    .effects = EFFECT(LOSES_PACKETS),
    .cause = CAUSE_LINK,
    .traits = ACTION_LIVE | ACTION_BACKGROUND,
    .no_effect = NO_EFFECT_NO_MESSAGE,
    .fields = fields,
    .params_size = sizeof(struct loss),
    .acts = acts,
    .aim = aim,
    .end = deed_mend,
    .on_send = on_send,
    .link_effect = link_effect,
};
