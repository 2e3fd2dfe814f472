#include "sim/cluster/world/call.h"

#include <string.h>

#include "sim/backends/ability.h"
#include "sim/cluster/world/client.h"
#include "sim/cluster/world/database.h"
#include "sim/cluster/world/lock.h"
#include "sim/cluster/world/net.h"
#include "sim/cluster/world/node.h"

/* Draws of one call. */
enum call_draw { CALL_GAP, CALL_THERE, CALL_BACK, CALL_KEY, CALL_DRAWS };

static uint64_t draw(const struct world *world, const struct call *call, enum call_draw which)
{
    return chance_draw(world->state.calls->callers[call->client].keys[call->kind],
                       (uint64_t)call->sequence * CALL_DRAWS + which);
}

static const struct client_plan *plan_of(const struct world *world, uint32_t client)
{
    return &world->state.scenario->clients[client - 1];
}

/* ---- a run's memory ---- */

void calls_free(struct world *world)
{
    struct calls *calls = world->state.calls;
    if (!calls)
        return;
    for (uint32_t i = 0; i < calls->caller_room; i++)
        deallocate(calls->callers[i].open);
    for (uint32_t i = 0; i < calls->machine_room; i++) {
        deallocate(calls->machines[i].waiting);
        deallocate(calls->machines[i].leaderless);
    }
    prefixes_close(&calls->prefixes);
    packed_close(&calls->items);
    packed_close(&calls->applied);
    deallocate(calls->callers);
    deallocate(calls->machines);
    deallocate(calls);
    world->state.calls = NULL;
}

static void make_calls(struct world *world)
{
    const struct scenario *scenario = world->state.scenario;
    struct calls *calls = world->state.calls = allocate(1, sizeof *calls);
    calls->caller_room = scenario->client_count + 1;
    calls->machine_room = scenario->node_count + 1;
    calls->callers = allocate(calls->caller_room, sizeof *calls->callers);
    calls->machines = allocate(calls->machine_room, sizeof *calls->machines);
}

/* The next run of a plan of the same size finds its memory as the last one left it. */
void calls_open(struct world *world)
{
    const struct scenario *scenario = world->state.scenario;
    struct calls *calls = world->state.calls;
    if (calls && (!scenario->any_calls || calls->caller_room != scenario->client_count + 1 ||
                  calls->machine_room != scenario->node_count + 1))
        calls_free(world);
    if (!scenario->any_calls)
        return;
    if (!world->state.calls)
        make_calls(world);
    calls = world->state.calls;
    calls->arriving = 0;
    packed_clear(&calls->items);
    packed_clear(&calls->applied);
    calls->items.keeps_all = expectation_find(scenario, "linearizable") != NULL;
    prefixes_clear(&calls->prefixes);
    for (uint32_t i = 0; i < calls->caller_room; i++) {
        struct client_calls *caller = &calls->callers[i];
        for (uint32_t kind = 0; kind < countof(caller->keys); kind++)
            caller->keys[kind] = rng_key(world->seed, RNG_CALL, i, kind);
        caller->counts[0] = caller->counts[1] = 0;
        caller->first = caller->count = 0;
        caller->watching = false;
    }
}

/* ---- at the client ---- */

static void emit_call(struct world *world, enum record_kind kind, uint64_t id, struct record rest)
{
    rest.kind = (uint8_t)kind;
    rest.value = id;
    world_emit(world, rest);
}

static void watch(struct world *world, uint32_t client)
{
    struct client_calls *caller = &world->state.calls->callers[client];
    if (caller->watching || caller->count == caller->first)
        return;
    caller->watching = true;
    queue_push(&world->queue, call_at(&world->state, caller->open[caller->first])->expires_ns,
               (struct event){.kind = EVENT_CALL, .input = CALL_LATE, .number = client});
}

/* Memory of the queue is used again from the start once half of it has gone by. */
static void expect_answer(struct world *world, uint64_t id, uint32_t client)
{
    struct client_calls *caller = &world->state.calls->callers[client];
    if (caller->first > 0 && caller->first >= caller->count / 2) {
        for (size_t i = caller->first; i < caller->count; i++)
            caller->open[i - caller->first] = caller->open[i];
        caller->count -= caller->first;
        caller->first = 0;
    }
    caller->open = make_room(caller->open, &caller->room, caller->count + 1, sizeof *caller->open);
    caller->open[caller->count++] = id;
    watch(world, client);
}

