#include "sim/cluster/world/host.h"
#include "sim/cluster/hindrances.h"

#include "sim/cluster/world/autopilot.h"
#include "sim/cluster/world/broker_hooks.h"
#include "sim/cluster/world/clock.h"
#include "sim/cluster/world/disk.h"
#include "sim/cluster/world/lock.h"
#include "sim/cluster/world/net.h"
#include "sim/cluster/world/node.h"
#include "sim/cluster/world/standby.h"
#include "sim/cluster/world/successor.h"
#include "sim/cluster/world/takeover.h"

/* Chronik 2.2.7: ten tries at a peer that does not answer, after 50 ms doubling to 1 s each. */
#define TRIES_NS (6550 * NS_PER_MS)
/* Chronik 2.2.3: the timeouts of a dial and of a call (transport/grpc.rs). */
#define DIAL_NS (5 * NS_PER_S)
#define CALL_NS (10 * NS_PER_S)
/* A sender that waits for a silent peer notices its return within this time. */
#define CHECK_MAX_NS (50 * NS_PER_MS)

static void lose_all(struct world *world, enum loss_reason reason)
{
    for (uint32_t i = 0; i < world->output.message_count; i++)
        net_never_sent(world, &world->output.messages[i], reason);
}

void host_discard(struct world *world)
{
    lose_all(world, LOSS_DISCARDED);
}

/* ---- one sender: messages leave in their order, each no sooner than it is due ---- */

/* The node's next tick, which may be now. A step of its timer is taken at a tick. */
static uint64_t next_tick(struct world *world, struct node *node, enum raft_input_kind input)
{
    uint64_t tick_ns = node->state.options.tick_ns;
    if (input == RAFT_TIMEOUT || tick_ns == 0)
        return world->state.now_ns;
    uint64_t since = clock_own(world, node) - node->tick_phase_ns;
    uint64_t ticks = since / tick_ns + (since % tick_ns > 0);
    return clock_when(world, node, node->tick_phase_ns + ticks * tick_ns);
}

static bool is_reached(const struct world *world, const struct raft_message *message)
{
    return world->nodes[message->to].state.running &&
           link_up(&world->state, message->from, message->to);
}

/* Returns the fault that keeps the message's receiver down or cut off, or NULL. */
static const struct deed *fault_of_unreachable_peer(const struct cluster_state *cluster,
                                                    const struct raft_message *message)
{
    const struct fault_query ends = {.node = message->to, .effects = EFFECTS_ENDING_PROCESS};
    return cluster->nodes[message->to]->running
               ? fault_cutting_link(cluster, message->from, message->to)
               : fault_find(cluster, ends);
}

/* The fault that makes a peer unreachable holds up all that waits behind a message to that peer. */
static void note_blocked_sender(struct world *world, const struct node *node,
                                const struct deed *fault, uint64_t delay_ns)
{
    const struct hindrance_place sender = {.fault = fault,
                                           .kind = HINDRANCE_NODE,
                                           .node = node->state.id,
                                           .heartbeats = HEARTBEATS_OF_RAFT};
    hindrance_delay(&world->state, sender, delay_ns);
}

/* Returns a fault that lets no packet of this call through although the link is up, or NULL. */
static const struct deed *fault_swallowing_call(const struct world *world,
                                                const struct raft_message *call, bool dials)
{
    const struct cluster_state *cluster = &world->state;
    for (uint32_t i = 0; i < cluster->sender_count; i++) {
        const struct deed *fault = &cluster->deeds[cluster->senders[i]];
        bool there = deed_covers(fault, call->from, call->to);
        if (action_does(fault->action, EFFECT(CHANGES_ADDRESS)) && there)
            return fault;
        if (action_does(fault->action, EFFECT(BLOCKS_DIALS)) && dials && there &&
            fault->action->link_effect(fault->params).refusal == DISCONNECT_NONE)
            return fault;
        if (action_does(fault->action, EFFECT(LOSES_PACKETS) | EFFECT(HOLDS_MESSAGES)) &&
            (there || deed_covers(fault, call->to, call->from)) &&
            fault_hits_message_kinds(fault, UINT64_C(1) << call->kind) &&
            fault_hits_every_message(cluster, fault))
            return fault;
    }
    return NULL;
}

