#include "sim/scenario/traffic.h"

/* Returns true if any action restarts a node with different options. */
static bool any_restart_changes_options(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        struct option_changes *const *set = item_param(&scenario->items[i], "set", FIELD_OPTIONS);
        if (set && *set)
            return true;
    }
    return false;
}

/* Returns the kinds of Raft message that the node can send. If `any` is true, assumes that the node
 * may run with any options. */
static uint64_t raft_messages_of_node(const struct traffic *traffic, const struct node_plan *node,
                                      bool any)
{
    const struct scenario *scenario = traffic->scenario;
    const uint64_t hand_over = EFFECT(TRANSFERS) | EFFECT(SHUTS_DOWN) | EFFECTS_ON_MEMBERS;
    uint64_t kinds = BOTH_WAYS(VOTE);
    any |= node->backend.build != 0; /* a user's library may ignore the options */
    if (any || node->options.pre_vote)
        kinds |= BOTH_WAYS(PREVOTE);
    if (any || node->host.snapshot.every)
        kinds |= BOTH_WAYS(SNAPSHOT);
    if (node->backend.fetches)
        return kinds | BOTH_WAYS(METADATA_FETCH) | BOTH_WAYS(BEGIN_EPOCH) | BOTH_WAYS(END_EPOCH);
    if (any || node->options.flavor != RAFT_PAPER || node->options.separate_heartbeats)
        kinds |= BOTH_WAYS(HEARTBEAT);
    if (any || traffic->effects & hand_over)
        kinds |= RAFT_MSG_BIT(TIMEOUT_NOW);
    if (any || traffic->effects & (hand_over | EFFECT(PROPOSES)) || scenario->client_count ||
        scenario->elector)
        kinds |= RAFT_MSG_BIT(PROPOSE);
    return kinds | BOTH_WAYS(APPEND) | (scenario->any_reads ? BOTH_WAYS(READ_INDEX) : 0);
}

/* Works out which nodes can ever run or vote, and which kinds of Raft message they can send. */
struct traffic possible_traffic_of(const struct scenario *scenario)
{
    struct traffic traffic = {.scenario = scenario};
    for (uint32_t i = 0; i < scenario->item_count; i++)
        traffic.effects |= scenario->items[i].action->effects;
    bool grows = traffic.effects & EFFECT(ADDS_MEMBER), any = any_restart_changes_options(scenario);
    for (uint32_t id = 1; id <= scenario->node_count; id++) {
        traffic.raft_kinds |= raft_messages_of_node(&traffic, &scenario->nodes[id], any);
        if (grows || scenario->nodes[id].start != NODE_NEVER)
            raft_set_add(&traffic.nodes, id);
        if (grows || raft_set_has(&scenario->members.voters, id))
            raft_set_add(&traffic.voters, id);
    }
    return traffic;
}

/* Returns the kinds of client message that can cross the link from `from` to `to`. Only clients
 * with a location ("at") count: they share the links of the nodes at that location. */
static uint64_t client_messages_on_link(const struct scenario *scenario, uint32_t from, uint32_t to)
{
    uint64_t kinds = 0;
    for (uint32_t i = 0; i < scenario->client_count; i++) {
        const struct client_plan *client = &scenario->clients[i];
        uint64_t used = BOTH_WAYS(CALL);
        if (client->kind == CLIENT_PRODUCES)
            used = BOTH_WAYS(METADATA) | BOTH_WAYS(PRODUCE);
        if (client->kind == CLIENT_CONSUMES)
            used = BOTH_WAYS(METADATA) | BOTH_WAYS(CONSUME) | BOTH_WAYS(GROUP);
        if (client->placed && raft_set_has(&client->near, from))
            kinds |= used & RAFT_MSGS_OF_CLIENT;
        if (client->placed && raft_set_has(&client->near, to))
            kinds |= used & RAFT_MSGS_TO_CLIENT;
    }
    return kinds;
}

/* Returns the kinds of replication and broker-controller message that can travel from node `from`
 * to node `to`, as a set of RAFT_MSG_BIT. */
static uint64_t broker_messages_on_link(const struct traffic *traffic, uint32_t from, uint32_t to)
{
    const struct scenario *scenario = traffic->scenario;
    bool from_broker = raft_set_has(&scenario->brokers, from);
    bool to_broker = raft_set_has(&scenario->brokers, to);
    uint64_t kinds = 0;
    if (from_broker && to_broker && scenario->layout.stride > 1)
        kinds |= scenario->elector->epochs ? BOTH_WAYS(FETCH) : BOTH_WAYS(REPLICATE);
    if (from_broker &&
        (raft_set_has(&traffic->voters, to) || scenario->elector->liveness == ELECTOR_BY_STREAM))
        kinds |= RAFT_MSG_BIT(BROKER_HEARTBEAT) | RAFT_MSG_BIT(ALTER_PARTITION);
    if (to_broker && raft_set_has(&traffic->voters, from))
        kinds |= RAFT_MSG_BIT(ALTER_PARTITION_REPLY);
    return kinds;
}

uint64_t message_kinds_on_link(const struct traffic *traffic, uint32_t from, uint32_t to)
{
    const uint64_t to_leader = RAFT_MSGS_OF_FOLLOWER | RAFT_MSG_BIT(PROPOSE) |
                               RAFT_MSG_BIT(READ_INDEX) | RAFT_MSG_BIT(BEGIN_EPOCH_REPLY) |
                               RAFT_MSG_BIT(END_EPOCH_REPLY);
    bool from_voter = raft_set_has(&traffic->voters, from);
    bool to_voter = raft_set_has(&traffic->voters, to);
    uint64_t kinds = client_messages_on_link(traffic->scenario, from, to);
    if (!raft_set_has(&traffic->nodes, from) || !raft_set_has(&traffic->nodes, to))
        return kinds;
    if (traffic->scenario->elector)
        kinds |= broker_messages_on_link(traffic, from, to);
    if (from_voter && to_voter)
        return kinds | traffic->raft_kinds;
    if (from_voter)
        return kinds | (traffic->raft_kinds & ~to_leader & ~VOTING_MESSAGES);
    return kinds | (to_voter ? traffic->raft_kinds & to_leader : 0);
}