static struct call *make_call(struct world *world, uint64_t id, uint32_t client,
                              enum call_kind kind)
{
    struct calls *calls = world->state.calls;
    struct call *call = packed_at_or_grow(&calls->items, &call_type, id - 1);
    *call = (struct call){.client = client, .kind = (uint8_t)kind};
    call->sequence = calls->callers[client].counts[kind]++;
    call->expires_ns = NS_MAX;
    if (client) {
        const struct client_plan *plan = plan_of(world, client);
        call->key = (uint32_t)chance_between(draw(world, call, CALL_KEY), 0, plan->keys - 1);
        call->expires_ns = world->state.now_ns + call_lifetime_ns(plan);
    }
    return call;
}

void call_command(struct world *world, uint64_t id, uint32_t client, uint32_t to)
{
    struct call *call = make_call(world, id, client, CALL_COMMAND);
    call->to = to;
    emit_call(world, RECORD_CALLED, id,
              (struct record){.peer = to, .index = client, .detail = CALL_COMMAND});
    if (client && client_needs_replies(plan_of(world, client)))
        expect_answer(world, id, client);
}

/* The read after the one that is now due. */
static void schedule(struct world *world, uint32_t client, uint64_t from_ns)
{
    const struct read_plan *plan = &plan_of(world, client)->read;
    const struct call next = {.client = client,
                              .kind = CALL_READ,
                              .sequence = world->state.calls->callers[client].counts[1]};
    uint64_t gap_ns = distribution_sample(&plan->every, draw(world, &next, CALL_GAP));
    queue_push(&world->queue, add_ns(from_ns, gap_ns > 0 ? gap_ns : 1),
               (struct event){.kind = EVENT_CALL, .input = CALL_NEXT, .number = client});
}

static void see_leader(void *state, const struct cluster_state *cluster,
                       const struct record *record)
{
    struct world *world = state;
    (void)cluster;
    if (record->peer && world->state.calls->machines[record->node].leaderless_count > 0)
        queue_push(&world->queue, world->state.now_ns,
                   (struct event){.kind = EVENT_CALL,
                                  .input = CALL_LED,
                                  .node = record->node,
                                  .number = world->nodes[record->node].state.incarnation});
}

static void schedule_ping(struct world *world, uint32_t client, uint32_t node, uint64_t at_ns)
{
    if (at_ns < NS_MAX)
        queue_push(&world->queue, at_ns,
                   (struct event){
                       .kind = EVENT_CALL, .input = CALL_PINGS, .node = node, .number = client});
}

/* The client connects to all nodes when it starts. */
static void begin_pings(struct world *world, uint32_t client)
{
    const struct client_plan *plan = plan_of(world, client);
    uint64_t from_ns = min_u64(plan->kind == CLIENT_PROPOSES ? plan->from_ns : NS_MAX,
                               plan->read.given ? plan->read.from_ns : NS_MAX);
    for (uint32_t id = 1; id <= world->state.node_count; id++)
        schedule_ping(world, client, id, add_ns(from_ns, plan->keepalive_ns));
}

void calls_begin(struct world *world)
{
    if (!world->state.calls)
        return;
    cluster_subscribe(&world->state, KINDS(RECORD_FOLLOWS),
                      (struct subscription){.observe = see_leader, .state = world});
    for (uint32_t client = 1; client <= world->state.scenario->client_count; client++) {
        if (plan_of(world, client)->read.given)
            schedule(world, client, plan_of(world, client)->read.from_ns);
        if (plan_of(world, client)->keepalive_ns)
            begin_pings(world, client);
    }
}

static void delay_call(struct world *world, uint64_t id, enum call_delay why, uint64_t until_ns)
{
    struct call *call = call_at(&world->state, id);
    call->delay = (uint8_t)why;
    if (until_ns < call->expires_ns)
        queue_push(&world->queue, until_ns,
                   (struct event){.kind = EVENT_CALL, .input = CALL_AGAIN, .number = id});
}

void call_send(struct world *world, uint64_t id, struct chosen_node to, uint64_t bits)
{
    struct call *call = call_at(&world->state, id);
    call->to = to.id;
    call->delay = CALL_NOT_DELAYED;
    call->delayed_ns = world->state.now_ns - call_sent_ns(&world->state, call);
    if (to.dial_ns)
        delay_call(world, id, CALL_AWAITS_CONNECTION, to.dial_ns);
    else if (call->kind == CALL_COMMAND)
        client_send_command(world, call->client, to.id, id, bits);
    else
        client_carry(
            world, call->client,
            (struct raft_message){.kind = RAFT_MSG_CALL, .to = to.id, .index = id}, bits,
            (struct event){.kind = EVENT_CALL, .input = CALL_ARRIVES, .node = to.id, .number = id});
}

