#include "sim/cluster/actions/fields.h"

struct heartbeat_stop {
    struct targets node;
};

static const struct field fields[] = {NODE_FIELD(struct heartbeat_stop), {0}};

static bool check(const struct reader *reader, const cJSON *item, const void *params)
{
    (void)params;
    return bind_has_topics(reader, item);
}

static bool begin(struct world *world, struct deed *deed)
{
    const struct heartbeat_stop *stop = deed->params;
    if (!deed_aim(world, deed, &stop->node) || !deed_begin(world, deed, HARMS_NOBODY))
        return false;
    deed_each(world, deed, broker_silence);
    return true;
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
    .fields = fields,
    .params_size = sizeof(struct heartbeat_stop),
    .check = check,
    .acts = acts,
    .begin = begin,
    .end = end,
};
