#include "sim/cluster/actions/fields.h"

struct reorder {
    struct link_params link;
    struct choice choice;
    struct distribution add;
    bool add_given;
};

static const struct field fields[] = {
    LINK_FIELDS(struct reorder),
    CHOICE_FIELDS(struct reorder),
    {.name = "add",
     .kind = FIELD_DISTRIBUTION,
     .offset = offsetof(struct reorder, add),
     .given = offsetof(struct reorder, add_given),
     .help = "extra delay for a reordered message; default: uniform from 0 to 10ms"},
    {0},
};

static const struct distribution usual = {.kind = DISTRIBUTION_UNIFORM, .b = 10 * NS_PER_MS};

static void on_send(const struct deed *deed, const struct raft_message *message, struct fate *fate)
{
    const struct reorder *reorder = deed->params;
    if (!choice_takes(&reorder->choice, deed, message, fate))
        return;
    uint64_t bits = deed_draw_message(deed, message, fate->number, DRAW_TIME);
    fate->delay_ns = add_ns(fate->delay_ns,
                            distribution_sample(reorder->add_given ? &reorder->add : &usual, bits));
    fate->unordered = true;
}

static bool has_zero_size(const struct scenario *scenario, const struct deed *deed)
{
    const struct reorder *reorder = deed->params;
    (void)scenario;
    return reorder->add_given && !distribution_high(&reorder->add);
}

const struct action action_reorder = {
    .name = "reorder",
    .help = "delays messages on the links with the given probability, so that later messages "
            "overtake them",
    .example = "{\"from\": \"leader\", \"to\": \"follower\", \"both\": true, \"probability\": 0.5, "
               "\"for\": \"5s\"}",
    .ends_by = "removing the fault",
    .effects = EFFECT(REORDERS),
    .cause = CAUSE_LINK,
    .traits = ACTION_BACKGROUND,
    .no_effect = NO_EFFECT_NO_MESSAGE,
    .fields = fields,
    .params_size = sizeof(struct reorder),
    .has_zero_size = has_zero_size,
    .on_send = on_send,
};