static uint64_t draw_for_retry(const struct world *world, uint64_t id)
{
    return chance_draw(rng_key(world->seed, RNG_RETRY, id, 0), world->state.now_ns);
}

static uint64_t attempt_age_ns(const struct world *world, const struct call *call)
{
    return world->state.now_ns - call_sent_ns(&world->state, call) - call->delayed_ns;
}

static void send_again(struct world *world, uint64_t id, bool to_same_node)
{
    const struct call *call = call_at(&world->state, id);
    if (call->outcome != CALL_OPEN)
        return;
    if (to_same_node)
        client_send_command(world, call->client, call->to, id, draw_for_retry(world, id));
    else
        call_send(world, id, client_asks(world, call->client, call->kind),
                  draw_for_retry(world, id));
}

/* Schedules a retry of a refused call. Returns false if no retry or no time is left. */
static bool retry(struct world *world, uint64_t id)
{
    struct call *call = call_at(&world->state, id);
    const struct client_plan *plan = plan_of(world, call->client);
    if (call->retries >= plan->retries)
        return false;
    uint64_t now_ns = world->state.now_ns,
             left_ns = call->expires_ns - min_u64(call->expires_ns, now_ns);
    uint64_t wait_ns =
        max_u64(distribution_sample(&plan->retry_after, draw_for_retry(world, id)), 1);
    if (wait_ns >= left_ns / (call->retries + 1))
        return false;
    call->retries++;
    call->node = call->hint = RAFT_NONE;
    call->answer = CALL_OPEN;
    delay_call(world, id, CALL_AWAITS_RETRY, now_ns + wait_ns * call->retries);
    return true;
}

static void read(struct world *world, uint32_t client)
{
    uint64_t id = ++world->state.commands;
    struct call *call = make_call(world, id, client, CALL_READ);
    struct chosen_node to = client_asks(world, client, CALL_READ);
    uint64_t bits = draw(world, call, CALL_THERE);
    call->to = to.id;
    emit_call(world, RECORD_CALLED, id,
              (struct record){.peer = to.id, .index = client, .detail = CALL_READ});
    call_send(world, id, to, bits);
    expect_answer(world, id, client);
    schedule(world, client, world->state.now_ns);
}

/* Ends an attempt. Only a refused call is retried, because any other may have taken effect. */
static void end(struct world *world, uint64_t id, enum call_outcome outcome,
                enum request_result result)
{
    struct call *call = call_at(&world->state, id);
    const struct client_plan *plan = plan_of(world, call->client);
    if (outcome != CALL_UNKNOWN && call->to)
        client_note_answer(world, call);
    if (plan->listens)
        client_learns(world, call, outcome);
    const struct record failure = {
        .peer = call->to, .index = call->client, .detail = (uint8_t)result};
    if (outcome == CALL_REFUSED && retry(world, id)) {
        emit_call(world, RECORD_RETRIED, id, failure);
        return;
    }
    bool ok = outcome == CALL_OK;
    call->outcome = (uint8_t)outcome;
    if (!ok)
        emit_call(world, RECORD_REQUEST_FAILED, id, failure);
    emit_call(world, RECORD_ANSWERED, id,
              (struct record){
                  .peer = call->node,
                  .index = ok ? prefix_length(&world->state.calls->prefixes, call->prefix) : 0,
                  .detail = (uint8_t)outcome});
    if (plan->one_at_a_time && call->kind == CALL_COMMAND)
        client_goes_on(world, call->client);
}

/* What is too late counts as lost; its node, if it led, is believed to lead no more. */
static void look_for_late(struct world *world, uint32_t client)
{
    struct client_calls *caller = &world->state.calls->callers[client];
    caller->watching = false;
    for (; caller->first < caller->count; caller->first++) {
        uint64_t id = caller->open[caller->first];
        const struct call *call = call_at(&world->state, id);
        if (call->outcome != CALL_OPEN)
            continue;
        if (call->expires_ns > world->state.now_ns)
            break;
        if (call->kind == CALL_READ && !plan_of(world, client)->listens &&
            !client_ignores_timeout(world, call))
            world->clients[client - 1].believed = RAFT_NONE;
        end(world, id, CALL_UNKNOWN,
            call->delay == CALL_AWAITS_CONNECTION ? REQUEST_NO_CONNECTION : REQUEST_TIMEOUT);
    }
    watch(world, client);
}

