#include "sim/cluster/world/endpoints.h"

/* gRPC's connection backoff (grpc-go 1.71, backoff/backoff.go). */
enum { BACKOFF_GROWTH_PERCENT = 160, BACKOFF_JITTER_PERCENT = 20 };
#define BACKOFF_MAX_NS (120 * NS_PER_S)

/* What a client knows about one node. With "reconnect", the connection is updated only when the
 * client chooses a node, so dials cost no events. */
struct endpoint {
    uint64_t dial_ns; /* the next dial, or 0 while the connection is open */
    uint64_t backoff_ns;
    uint32_t answered[2]; /* for each enum call_kind, 1 + the highest sequence that it answered */
};

static struct endpoint *endpoint_at(struct world *world, uint32_t number, uint32_t id)
{
    return &world->endpoints[(size_t)(number - 1) * world->state.node_count + id - 1];
}

void endpoints_open(struct world *world)
{
    const struct scenario *scenario = world->state.scenario;
    size_t count = scenario->any_calls ? (size_t)scenario->client_count * scenario->node_count : 0;
    world->endpoints =
        make_room(world->endpoints, &world->endpoint_room, count, sizeof *world->endpoints);
    for (size_t i = 0; i < count; i++)
        world->endpoints[i] = (struct endpoint){0};
}

bool machine_answers_client(const struct world *world, const struct client_plan *plan, uint32_t id)
{
    bool linked = !plan->placed;
    for (uint32_t near = 0; !linked && (near = raft_set_next(&plan->near, near));)
        linked = link_up(&world->state, id, near);
    return linked && !world->nodes[id].unpowered;
}

/* Returns when the client next dials the node, or 0 if it considers the connection open. A silent
 * machine closes no connection, so the client keeps using it. */
static uint64_t next_dial_ns(struct world *world, uint32_t number, uint32_t id)
{
    const struct client_plan *plan = &world->state.scenario->clients[number - 1];
    const struct node *node = &world->nodes[id];
    struct endpoint *endpoint = endpoint_at(world, number, id);
    uint64_t now_ns = world->state.now_ns;
    bool answers = machine_answers_client(world, plan, id), accepts = node_takes_clients(node);
    if (!plan->reconnect_ns)
        return answers && !accepts ? now_ns : 0;
    if (!endpoint->dial_ns && answers && !accepts) {
        endpoint->dial_ns = now_ns + plan->reconnect_ns;
        endpoint->backoff_ns = plan->reconnect_ns;
    }
    while (endpoint->dial_ns && endpoint->dial_ns <= now_ns) {
        if (answers && accepts && node->started_ns <= endpoint->dial_ns)
            return endpoint->dial_ns = 0;
        uint64_t base_ns = endpoint->backoff_ns =
            min_u64((endpoint->backoff_ns + 99) / 100 * BACKOFF_GROWTH_PERCENT, BACKOFF_MAX_NS);
        uint64_t jitter_ns = base_ns / 100 * BACKOFF_JITTER_PERCENT;
        uint64_t bits =
            chance_draw(rng_key(world->seed, RNG_RECONNECT, number, id), endpoint->dial_ns);
        endpoint->dial_ns += chance_between(bits, base_ns - jitter_ns, base_ns + jitter_ns);
    }
    return endpoint->dial_ns;
}

static bool is_endpoint(const struct client_plan *plan, uint32_t id)
{
    return !plan->endpoints_given || raft_set_has(&plan->endpoints, id);
}

/* Without "endpoints", a placed client that asks any node uses only the nodes beside it. */
static uint32_t count_endpoints(const struct world *world, const struct client_plan *plan,
                                enum ask ask)
{
    if (plan->endpoints_given)
        return raft_set_count(&plan->endpoints);
    uint32_t beside = ask == ASK_ANY ? raft_set_count(&plan->near) : 0;
    return beside ? beside : world->state.node_count;
}

/* Returns the endpoint whose turn it is. Those beside the client come first. */
static uint32_t take_turns(const struct world *world, const struct client_plan *plan, enum ask ask,
                           uint64_t turn)
{
    turn %= count_endpoints(world, plan, ask);
    for (int near = 1; near >= 0; near--)
        for (uint32_t id = 1; id <= world->state.node_count; id++)
            if (raft_set_has(&plan->near, id) == (bool)near && is_endpoint(plan, id) && turn-- == 0)
                return id;
    must(false);
}

