#include "sim/cluster/actions/fields.h"

struct drop {
    struct link_params link;
    struct choice choice;
};

static const struct field fields[] = {
    {.name = "kinds",
     .kind = FIELD_KINDS,
     .offset = offsetof(struct drop, choice.kinds),
     .required = true,
     .help = "message types to drop"},
    LINK_FIELDS(struct drop),
    {.name = "probability",
     .kind = FIELD_PROBABILITY,
     .offset = offsetof(struct drop, choice.probability),
     .given = offsetof(struct drop, choice.probability_given),
     .help = "probability that a message is affected, from 0 to 1; default: 1"},
    {0},
};

static bool aim(struct world *world, struct deed *deed)
{
    const struct drop *drop = deed->params;
    deed->withholds = choice_stops_replication(&drop->choice);
    return deed_aim_as_given(world, deed);
}

static void on_send(const struct deed *deed, const struct raft_message *message, struct fate *fate)
{
    const struct drop *drop = deed->params;
    if (choice_takes(&drop->choice, deed, message, fate))
        fate->copies = 0;
}

const struct action action_drop = {
    .name = "drop",
    .help = "drops messages of the given types on the links",
    .example = "{\"from\": \"leader\", \"to\": \"follower\", \"both\": true, \"kinds\": "
               "[\"vote\"], \"for\": \"5s\"}",
    .ends_by = "removing the fault",
    .effects = EFFECT(DROPS_MESSAGES),
    .cause = CAUSE_LINK,
    .no_effect = NO_EFFECT_NO_MESSAGE,
    .fields = fields,
    .params_size = sizeof(struct drop),
    .aim = aim,
    .on_send = on_send,
};