static void ping(struct world *world, uint32_t client, uint32_t node)
{
    const struct client_calls *caller = &world->state.calls->callers[client];
    const struct keepalive_step step = client_keep_alive(world, client, node);
    for (size_t i = caller->first; step.closes && i < caller->count; i++) {
        const struct call *call = call_at(&world->state, caller->open[i]);
        if (call->outcome == CALL_OPEN && call->to == node && call->delay == CALL_NOT_DELAYED)
            end(world, caller->open[i], CALL_UNKNOWN, REQUEST_NO_CONNECTION);
    }
    schedule_ping(world, client, node, step.next_ns);
}

static void hear(struct world *world, uint64_t id)
{
    const struct call *call = call_at(&world->state, id);
    client_carried(
        world, call->client,
        &(struct raft_message){.kind = RAFT_MSG_CALL_REPLY, .from = call->node, .index = id});
    if (call->outcome != CALL_OPEN)
        return;
    if (call->kind == CALL_READ && !plan_of(world, call->client)->listens)
        world->clients[call->client - 1].believed = call->hint;
    end(world, id, call->answer, call->result);
}

/* Returns the error with which a running node refuses a call. */
static enum request_result refusal_by(const struct node *node)
{
    if (node->state.role == RAFT_LEADER)
        return REQUEST_REJECTED;
    return node->lead ? REQUEST_NOT_LEADER : REQUEST_NO_LEADER;
}

/* A real client reports only an outcome, so the kind of failure is inferred from the node. */
static enum request_result live_result(const struct node *node, enum call_outcome outcome)
{
    if (outcome == CALL_OK)
        return REQUEST_OK;
    if (!node_takes_clients(node) && !node->unpowered)
        return REQUEST_NO_CONNECTION;
    return outcome == CALL_REFUSED ? refusal_by(node) : REQUEST_TIMEOUT;
}

void call_answered(struct world *world, uint64_t id, enum call_outcome outcome)
{
    struct call *call = call_at(&world->state, id);
    if (call->outcome != CALL_OPEN || !call->client || call->delay)
        return;
    const struct event poll = {.kind = EVENT_CALL, .input = CALL_POLLS, .number = id};
    if (outcome == CALL_REFUSED && call_held(world, &world->nodes[call->to], &poll, id))
        return;
    call->node = call->to;
    call->hint = world->nodes[call->to].lead;
    call->answer = (uint8_t)outcome;
    end(world, id, outcome, live_result(&world->nodes[call->to], outcome));
}

/* ---- at the node ---- */

/* A node that holds a call looks for a leader after a random part of the hold time, at most this
 * fraction of it (Nomad's rpc.go, getLeaderForRPC). */
enum { HOLD_POLL_FRACTION = 16 };

bool call_held(struct world *world, const struct node *node, const struct event *event, uint64_t id)
{
    if (node->lead || !node->state.running)
        return false;
    const struct call *call = call_at(&world->state, id);
    uint64_t hold_ns = call->client ? plan_of(world, call->client)->hold_ns : 0;
    if (!hold_ns || attempt_age_ns(world, call) >= hold_ns)
        return false;
    uint64_t wait_ns =
        1 + chance_between(draw_for_retry(world, id), 0, hold_ns / HOLD_POLL_FRACTION);
    queue_push(&world->queue, world->state.now_ns + wait_ns, *event);
    return true;
}

/* The client hears of it later, if the answer arrives. */
static void answer(struct world *world, struct call *call, uint64_t id, enum call_outcome outcome,
                   enum request_result result)
{
    must(call->answer == CALL_OPEN);
    call->result = (uint8_t)result;
    call->answer = (uint8_t)outcome;
    client_carry(
        world, call->client,
        (struct raft_message){.kind = RAFT_MSG_CALL_REPLY, .from = call->node, .index = id},
        draw(world, call, CALL_BACK),
        (struct event){.kind = EVENT_CALL, .input = CALL_ENDS, .number = id});
}