/* Without "endpoints", an operator keeps the client's list up to date: a spare node is added when
 * it becomes a voter, and a node that the operator removes is dropped. */
static bool is_unlisted(const struct world *world, const struct client_plan *plan, uint32_t id)
{
    const struct cluster_state *cluster = &world->state;
    if (plan->endpoints_given || is_voter(cluster, id))
        return false;
    return !members_have(&cluster->scenario->members, id) ||
           (!members_have(&cluster->members, id) &&
            cluster->nodes[id]->departure == DEPARTURE_OPERATOR);
}

static enum ask ask_of(const struct client_plan *plan, enum call_kind kind)
{
    return kind == CALL_READ ? plan->read.ask : plan->ask;
}

/* Returns `id` or the next endpoint with an open connection, or else the one that is dialled first.
 */
static struct chosen_node skip_closed(struct world *world, uint32_t number, enum call_kind kind,
                                      uint32_t id)
{
    const struct client_plan *plan = &world->state.scenario->clients[number - 1];
    struct client *client = &world->clients[number - 1];
    enum ask ask = ask_of(plan, kind);
    struct chosen_node best = {id, NS_MAX};
    for (uint32_t left = count_endpoints(world, plan, ask);; left--) {
        uint64_t dial_ns = is_unlisted(world, plan, id) ? NS_MAX : next_dial_ns(world, number, id);
        if (dial_ns < best.dial_ns)
            best = (struct chosen_node){id, dial_ns};
        if (!dial_ns || !left)
            break;
        id = take_turns(world, plan, ask,
                        ask == ASK_ANY ? client->rotations[kind]++ : ++client->turns);
    }
    if (ask != ASK_ANY)
        client->believed = best.id;
    if (!plan->reconnect_ns || best.dial_ns == NS_MAX) /* there is no dial to wait for */
        best.dial_ns = 0;
    return best;
}

struct chosen_node client_asks(struct world *world, uint32_t number, enum call_kind kind)
{
    const struct client_plan *plan = &world->state.scenario->clients[number - 1];
    struct client *client = &world->clients[number - 1];
    enum ask ask = ask_of(plan, kind);
    uint64_t turn = client->rotations[kind]++;
    uint32_t id = client->believed;
    if (ask == ASK_ANY || (!id && !plan->listens))
        id = take_turns(world, plan, ask, turn);
    else if (!id)
        id = client->believed = take_turns(world, plan, ask, client->turns);
    return plan->reconnects ? skip_closed(world, number, kind, id) : (struct chosen_node){id, 0};
}

void client_note_answer(struct world *world, const struct call *call)
{
    uint32_t *answered = &endpoint_at(world, call->client, call->to)->answered[call->kind];
    *answered = (uint32_t)max_u64(*answered, call->sequence + 1U);
}

bool client_ignores_timeout(struct world *world, const struct call *call)
{
    const struct client_plan *plan = &world->state.scenario->clients[call->client - 1];
    uint32_t id = world->clients[call->client - 1].believed;
    return id && ask_of(plan, call->kind) != ASK_ANY &&
           endpoint_at(world, call->client, id)->answered[call->kind] > call->sequence + 1U;
}

void client_learns(struct world *world, const struct call *call, enum call_outcome outcome)
{
    const struct client_plan *plan = &world->state.scenario->clients[call->client - 1];
    struct client *client = &world->clients[call->client - 1];
    enum ask ask = ask_of(plan, call->kind);
    bool ok = outcome == CALL_OK;
    /* An answer from a node that the client has already left says nothing about its present one. */
    if (ask == ASK_ANY || client->believed != call->to || (ok && ask == ASK_SAME))
        return;
    if (call->expires_ns <= world->state.now_ns && outcome == CALL_UNKNOWN &&
        client_ignores_timeout(world, call))
        return;
    if (outcome != CALL_UNKNOWN && call->hint && is_endpoint(plan, call->hint))
        client->believed = call->hint;
    while (!ok && client->believed == call->to && count_endpoints(world, plan, ask) > 1)
        client->believed = take_turns(world, plan, ask, ++client->turns);
}
