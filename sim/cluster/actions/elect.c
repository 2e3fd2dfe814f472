#include "sim/cluster/actions/fields.h"

enum { PREFERRED, UNCLEAN };

struct elect {
    struct partitions partitions;
    uint32_t type;
    bool type_given;
};

static const char *const types[] = {"preferred", "unclean", NULL};

static const struct field fields[] = {
    PARTITION_FIELDS(struct elect, true),
    {.name = "type",
     .kind = FIELD_CHOICE,
     .offset = offsetof(struct elect, type),
     .given = offsetof(struct elect, type_given),
     .choices = types,
     .help = "\"preferred\" elects the preferred leader, and \"unclean\" elects any live replica "
             "if the partition has no leader; default: whichever is needed"},
    {0},
};

static bool check(const struct reader *reader, const cJSON *item, const void *params)
{
    const struct elect *elect = params;
    return bind_partitions(reader, item, &elect->partitions) &&
           (!elect->type_given || bind_has_epochs(reader, json_member(item, "type")));
}

static void begin(struct world *world, struct deed *deed)
{
    const struct elect *elect = deed->params;
    if (deed->no_effect && !cluster_leader(&world->state))
        deed->no_effect = NO_EFFECT_NO_CONTROLLER;
    for (size_t i = 0; i < deed->partition_count; i++)
        partition_ask(world, (struct elector_input){
                                 .kind = ELECTOR_ELECT,
                                 .partition = deed->partitions[i],
                                 .prefers = !elect->type_given || elect->type == PREFERRED,
                                 .unclean = !elect->type_given || elect->type == UNCLEAN,
                             });
}

/* Only Kafka's rules say in advance which partitions need an election. */
static bool acts(const struct world *world, const struct deed *deed)
{
    const struct elect *elect = deed->params;
    if (!world->state.scenario->elector->epochs)
        return true;
    uint32_t wanted;
    for (size_t i = 0; i < deed->partition_count; i++)
        if (partition_needs_election(&world->state, deed->partitions[i], elect->type == UNCLEAN,
                                     &wanted))
            return true;
    return false;
}

const struct action action_elect = {
    .name = "elect",
    .help = "an operator requests a preferred leader election, or an unclean election if the "
            "partition has no leader",
    .example = "{\"topic\": \"orders\", \"partition\": 0}",
    .effects = EFFECT(ELECTS),
    .traits = ACTION_ON_BROKERS,
    .no_effect = NO_EFFECT_NO_ELECTION,
    .fields = fields,
    .params_size = sizeof(struct elect),
    .check = check,
    .acts = acts,
    .aim = deed_aim_topic,
    .begin = begin,
};