/* Returns true if the call gets neither an answer nor a refusal now. Then `*fault` is the reason,
 * or NULL if no fault is to blame. */
static bool is_peer_silent(const struct world *world, const struct node *node,
                           const struct raft_message *call, const struct deed **fault)
{
    const struct cluster_state *cluster = &world->state;
    const struct node *peer = &world->nodes[call->to];
    const struct fault_query stuck = {
        .running = true, .node = call->to, .effects = EFFECT(PAUSES) | EFFECT(HANGS_WRITES)};
    if (!linked_both_ways(cluster, call->from, call->to)) {
        *fault = fault_cutting_link(cluster, call->from, call->to);
        return !link_rejects(world, call->from, call->to) &&
               !link_rejects(world, call->to, call->from);
    }
    if (peer->unpowered > 0) {
        *fault = fault_of_unreachable_peer(cluster, call);
        return true;
    }
    if (peer->state.running && peer->state.holds > 0) {
        *fault = fault_find(cluster, stuck);
        return true;
    }
    *fault = fault_swallowing_call(world, call, !raft_set_has(&node->sender.connected, call->to));
    return *fault != NULL;
}

/* With blocking_sends, makes the sender wait if the peer is silent. The kernel of a paused peer
 * still accepts a dial, so it is the call that times out. */
static void begin_call(struct world *world, struct node *node, const struct raft_message *call)
{
    struct sender *sender = &node->sender;
    const struct node *peer = &world->nodes[call->to];
    const struct deed *fault = NULL;
    uint64_t now_ns = world->state.now_ns;
    bool silent = is_peer_silent(world, node, call, &fault);
    if (is_reached(world, call) && (!silent || peer->state.holds > 0))
        raft_set_add(&sender->connected, call->to);
    else if (!silent)
        raft_set_remove(&sender->connected, call->to);
    if (!silent)
        return;
    sender->call = *call;
    sender->called_ns = now_ns;
    sender->free_ns = now_ns + (raft_set_has(&sender->connected, call->to) ? CALL_NS : DIAL_NS);
    if (fault && fault_end_ns(fault) > now_ns)
        note_blocked_sender(world, node, fault,
                            min_u64(sender->free_ns, fault_end_ns(fault)) - now_ns);
}

/* Ends the sender's wait if its call has timed out, or if the peer is no longer silent. */
static void check_call(const struct world *world, struct node *node)
{
    struct sender *sender = &node->sender;
    const struct deed *fault = NULL;
    if (world->state.now_ns < sender->free_ns && is_peer_silent(world, node, &sender->call, &fault))
        return;
    sender->call.to = RAFT_NONE;
    sender->free_ns = 0;
}

/* Its sender's first message is tried; it keeps the sender busy if its peer does not answer. */
static void send_first(struct world *world, struct node *node)
{
    struct packet *packet = node->state.queued;
    const struct raft_message *label = &packet->label;
    bool retries = host_has(&node->state, HOST_SHARED_SEND_QUEUE);
    node->state.queued = packet->next;
    if (retries && !is_reached(world, label)) {
        node->sender.free_ns = world->state.now_ns + TRIES_NS;
        note_blocked_sender(world, node, fault_of_unreachable_peer(&world->state, label), TRIES_NS);
        net_never_sent(world, label, world->nodes[label->to].state.running ? LOSS_CUT : LOSS_DOWN);
    } else {
        net_send(world, label, packet->body);
        if (node->state.host.blocking_sends && !retries)
            begin_call(world, node, label);
    }
    packet_free(world, packet);
}

