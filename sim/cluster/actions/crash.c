#include "sim/cluster/actions/fields.h"

struct crash {
    struct targets node;
    bool power;
    struct option_changes *set;
};

static const struct field fields[] = {
    NODE_FIELD(struct crash),
    {.name = "power",
     .kind = FIELD_BOOL,
     .offset = offsetof(struct crash, power),
     .help = "the machine also loses power, so unflushed partition records are lost and peers get "
             "no TCP reset"},
    SET_FIELD(struct crash),
    {0},
};

static void lose_power(struct world *world, uint32_t id)
{
    broker_lose_cache(world, id, CACHE_LOST);
}

static void begin(struct world *world, struct deed *deed)
{
    const struct crash *crash = deed->params;
    for (uint32_t id = raft_set_next(&deed->nodes, 0); id; id = raft_set_next(&deed->nodes, id)) {
        struct node *node = &world->nodes[id];
        /* It may cut a shutdown short, or take the power from a node that is down. */
        if (node->state.running || (crash->power && !node->unpowered))
            took_effect(deed);
        node->unpowered += crash->power;
    }
    deed_each(world, deed, node_take_down);
    if (crash->power && world->state.brokers)
        deed_each(world, deed, lose_power);
}

static void end(struct world *world, struct deed *deed)
{
    const struct crash *crash = deed->params;
    for (uint32_t id = raft_set_next(&deed->nodes, 0); id; id = raft_set_next(&deed->nodes, id)) {
        world->nodes[id].unpowered -= crash->power;
        node_change(world, id, crash->set);
        node_let_up(world, id);
    }
}

const struct action action_crash = {
    .name = "crash",
    .help = "the node crashes and loses everything that is not on disk",
    .example = "{\"node\": \"leader\", \"for\": \"5s\"}",
    .ends_by = "restarting the node from its disk",
    .effects = EFFECT(KILLS) | EFFECT(KEEPS_DOWN),
    .cause = CAUSE_CRASH,
    .traits = ACTION_LIVE,
    .no_effect = NO_EFFECT_ALREADY_DOWN,
    .fields = fields,
    .params_size = sizeof(struct crash),
    .acts = keeps_node_down,
    .begin = begin,
    .end = end,
};
