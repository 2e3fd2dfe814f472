#include "sim/cluster/actions/fields.h"

struct produce_stop {
    struct targets node;
    struct partitions partitions;
};

static const struct field fields[] = {
    {.name = "node",
     .kind = FIELD_TARGETS,
     .offset = offsetof(struct produce_stop, node),
     .help = "selects the partitions that these brokers lead when the action starts; use instead "
             "of \"topic\""},
    PARTITION_FIELDS(struct produce_stop, false),
    {0},
};

static bool check(const struct reader *reader, const cJSON *item, const void *params)
{
    const struct produce_stop *stop = params;
    if (!bind_partitions(reader, item, &stop->partitions))
        return false;
    if (stop->partitions.topic_given != (stop->node.count > 0))
        return true;
    return refuse_value(reader, item, "expected \"node\" or \"topic\", got %s",
                        stop->node.count ? "both" : "neither");
}

static void add_led(const struct world *world, struct deed *deed)
{
    for (uint32_t partition = 0; partition < world->state.scenario->layout.partition_count;
         partition++) {
        uint32_t leader = partition_leader(&world->state, partition);
        if (leader && raft_set_has(&deed->nodes, leader))
            deed_add_partition(deed, partition);
    }
}

static bool aim(struct world *world, struct deed *deed)
{
    const struct produce_stop *stop = deed->params;
    if (!stop->node.count)
        return deed_aim_topic(world, deed);
    if (deed_aim_as_given(world, deed))
        add_led(world, deed);
    return deed->partition_count > 0;
}

static void begin(struct world *world, struct deed *deed)
{
    deed_each_partition(world, deed, partition_stop);
}

static void end(struct world *world, struct deed *deed)
{
    deed_each_partition(world, deed, partition_resume);
}

static bool acts(const struct world *world, const struct deed *deed)
{
    const struct scenario *scenario = world->state.scenario;
    for (uint32_t i = 0; i < scenario->client_count; i++)
        for (size_t at = 0; at < deed->partition_count; at++)
            if (scenario->clients[i].kind == CLIENT_PRODUCES &&
                scenario->clients[i].topic == scenario->layout.topic_of[deed->partitions[at]])
                return true;
    return false;
}

const struct action action_produce_stop = {
    .name = "produce-stop",
    .help = "clients stop producing to a partition, or to all partitions that a broker leads",
    .example = "{\"node\": \"n1\", \"for\": \"5s\"}",
    .ends_by = "resuming",
    .effects = EFFECT(STOPS_PRODUCERS),
    .traits = ACTION_ON_BROKERS,
    .no_effect = NO_EFFECT_NO_PRODUCER,
    .fields = fields,
    .params_size = sizeof(struct produce_stop),
    .check = check,
    .acts = acts,
    .aim = aim,
    .begin = begin,
    .end = end,
};