void host_go_on(struct world *world, struct node *node)
{
    struct sender *sender = &node->sender;
    uint64_t now_ns = world->state.now_ns;
    if (sender->call.to)
        check_call(world, node);
    while (node->state.queued && !node->state.blocked && node->state.queued->id <= now_ns &&
           sender->free_ns <= now_ns)
        send_first(world, node);
    if (!node->state.queued || node->state.blocked ||
        (sender->call.to && sender->check_ns > now_ns))
        return;
    uint64_t due_ns = max_u64(node->state.queued->id, sender->free_ns);
    if (sender->call.to) {
        uint64_t wait_ns = min_u64(NS_PER_MS + (now_ns - sender->called_ns) / 8, CHECK_MAX_NS);
        due_ns = sender->check_ns = min_u64(now_ns + wait_ns, sender->free_ns);
    }
    queue_push(&world->queue, due_ns,
               (struct event){
                   .kind = EVENT_SEND, .node = node->state.id, .number = node->state.incarnation});
}

void host_release(struct world *world, struct node *node, struct packet *packet)
{
    bool alone = !node->state.queued;
    if (alone)
        node->queued_end = &node->state.queued;
    packet->next = NULL;
    *node->queued_end = packet;
    node->queued_end = &packet->next;
    if (alone)
        host_go_on(world, node);
}

void host_event(struct world *world, struct event *event)
{
    struct node *node = &world->nodes[event->node];
    if (node->state.running && node->state.incarnation == event->number &&
        (node->state.holds == 0 || !node_put_off(world, node, event)))
        host_go_on(world, node);
}

/* ---- a loop that waits for the disk ---- */

void host_block(struct world *world, struct node *node, bool blocked)
{
    if (blocked)
        node->blocked_own_ns = clock_own(world, node);
    else
        node->raft_ahead_ns -=
            clock_missed_ticks(world, node, node->blocked_own_ns) * node->state.options.tick_ns;
    node->state.blocked = blocked;
    if (blocked || !node->state.running || node->state.holds > 0)
        return;
    host_go_on(world, node);
    node_catch_up(world, node);
}

/* ---- etcd's adjustTicks: the first election timeout after a start is mostly skipped ---- */

/* It looks so often, 100 times at most. */
#define LOOK_NS (50 * NS_PER_MS)
enum { LOOKS = 100 };

static void skip_ticks(struct world *world, struct node *node, uint64_t left)
{
    uint64_t ticks = node->state.options.election_base;
    node->raft_ahead_ns += (ticks > left ? ticks - left : 0) * node->state.options.tick_ns;
    node_rearm(world, node->state.id);
}

static void look_later(struct world *world, const struct node *node, uint8_t looks)
{
    queue_push(&world->queue, world->state.now_ns + LOOK_NS,
               (struct event){.kind = EVENT_PEERS,
                              .input = looks,
                              .node = node->state.id,
                              .number = node->state.incarnation});
}

/* Vault triples its timeouts at an unseal. They are normal again, and its timer ends, after another
 * draw from the longer range. A cluster's first start has a leader from the beginning. */
static void lengthen_first_timeout(struct world *world, const struct node *node)
{
    const struct raft_options *options = &node->state.options;
    uint64_t key = rng_key(world->seed, RNG_FIRST_TIMEOUT, node->state.id, node->state.incarnation);
    uint64_t units =
        min_u64(chance_between(chance_draw(key, 0), options->election_min, options->election_max),
                chance_between(chance_draw(key, 1), options->election_min, options->election_max));
    node_input(world, node->state.id,
               (struct raft_input){.kind = RAFT_SET_TIMEOUT,
                                   .value = units * node->state.host.restart_factor});
}