static void serve_with(struct world *world, const struct node *node, uint64_t id, uint32_t prefix)
{
    struct call *call = call_at(&world->state, id);
    call->hint = node->lead;
    call->prefix = prefix;
    emit_call(world, RECORD_SERVED, id,
              (struct record){.node = node->state.id,
                              .term = node->state.term,
                              .index = prefix_length(&world->state.calls->prefixes, prefix),
                              .detail = call->kind});
    answer(world, call, id, CALL_OK, REQUEST_OK);
}

static void serve(struct world *world, struct node *node, uint64_t id, bool refused)
{
    struct call *call = call_at(&world->state, id);
    must(call->node == node->state.id);
    if (!refused) {
        serve_with(world, node, id, world->state.calls->machines[node->state.id].prefix);
        return;
    }
    call->hint = node->lead;
    call->prefix = 0;
    answer(world, call, id, CALL_REFUSED, refusal_by(node));
}

/* Is it this node, as it now runs, that owes an answer? */
static bool owes(const struct node *node, const struct call *call)
{
    return call->client && call->node == node->state.id &&
           call->incarnation == node->state.incarnation && call->answer == CALL_OPEN;
}

/* A machine without the node refuses connections, so that a client that listens knows at once that
 * its call was not taken. A running node turns a call away if it cannot reach a working leader. */
void call_turned_away(struct world *world, const struct node *node, uint64_t id)
{
    struct call *call = call_at(&world->state, id);
    if (!call->client || !plan_of(world, call->client)->listens)
        return;
    call->node = node->state.id;
    answer(world, call, id, CALL_REFUSED,
           node_takes_clients(node) ? REQUEST_NO_LEADER : REQUEST_NO_CONNECTION);
}

/* Open calls of one client, at most as many as have not expired. */
static void close_connection(struct world *world, const struct node *node, uint32_t client)
{
    const struct client_calls *caller = &world->state.calls->callers[client];
    for (size_t i = caller->first; i < caller->count; i++) {
        struct call *call = call_at(&world->state, caller->open[i]);
        if (call->outcome == CALL_OPEN && owes(node, call))
            answer(world, call, caller->open[i], CALL_UNKNOWN, REQUEST_NO_CONNECTION);
    }
}

void call_stop(struct world *world, const struct node *node)
{
    for (uint32_t client = 1; client <= world->state.scenario->client_count; client++)
        if (plan_of(world, client)->listens)
            close_connection(world, node, client);
}

void call_reach(struct world *world, const struct node *node, uint64_t id)
{
    struct call *call = call_at(&world->state, id);
    call->node = node->state.id;
    call->incarnation = node->state.incarnation;
    world->state.calls->arriving = id;
}

void call_reached(struct world *world)
{
    world->state.calls->arriving = 0;
}

/* What was sent on to a leader and dropped there, or was doubled on its way, may be taken still:
 * only what was dropped at once is known not to be. */
void call_dropped(struct world *world, struct node *node, uint64_t id)
{
    if (world->state.calls->arriving == id && owes(node, call_at(&world->state, id)))
        serve(world, node, id, true);
}

/* Whoever gives up before the node does needs no answer. */
static void limit(struct world *world, const struct node *node, uint64_t id)
{
    const struct call *call = call_at(&world->state, id);
    uint64_t limit_ns = request_limit_ns(&node->state.host, &node->state.options);
    uint64_t at_ns = world->state.now_ns + limit_ns;
    if (limit_ns && plan_of(world, call->client)->listens && at_ns < call->expires_ns)
        queue_push(&world->queue, at_ns,
                   (struct event){.kind = EVENT_CALL, .input = CALL_OVERDUE, .number = id});
}

static void give_up(struct world *world, uint64_t id)
{
    struct call *call = call_at(&world->state, id);
    const struct node *node = &world->nodes[call->node];
    if (!call->node || !owes(node, call))
        return;
    if (call->retries &&
        attempt_age_ns(world, call) < request_limit_ns(&node->state.host, &node->state.options))
        return; /* this was the limit of an earlier attempt */
    call->hint = RAFT_NONE;
    answer(world, call, id, CALL_UNKNOWN, REQUEST_TIMEOUT);
}

