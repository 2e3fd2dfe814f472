#include "sim/cluster/actions/fields.h"

struct duplicate {
    struct link_params link;
    struct choice choice;
    struct distribution add;
};

static const struct field fields[] = {
    LINK_FIELDS(struct duplicate),
    CHOICE_FIELDS(struct duplicate),
    {.name = "add",
     .kind = FIELD_DISTRIBUTION,
     .offset = offsetof(struct duplicate, add),
     .help = "extra delay for the duplicate; default: 0s"},
    {0},
};

static void on_send(const struct deed *deed, const struct raft_message *message, struct fate *fate)
{
    const struct duplicate *duplicate = deed->params;
    if (!choice_takes(&duplicate->choice, deed, message, fate))
        return;
    uint64_t bits = deed_draw_message(deed, message, fate->number, DRAW_TIME);
    fate->copies++;
    fate->copy_ns = add_ns(fate->copy_ns, distribution_sample(&duplicate->add, bits));
}

const struct action action_duplicate = {
    .name = "duplicate",
    .help = "duplicates messages on the links with the given probability",
    .example = "{\"from\": \"leader\", \"to\": \"follower\", \"both\": true, \"probability\": 0.5, "
               "\"for\": \"5s\"}",
    .ends_by = "removing the fault",
    .effects = EFFECT(DUPLICATES),
    .cause = CAUSE_LINK,
    .traits = ACTION_BACKGROUND,
    .no_effect = NO_EFFECT_NO_MESSAGE,
    .fields = fields,
    .params_size = sizeof(struct duplicate),
    .on_send = on_send,
};