void host_started(struct world *world, struct node *node)
{
    const struct raft_members *members = node->state.view->members;
    bool manages_roles = standby_start(world, node);
    if (manages_roles || node->state.host.leaves || node->state.host.dead_after_ns ||
        node->seat.managed)
        autopilot_schedule_check(world);
    if (node->state.host.restart_factor > 1 && node->state.incarnation > 1 && !world->processes)
        lengthen_first_timeout(world, node);
    if (has_takeover(&node->state.host))
        takeover_start(world, node);
    if (node->state.host.lock_retry_ns && !world->processes)
        lock_start(world);
    if (!node->state.host.skip_first_ticks)
        return;
    if (raft_set_count(&members->voters) + raft_set_count(&members->learners) == 1)
        skip_ticks(world, node, 1);
    else
        look_later(world, node, 0);
}

void host_look(struct world *world, struct event *event)
{
    struct node *node = &world->nodes[event->node];
    uint32_t connected = 0;
    if (!node->state.running || node->state.incarnation != event->number)
        return;
    for (uint32_t peer = 1; peer <= world->state.node_count; peer++)
        connected += (raft_set_has(&node->state.view->members->voters, peer) ||
                      raft_set_has(&node->state.view->members->learners, peer)) &&
                     peer_is_connected(world, node->state.id, peer);
    if (connected >= 2 && node->state.holds == 0)
        skip_ticks(world, node, 2);
    else if (event->input + 1 < LOOKS)
        look_later(world, node, (uint8_t)(event->input + 1));
}

/* ---- a graceful stop ---- */

static void look_again(struct world *world, const struct node *node)
{
    uint64_t beat_ns = node->state.options.heartbeat * timer_unit_ns(&node->state.options);
    /* Kafka and dqlite go on as soon as they may. */
    if (node->state.backend.fetches || node->standby.handover != HANDOVER_NONE)
        beat_ns = min_u64(beat_ns, 20 * NS_PER_MS);
    queue_push(&world->queue, world->state.now_ns + beat_ns,
               (struct event){
                   .kind = EVENT_STOP, .node = node->state.id, .number = node->state.incarnation});
}

/* Returns true while a Raft leader hands over its leadership. */
static bool hands_over(struct world *world, struct node *node)
{
    if (node->state.hands_over)
        return node->state.role == RAFT_LEADER || node->lead == RAFT_NONE;
    bool can = node->state.host.hands_over && !node->state.awaits_lock &&
               !(node->state.backend.lacks >> RAFT_TRANSFER & 1);
    uint32_t to = can && node->state.role == RAFT_LEADER ? successor_of(world, node) : RAFT_NONE;
    if (!to)
        return false;
    if (world->state.now_ns < node->parts_ns)
        return true;
    node->state.hands_over = true;
    if (node->state.backend.fetches) /* it ranks its successors itself */
        to = RAFT_NONE;
    node_input(world, node->state.id, (struct raft_input){.kind = RAFT_TRANSFER, .node = to});
    return true;
}

/* Consul's raftRemoveGracePeriod: how long a node that leaves waits for its removal. */
#define LEAVE_NS (5 * NS_PER_S)

/* Returns true while a node that got SIGTERM has to run on: it hands over, then it leaves. */
static bool prepares_to_stop(struct world *world, struct node *node)
{
    if (!node->state.leaves) {
        if (world->state.brokers && world->broker_hooks->leaves(world, node))
            return true;
        if (standby_awaits_successor(world, node))
            return true;
        if (world->state.now_ns < node->stops_by_ns && hands_over(world, node))
            return true;
        if (standby_awaits_demotion(world, node))
            return true;
        if (!node->state.host.leaves)
            return false;
        node->state.leaves = true;
        node->stops_by_ns = world->state.now_ns + LEAVE_NS;
    }
    return autopilot_leave(world, node) && world->state.now_ns < node->stops_by_ns;
}