bool call_intercepted(struct world *world, struct node *node, uint64_t id)
{
    struct call *call = call_at(&world->state, id);
    struct machine *machine = &world->state.calls->machines[node->state.id];
    if (!call->client || !plan_of(world, call->client)->listens)
        return false;
    call->node = node->state.id;
    call->incarnation = node->state.incarnation;
    if (node->state.host.refuses && node->state.role != RAFT_LEADER) {
        serve(world, node, id, true);
        return true;
    }
    limit(world, node, id);
    if (node->state.host.request_ns == 0 || node->lead != RAFT_NONE)
        return false;
    machine->leaderless = make_room(machine->leaderless, &machine->leaderless_room,
                                    machine->leaderless_count + 1, sizeof *machine->leaderless);
    machine->leaderless[machine->leaderless_count++] = id;
    return true;
}

/* A command whose client has gone is forgotten; so are all that are left when one stops the node,
 * for its disk is full. A library that waits for its disk gets the rest after each write. */
static void hand_in(struct world *world, struct event *event)
{
    struct node *node = &world->nodes[event->node];
    struct machine *machine = &world->state.calls->machines[node->state.id];
    if (!node->state.running || node->state.incarnation != event->number ||
        node_defers(world, node, event))
        return;
    for (size_t i = 0; i < machine->leaderless_count && node->state.running; i++) {
        uint64_t id = machine->leaderless[i];
        if (node->state.holds > 0 && node->state.backend.lacks >> ABILITY_INPUT_WHILE_WRITING & 1) {
            machine->leaderless_count -= i;
            memmove(machine->leaderless, machine->leaderless + i,
                    machine->leaderless_count * sizeof *machine->leaderless);
            node_keep(node, event);
            return;
        }
        if (call_at(&world->state, id)->outcome == CALL_OPEN)
            client_propose(world, node, call_at(&world->state, id)->client, id);
    }
    machine->leaderless_count = 0;
}

static void arrive(struct world *world, struct event *event)
{
    struct node *node = &world->nodes[event->node];
    if (node->starting) {
        node_keep(node, event);
        return;
    }
    bool rejected =
        node->state.options.read != RAFT_READ_LOCAL && client_forward_is_rejected(world, node);
    bool open = node_takes_clients(node) && !rejected && !lock_refuses_clients(world, node);
    if (!open)
        call_turned_away(world, node, event->number);
    if (!open || node_defers(world, node, event) || call_held(world, node, event, event->number))
        return;
    struct call *call = call_at(&world->state, event->number);
    client_carried(world, call->client,
                   &(struct raft_message){
                       .kind = RAFT_MSG_CALL, .to = node->state.id, .index = event->number});
    call->node = node->state.id;
    call->incarnation = node->state.incarnation;
    limit(world, node, event->number);
    node_step(world, node, &(struct raft_input){.kind = RAFT_READ, .value = event->number});
}

void call_start(struct world *world, const struct node *node)
{
    struct machine *machine = &world->state.calls->machines[node->state.id];
    machine->prefix = 0;
    machine->count = machine->leaderless_count = 0;
}

static void wait_for(struct machine *machine, uint64_t id)
{
    machine->waiting =
        make_room(machine->waiting, &machine->room, machine->count + 1, sizeof *machine->waiting);
    machine->waiting[machine->count++] = id;
}

void call_reads(struct world *world, struct node *node)
{
    for (uint32_t i = 0; i < world->output.read_count; i++) {
        const struct raft_read *read = &world->output.reads[i];
        struct call *call = call_at(&world->state, read->id);
        if (!owes(node, call))
            continue;
        call->index = read->index;
        if (read->dropped || (read->index <= node->state.applied && !node->state.apply_stalls &&
                              !database_blocks_reads(node)))
            serve(world, node, read->id, read->dropped);
        else
            wait_for(&world->state.calls->machines[node->state.id], read->id);
    }
}

static void serve_waiting(struct world *world, struct node *node)
{
    struct machine *machine = &world->state.calls->machines[node->state.id];
    size_t left = 0;
    for (size_t i = 0; i < machine->count; i++) {
        uint64_t id = machine->waiting[i];
        const struct call *call = call_at(&world->state, id);
        if (call->index > node->state.applied)
            machine->waiting[left++] = id;
        else if (call->answer == CALL_OPEN)
            serve(world, node, id, false);
    }
    machine->count = left;
}

static const struct row_type applied_type = {.size = sizeof(uint32_t)};

/* The prefix that a snapshot up to this index holds. It ends sooner where every host so far has
 * thrown an entry away instead of applying it. */
static uint32_t snapshot_prefix(const struct calls *calls, uint64_t index)
{
    uint64_t known = min_u64(index, calls->applied.count);
    return known ? *(const uint32_t *)packed_at(&calls->applied, &applied_type, known - 1) : 0;
}

