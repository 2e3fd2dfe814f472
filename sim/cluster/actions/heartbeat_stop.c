#include "sim/cluster/actions/fields.h"
#include "sim/cluster/hindrances.h"

static bool check(const struct reader *reader, const cJSON *item, const void *params)
{
    (void)params;
    return bind_has_topics(reader, item);
}

static void begin(struct world *world, struct deed *deed)
{
    hindrance_begin(&world->state, (struct hindrance_place){.fault = deed,
                                                            .kind = HINDRANCE_NODE,
                                                            .heartbeats = HEARTBEATS_OF_BROKER});
    deed_each(world, deed, broker_silence);
}

static void end(struct world *world, struct deed *deed)
{
    deed_each(world, deed, broker_unsilence);
}

static bool acts(const struct world *world, const struct deed *deed)
{
    for (uint32_t id = 0; (id = raft_set_next(&deed->nodes, id));)
        if (raft_set_has(&world->state.scenario->brokers, id) &&
            is_first_on_running_node(world, deed, id))
            return true;
    return false;
}

const struct action action_heartbeat_stop = {
    .name = "heartbeat-stop",
    .help = "the broker stops sending heartbeats, both to the controller (elector) and on its "
            "replication streams",
    .example = "{\"node\": \"n1\", \"for\": \"12s\"}",
    .ends_by = "resuming",
    .effects = EFFECT(SILENCES_BROKER),
    .traits = ACTION_ON_BROKERS,
    .no_effect = NO_EFFECT_NO_BROKER,
    .fields = node_fields,
    .params_size = sizeof(struct node_params),
    .check = check,
    .acts = acts,
    .begin = begin,
    .end = end,
};