/* It tries to hand over for as long as it works on a request, or for two election timeouts. */
void node_shut_down(struct world *world, uint32_t id)
{
    struct node *node = &world->nodes[id];
    uint64_t limit_ns = request_limit_ns(&node->state.host, &node->state.options);
    if (!limit_ns)
        limit_ns = 2 * node->state.options.election_base * timer_unit_ns(&node->state.options);
    if (node->stops > 0) {
        node->stops++;
        return;
    }
    node->state.hands_over = false;
    if (world->processes && node->state.running) { /* its driver sends the signal */
        node->state.hands_over = true;
        node->stops++;
        return;
    }
    node->parts_ns = add_ns(world->state.now_ns, node->state.host.parting_ns);
    node->stops_by_ns = node->parts_ns + limit_ns;
    standby_begin_handover(world, node);
    if (!node->state.running || !prepares_to_stop(world, node)) {
        node_close(world, id);
        return;
    }
    node->stops++;
    look_again(world, node);
}

void host_stopping(struct world *world, const struct event *event)
{
    struct node *node = &world->nodes[event->node];
    if (!node->state.running || node->state.incarnation != event->number || node->stops == 0)
        return;
    if (prepares_to_stop(world, node)) {
        look_again(world, node);
        return;
    }
    node->stops--; /* the others become reasons to be down with it */
    node_close(world, node->state.id);
}

/* A user's elector may rely on the contract that a stopping incarnation never carries on. */
static bool stop_takes_time(const struct world *world, const struct node *node)
{
    return node->state.hands_over || node->state.backend.fetches ||
           node->standby.handover != HANDOVER_NONE || node->state.host.parting_ns > 0 ||
           distribution_high(&world->state.scenario->shutdown) > 0 ||
           scenario_has_own_controller(world->state.scenario);
}

void node_start_up(struct world *world, uint32_t id, const struct option_changes *changes)
{
    struct node *node = &world->nodes[id];
    /* A stop that takes time is not called off when the action ends: the process exits first. */
    if (node->stops > 0 && !node->state.returns && !world->processes &&
        stop_takes_time(world, node)) {
        node->state.returns = true;
        node->returns_with = changes;
        return;
    }
    if (node->stops > 0) {
        if (--node->stops > 0)
            return;
        node->state.leaves = false;
        if (world->state.brokers)
            world->broker_hooks->stays(world, node);
        return;
    }
    node_change(world, id, changes);
    node_let_up(world, id);
}

/* ---- a member that was removed ---- */

void host_removed(struct world *world, struct node *node)
{
    if (node->state.host.exits)
        queue_push(&world->queue, world->state.now_ns + node->state.host.exit_ns,
                   (struct event){.kind = EVENT_EXIT,
                                  .node = node->state.id,
                                  .number = node->state.incarnation});
}

void host_exit(struct world *world, struct event *event)
{
    struct node *node = &world->nodes[event->node];
    if (node->state.running && node->state.incarnation == event->number && !node->member &&
        (node->state.holds == 0 || !node_put_off(world, node, event)))
        node_exit(world, node->state.id);
}

void host_stop(struct world *world, struct node *node)
{
    packet_free_chain(world, node->state.queued);
    node->state.queued = NULL;
    node->sender = (struct sender){0};
}

/* ---- what a step wants sent ---- */

/* Nothing holds a message up but its write, and that only if its host waits. */
static void send_one(struct world *world, struct node *node, const struct raft_message *message,
                     uint64_t due_ns)
{
    struct packet *packet = packet_new(world, message, world->output.bodies + message->body);
    packet->id = due_ns;
    if (message->wait > node->state.disk.durable_ticket &&
        !host_has(&node->state, HOST_PERSIST_AFTER_SEND))
        disk_wait(world, node, message->wait, packet);
    else
        host_release(world, node, packet);
}

void host_send(struct world *world, struct node *node, enum raft_input_kind input)
{
    const struct raft_output *output = &world->output;
    uint64_t due_ns = world->state.now_ns;
    if (host_has(&node->state, HOST_NO_TRANSPORT)) {
        lose_all(world, LOSS_NO_TRANSPORT);
        return;
    }
    if (host_has(&node->state, HOST_OUTPUT_AT_TICKS))
        due_ns = next_tick(world, node, input);
    for (uint32_t i = 0; i < output->message_count; i++)
        send_one(world, node, &output->messages[i], due_ns);
}