/* The second copy of a doubled command is answered as the first would have been, which may have
 * come in a snapshot (Raft paper, section 8). */
static uint32_t result_of(const struct world *world, const struct node *node, uint64_t id)
{
    const struct calls *calls = world->state.calls;
    return prefix_until(&calls->prefixes, calls->machines[node->state.id].prefix, id);
}

/* "followers": "proxy". Over a link that a fault disturbs the follower answers only when it has
 * applied the command itself, so that the answer is as late as the messages of Raft. */
static void relay(struct world *world, const struct node *leader, uint64_t id)
{
    struct call *call = call_at(&world->state, id);
    uint32_t from = leader->state.id, to = call->node;
    if (!to || !owes(&world->nodes[to], call) || !net_is_undisturbed(world, from, to))
        return;
    call->prefix = result_of(world, leader, id);
    queue_push(&world->queue,
               world->state.now_ns + round_trip_ns(world->state.scenario, from, to) / 2,
               (struct event){.kind = EVENT_CALL, .input = CALL_RELAYED, .node = to, .number = id});
}

/* A proxy can apply an entry before a leader with a slow disk does, but has no answer to pass on.
 */
static bool awaits_relay(struct world *world, const struct node *node, uint64_t index)
{
    const struct node_state *leader = &world->nodes[node->lead].state;
    return leader->applies_late && leader->host.proxies && leader->role == RAFT_LEADER &&
           leader->applied < index && !leader->apply_stalls &&
           net_is_undisturbed(world, leader->id, node->state.id);
}

static void take_relayed(struct world *world, struct event *event)
{
    struct node *node = &world->nodes[event->node];
    if (node->state.running && !node_defers(world, node, event) &&
        owes(node, call_at(&world->state, event->number)))
        serve_with(world, node, event->number, call_at(&world->state, event->number)->prefix);
}

/* Commands that reach a node in a snapshot are not answered: it cannot tell them apart. */
void call_apply(struct world *world, struct node *node, uint64_t from, uint64_t to)
{
    struct calls *calls = world->state.calls;
    struct machine *machine = &calls->machines[node->state.id];
    uint64_t compacted = min_u64(node->state.view->first - 1, to);
    if (from < compacted)
        machine->prefix = snapshot_prefix(calls, compacted);
    for (uint64_t index = max_u64(from, compacted) + 1; index <= to; index++) {
        uint64_t id = node_entry(&node->state, index).id;
        bool is_command = id > 0 && id < COMMAND_FIRST;
        if (is_command)
            machine->prefix = prefix_extend(&calls->prefixes, machine->prefix, id);
        while (calls->applied.count < index)
            *(uint32_t *)packed_add(&calls->applied, &applied_type) = machine->prefix;
        if (!is_command || id > world->state.commands)
            continue;
        if (owes(node, call_at(&world->state, id)) && !awaits_relay(world, node, index))
            serve_with(world, node, id, result_of(world, node, id));
        else if (node->state.host.proxies && node->state.role == RAFT_LEADER)
            relay(world, node, id);
    }
    if (machine->count > 0)
        serve_waiting(world, node);
}

void call_event(struct world *world, struct event *event)
{
    switch ((enum call_event)event->input) {
    case CALL_NEXT:
        if (world->state.now_ns < plan_of(world, (uint32_t)event->number)->read.until_ns)
            read(world, (uint32_t)event->number);
        break;
    case CALL_ARRIVES:
        arrive(world, event);
        break;
    case CALL_ENDS:
        hear(world, event->number);
        break;
    case CALL_FAILS:
        if (call_at(&world->state, event->number)->outcome == CALL_OPEN)
            end(world, event->number, CALL_UNKNOWN, REQUEST_NO_CONNECTION);
        break;
    case CALL_LATE:
        look_for_late(world, (uint32_t)event->number);
        break;
    case CALL_OVERDUE:
        give_up(world, event->number);
        break;
    case CALL_LED:
        hand_in(world, event);
        break;
    case CALL_AGAIN:
    case CALL_POLLS:
        send_again(world, event->number, event->input == CALL_POLLS);
        break;
    case CALL_PINGS:
        ping(world, (uint32_t)event->number, event->node);
        break;
    case CALL_RELAYED:
        take_relayed(world, event);
        break;
    }
}
