#include "sim/cluster/actions/fields.h"

struct delay {
    struct link_params link;
    struct choice choice;
    struct distribution add;
};

static const struct field fields[] = {
    LINK_FIELDS(struct delay),
    {.name = "add",
     .kind = FIELD_DISTRIBUTION,
     .offset = offsetof(struct delay, add),
     .required = true,
     .help = "time added to the latency of each message"},
    CHOICE_FIELDS(struct delay),
    {0},
};

static void on_send(const struct deed *deed, const struct raft_message *message, struct fate *fate)
{
    const struct delay *delay = deed->params;
    if (!choice_takes(&delay->choice, deed, message, fate))
        return;
    uint64_t bits = deed_draw_message(deed, message, fate->number, DRAW_TIME);
    fate->delay_ns = add_ns(fate->delay_ns, distribution_sample(&delay->add, bits));
}

static struct link_effect link_effect(const void *params)
{
    const struct delay *delay = params;
    return (struct link_effect){.delay = &delay->add,
                                .choosy = delay->choice.kinds               ? "kinds"
                                          : delay->choice.probability_given ? "probability"
                                                                            : NULL};
}

static bool has_zero_size(const struct scenario *scenario, const struct deed *deed)
{
    const struct delay *delay = deed->params;
    (void)scenario;
    return !distribution_high(&delay->add);
}

const struct action action_delay = {
    .name = "delay",
    .help = "delays messages on the given links",
    .example = "{\"from\": \"leader\", \"to\": \"follower\", \"both\": true, \"add\": \"500ms\", "
               "\"for\": \"5s\"}",
    .ends_by = "removing the fault",
    .effects = EFFECT(DELAYS),
    .cause = CAUSE_LINK,
    .traits = ACTION_LIVE | ACTION_BACKGROUND,
    .no_effect = NO_EFFECT_NO_MESSAGE,
    .fields = fields,
    .params_size = sizeof(struct delay),
    .has_zero_size = has_zero_size,
    .on_send = on_send,
    .link_effect = link_effect,
};
