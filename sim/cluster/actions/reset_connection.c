#include "sim/cluster/actions/fields.h"
#include "sim/cluster/hindrances.h"
#include "sim/cluster/world/transport.h"

struct reset_connection {
    struct link_params link;
    uint64_t kinds;
};

static const struct field fields[] = {
    LINK_FIELDS(struct reset_connection),
    {.name = "kinds",
     .kind = FIELD_KINDS,
     .offset = offsetof(struct reset_connection, kinds),
     .help = "resets only the connections that carry these message types; default: all"},
    {0},
};

static void reset_connections(struct world *world, struct deed *fault)
{
    const struct reset_connection *reset = fault->params;
    for (uint32_t from = 1; from <= world->state.node_count; from++)
        for (uint32_t to = 1; to <= world->state.node_count; to++)
            if (deed_covers(fault, from, to) &&
                transport_reset(world, from, to, reset->kinds ? reset->kinds : UINT64_MAX))
                took_effect(fault);
    /* A reset loses what is under way, which costs at least one round of heartbeats. */
    const struct raft_options *options = &world->state.scenario->nodes[1].options;
    if (fault_hits_message_kinds(fault, raft_peer_message_mask()))
        hindrance_throughout(&world->state,
                             (struct hindrance_place){.fault = fault,
                                                      .kind = HINDRANCE_LINK,
                                                      .heartbeats = HEARTBEATS_OF_RAFT},
                             options->heartbeat * timer_unit_ns(options));
}

const struct action action_reset_connection = {
    .name = "reset-connection",
    .help = "resets the connections on the links once, and drops their queued messages (TCP only)",
    .example = "{\"from\": \"leader\", \"to\": \"follower\", \"both\": true}",
    .effects = EFFECT(RESETS),
    .cause = CAUSE_LINK,
    .traits = ACTION_NEEDS_TCP | ACTION_BACKGROUND,
    .no_effect = NO_EFFECT_NO_CONNECTION,
    .fields = fields,
    .params_size = sizeof(struct reset_connection),
    .begin = reset_connections,
};
