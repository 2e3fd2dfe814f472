#include "sim/cluster/world/call_faults.h"

#include <stdlib.h>
#include <string.h>

#include "sim/cluster/faults.h"
#include "sim/cluster/world/net.h"

/* Calls whose next message a node or its leader has yet to send, oldest first. */
struct call_queue {
    uint64_t *ids;
    size_t first, count, room;
};

/* The faults that hold up one node. Each is a cause, as in call_faults.h. */
struct node_faults {
    uint32_t down_by;    /* what last took it down */
    uint32_t stopped_by; /* what stops it now */
    uint32_t last;       /* what last stopped it, or lost its messages */
    /* The node has yet to recover from this fault: it must be at most `lag` entries behind, and
     * follow the leader if `must_follow`. */
    uint32_t behind_by;
    uint64_t lag;
    bool must_follow;
    bool awaits_resend;    /* the network itself has lost entries for it */
    struct node_wait work; /* the message, write or step under way that ends last */
    struct call_queue unforwarded, reads;
    uint32_t forwarded; /* how many commands it had forwarded before its latest call */
};

/* The undelivered messages that wait for a lost packet, between two nodes in either direction. */
struct stalled_messages {
    uint32_t by_hardware, by_faults;
    uint32_t fault; /* the latest of those faults */
};

struct faults_on_calls {
    uint32_t leader; /* the last node to become leader, or 0 if it has crashed */
    struct node_faults *nodes;
    struct stalled_messages *links;
};

static struct node_faults *faults_of(const struct world *world, uint32_t id)
{
    return &world->state.calls->faults->nodes[id];
}

static uint32_t leader_of(const struct world *world)
{
    return world->state.calls->faults->leader;
}

static struct stalled_messages *link_between(const struct world *world, uint32_t a, uint32_t b)
{
    return &world->state.calls->faults->links[min_u64(a, b) * world->state.stride + max_u64(a, b)];
}

static bool is_fault(uint32_t cause)
{
    return cause && cause != CAUSE_IS_HARDWARE;
}

/* ---- a node's clock ---- */

static struct node_wait stopped_by(uint32_t fault)
{
    return (struct node_wait){.fault = fault, .until_ns = NS_MAX};
}

static struct node_wait present_wait(const struct world *world, uint32_t id)
{
    const struct node_faults *node = faults_of(world, id);
    const struct stalled_messages *link = link_between(world, id, leader_of(world));
    if (node->stopped_by)
        return stopped_by(node->stopped_by);
    if (link->by_hardware || node->awaits_resend)
        return (struct node_wait){0};
    if (link->by_faults)
        return stopped_by(link->fault);
    return node->behind_by && leader_of(world) ? stopped_by(node->behind_by) : node->work;
}

static void update_clock(struct world *world, uint32_t id)
{
    fault_clock_set(&world->state.calls->machines[id].clock, world->state.now_ns,
                    present_wait(world, id));
}

/* Returns the fault for which the node's clock now runs at full speed, or 0. */
static uint32_t fault_that_stops(const struct world *world, uint32_t id)
{
    const struct node_wait *wait = &world->state.calls->machines[id].clock.wait;
    return wait->until_ns == NS_MAX ? wait->fault : 0;
}

static uint64_t lag_of(const struct world *world, uint32_t id)
{
    uint64_t committed = world->state.calls->applied.count;
    return committed - min_u64(committed, world->nodes[id].state.applied);
}

static bool follows_leader(const struct world *world, uint32_t id)
{
    return leader_of(world) && world->nodes[id].lead == leader_of(world);
}

static void fall_behind(struct world *world, uint32_t id, uint32_t fault, bool must_follow)
{
    struct node_faults *node = faults_of(world, id);
    if (!node->behind_by) {
        node->lag = lag_of(world, id);
        node->must_follow = false;
    }
    node->behind_by = node->last = fault;
    node->must_follow |= must_follow;
    node->awaits_resend = false;
}

static void check_recovery(struct world *world, uint32_t id)
{
    struct node_faults *node = faults_of(world, id);
    if (!node->behind_by || node->stopped_by || lag_of(world, id) > node->lag ||
        (node->must_follow && !follows_leader(world, id)))
        return;
    node->behind_by = 0;
    update_clock(world, id);
}

/* Returns the first active fault with one of these effects on the node, as a cause. */
static uint32_t active_fault(const struct world *world, uint32_t id, uint64_t effects)
{
    for (uint32_t i = 0; i < world->active_count; i++) {
        const struct deed *fault = &world->state.deeds[world->active[i]];
        if (action_does(fault->action, effects) && raft_set_has(&fault->nodes, id))
            return fault->number + 1;
    }
    return 0;
}

static void review_stop(struct world *world, uint32_t id, bool sync_hangs)
{
    const struct node *process = &world->nodes[id];
    struct node_faults *node = faults_of(world, id);
    uint64_t effects = EFFECT(PAUSES) | EFFECT(STALLS_APPLY);
    if (sync_hangs || process->state.disk.overdue || process->database.overdue)
        effects |= EFFECT(HANGS_WRITES);
    node->stopped_by = process->state.running ? active_fault(world, id, effects) : node->down_by;
    if (node->stopped_by)
        fall_behind(world, id, node->stopped_by,
                    !process->state.running || follows_leader(world, id));
    check_recovery(world, id);
    update_clock(world, id);
}

void call_faults_on_hung_sync(struct world *world, uint32_t id)
{
    review_stop(world, id, true);
}

void call_faults_on_apply(struct world *world, uint32_t id)
{
    struct node_faults *node = faults_of(world, id);
    if (!node->behind_by && !node->awaits_resend)
        return;
    node->awaits_resend = false;
    review_stop(world, id, false);
}

void call_faults_on_work(struct world *world, uint32_t id, struct node_wait work)
{
    struct node_faults *node = faults_of(world, id);
    work.until_ns = min_u64(work.until_ns, NS_MAX - 1);
    if (work.until_ns <= node->work.until_ns)
        return;
    /* A distant node waits for its messages meanwhile, which are not noted one by one. */
    uint32_t leader = leader_of(world);
    if (work.fault && leader && leader != id)
        work.length_ns =
            max_u64(work.length_ns, round_trip_ns(world->state.scenario, id, leader) / 2);
    node->work = work;
    update_clock(world, id);
}

uint32_t call_faults_down_cause(const struct world *world, uint32_t id)
{
    return faults_of(world, id)->down_by;
}

/* ---- a call's account ---- */

/* Returns NULL unless the call is a client's, and still open. */
static struct call *open_call(const struct world *world, uint64_t id)
{
    struct call *call = id ? call_at(&world->state, id) : NULL;
    return call && call->client && call->outcome == CALL_OPEN ? call : NULL;
}

static inline void await(struct world *world, struct call *call, enum call_awaits what)
{
    struct call_faults *faults = &call->faults;
    const struct fault_clock *clock = &world->state.calls->machines[call->to].clock;
    uint64_t reading_ns = fault_clock_read_ns(clock, world->state.now_ns);
    if (faults->awaits == AWAITS_FAULT ||
        (faults->awaits == AWAITS_NODE && faults->reading_ns != reading_ns))
        *faults = call_faults_so_far(&world->state, call);
    faults->awaits = (uint8_t)what;
    faults->reading_ns = reading_ns;
}

/* From now on, the call waits for this cause. */
static void hold_call(struct world *world, struct call *call, uint32_t cause)
{
    await(world, call, is_fault(cause) ? AWAITS_FAULT : AWAITS_CLUSTER);
    if (!is_fault(cause))
        return;
    call->faults.reading_ns = world->state.now_ns;
    call->faults.holding = cause;
}

static void lose_call(struct world *world, struct call *call, uint32_t cause)
{
    hold_call(world, call, cause);
    call->faults.lost = is_fault(cause);
    if (is_fault(cause))
        world->state.deeds[cause - 1].lost_call_ns = world->state.now_ns;
}

static void delay_call_by(struct world *world, struct call *call, const struct fate *fate)
{
    if (fate->fault && call->faults.awaits != AWAITS_FAULT)
        call_faults_add(&call->faults, fate->fault, call->to,
                        min_u64(fate->delay_ns, call->expires_ns - world->state.now_ns));
}

void call_faults_on_send(struct world *world, struct call *call, uint32_t to, bool awaits_dial)
{
    await(world, call, AWAITS_ARRIVAL);
    call->faults.lost = false;
    call->to = to;
    if (awaits_dial)
        hold_call(world, call, faults_of(world, to)->down_by);
}

void call_faults_on_arrival(struct world *world, uint64_t id)
{
    struct call *call = open_call(world, id);
    if (!call)
        return;
    const struct node *node = &world->nodes[call->to];
    check_recovery(world, call->to);
    call->faults.lost = false;
    if (node->starting || node_takes_clients(node))
        await(world, call, AWAITS_NODE);
    else
        lose_call(world, call, faults_of(world, call->to)->down_by);
}

static void enqueue_call(const struct world *world, struct call_queue *queue, uint64_t id)
{
    while (queue->first < queue->count && !open_call(world, queue->ids[queue->first]))
        queue->first++;
    if (queue->first > 0 && queue->first >= queue->count / 2) {
        queue->count -= queue->first;
        memmove(queue->ids, queue->ids + queue->first, queue->count * sizeof *queue->ids);
        queue->first = 0;
    }
    queue->ids = make_room(queue->ids, &queue->room, queue->count + 1, sizeof *queue->ids);
    queue->ids[queue->count++] = id;
}

static size_t link_to_leader(const struct world *world, const struct node *node)
{
    return (size_t)node->state.id * world->state.stride + leader_of(world);
}

static uint32_t count_forwarded_commands(const struct world *world, const struct node *node)
{
    return world->link_sent[RAFT_MSG_PROPOSE * world->link_room + link_to_leader(world, node)];
}

void call_faults_before_step(struct world *world, const struct node *node, uint64_t id)
{
    struct node_faults *faults = faults_of(world, node->state.id);
    /* Unless messages wait for the host or its disk, the earlier calls have left or never will. */
    if (!node->state.queued && node->state.disk.count == 0)
        faults->unforwarded.first = faults->unforwarded.count = 0;
    enqueue_call(world, &faults->unforwarded, id);
    faults->forwarded = count_forwarded_commands(world, node);
}

/* Handles a command that was forwarded on an undisturbed link, which calls no other hook. */
void call_faults_after_proposal(struct world *world, const struct node *node, uint64_t id)
{
    struct node_faults *faults = faults_of(world, node->state.id);
    if (faults->unforwarded.first == faults->unforwarded.count ||
        faults->forwarded == count_forwarded_commands(world, node) ||
        !net_is_undisturbed(world, node->state.id, leader_of(world)))
        return;
    faults->unforwarded.first = faults->unforwarded.count = 0;
    struct call *call = open_call(world, id);
    if (!call || call->answer != CALL_OPEN)
        return;
    await(world, call, AWAITS_CLUSTER);
    /* On an ordered link, it cannot overtake a message that a fault has delayed. */
    const struct net_link *link = &world->links[link_to_leader(world, node)];
    uint64_t until_ns = min_u64(link->last_ns, faults->work.until_ns);
    if (faults->work.fault && link->class->fifo && until_ns > world->state.now_ns) {
        uint64_t late_ns = until_ns - world->state.now_ns;
        uint64_t usual_ns =
            round_trip_ns(world->state.scenario, node->state.id, leader_of(world)) / 2;
        delay_call_by(world, call,
                      &(struct fate){.fault = faults->work.fault,
                                     .delay_ns = late_ns - min_u64(late_ns, usual_ns)});
    }
}

void call_faults_on_commit(struct world *world, uint64_t id)
{
    struct call *call = open_call(world, id);
    if (call && call->answer == CALL_OPEN && call->node && !call->faults.lost)
        await(world, call, AWAITS_NODE);
}

/* A node that knows the leader refuses for reasons of its own. */
void call_faults_on_answer(struct world *world, struct call *call)
{
    if (call->outcome != CALL_OPEN || (call->faults.lost && call->answer != CALL_OK))
        return;
    call->faults.lost = false;
    if (call->answer == CALL_REFUSED && !follows_leader(world, call->to))
        lose_call(world, call, fault_that_stops(world, call->to));
    else
        await(world, call, AWAITS_CLUSTER);
}

void call_faults_on_end(struct world *world, struct call *call)
{
    await(world, call, AWAITS_NOTHING);
}

/* ---- messages ---- */

static bool is_forward(const struct raft_message *label)
{
    return label->kind == RAFT_MSG_PROPOSE || label->kind == RAFT_MSG_READ_INDEX;
}

static bool is_of_client(const struct raft_message *label)
{
    return (RAFT_MSGS_OF_CLIENT | RAFT_MSGS_TO_CLIENT) >> label->kind & 1;
}

/* Returns the node whose clock the message concerns: the end opposite to the leader. Or 0. */
static uint32_t follower_of(const struct world *world, const struct raft_message *label)
{
    if (!label->from || !label->to || is_of_client(label) || raft_message_of_brokers(label->kind))
        return 0;
    return label->from == leader_of(world) ? label->to
           : label->to == leader_of(world) ? label->from
                                           : 0;
}

/* Removes the oldest call from the queue that still waits for such a message. Returns it, or 0. */
static uint64_t take_waiting(const struct world *world, struct call_queue *queue)
{
    while (queue->first < queue->count) {
        uint64_t id = queue->ids[queue->first++];
        const struct call *call = call_at(&world->state, id);
        if (call->outcome == CALL_OPEN && call->answer == CALL_OPEN && !call->delay &&
            !call->index && !call->faults.lost && call->faults.awaits != AWAITS_NOTHING)
            return id;
    }
    return 0;
}

/* Returns the call that a message carries, or 0. Nodes forward calls, and leaders confirm reads, in
 * the order in which they got them. */
static uint64_t call_in(struct world *world, const struct raft_message *label)
{
    if (label->kind == RAFT_MSG_CALL || label->kind == RAFT_MSG_CALL_REPLY)
        return label->index;
    if (label->kind == RAFT_MSG_READ_INDEX_REPLY)
        return take_waiting(world, &faults_of(world, label->to)->reads);
    if (!is_forward(label))
        return 0;
    struct node_faults *node = faults_of(world, label->from);
    uint64_t id = take_waiting(world, &node->unforwarded);
    if (id && label->kind == RAFT_MSG_READ_INDEX)
        enqueue_call(world, &node->reads, id);
    return id;
}

static void lose_message(struct world *world, const struct raft_message *label, uint64_t id,
                         uint32_t cause)
{
    struct call *call = open_call(world, id);
    if (call && is_fault(cause))
        lose_call(world, call, cause);
    else if (call && !call->faults.lost)
        await(world, call, AWAITS_NOTHING);
    uint32_t follower = follower_of(world, label);
    if (!follower || !cause || is_forward(label) || label->kind == RAFT_MSG_READ_INDEX_REPLY)
        return;
    struct node_faults *node = faults_of(world, follower);
    const uint64_t entries =
        RAFT_MSG_BIT(APPEND) | RAFT_MSG_BIT(SNAPSHOT) | RAFT_MSG_BIT(METADATA_FETCH_REPLY);
    if (is_fault(cause)) {
        fall_behind(world, follower, cause, true);
    } else if (entries >> label->kind & 1) {
        node->awaits_resend = true;
        node->last = cause;
    }
    update_clock(world, follower);
}

static void delay_follower(struct world *world, const struct raft_message *label,
                           const struct fate *fate)
{
    uint32_t follower = follower_of(world, label);
    if (!follower || !fate->fault)
        return;
    uint64_t usual_ns =
        add_ns(round_trip_ns(world->state.scenario, label->from, label->to) / 2, fate->queued_ns);
    uint64_t length_ns = add_ns(usual_ns, fate->delay_ns);
    call_faults_on_work(world, follower,
                        (struct node_wait){fate->fault, add_ns(world->state.now_ns, length_ns),
                                           length_ns, fate->delay_ns});
}

void call_faults_on_message(struct world *world, const struct raft_message *label,
                            const struct fate *fate)
{
    uint64_t id = call_in(world, label);
    if (fate->cut || fate->copies == 0 || fate->held) {
        lose_message(world, label, id, fate->fault ? fate->fault : CAUSE_IS_HARDWARE);
        struct call *held = fate->held ? open_call(world, id) : NULL;
        if (held)
            held->faults.lost = false;
        return;
    }
    delay_follower(world, label, fate);
    struct call *call = open_call(world, id);
    if (call && label->kind == RAFT_MSG_PROPOSE)
        await(world, call, AWAITS_CLUSTER);
    if (call && call->faults.awaits != AWAITS_NODE)
        delay_call_by(world, call, fate);
}

void call_faults_on_backoff(struct world *world, const struct raft_message *label)
{
    lose_message(world, label, 0, faults_of(world, label->to)->last);
}

void call_faults_on_write(struct world *world, struct packet *message)
{
    message->call = (uint32_t)call_in(world, &message->label);
}

void call_faults_on_stall(struct world *world, struct packet *message, uint32_t cause)
{
    const struct raft_message *label = &message->label;
    uint32_t before = message->stalled_by;
    if (cause == before)
        return;
    message->stalled_by = cause;
    if (is_of_client(label)) {
        struct call *call = open_call(world, message->call);
        if (call && !call->faults.lost)
            hold_call(world, call, cause);
    } else if (!raft_message_of_brokers(label->kind)) {
        struct stalled_messages *link = link_between(world, label->from, label->to);
        link->by_hardware += (cause == CAUSE_IS_HARDWARE);
        link->by_hardware -= (before == CAUSE_IS_HARDWARE);
        link->by_faults += is_fault(cause);
        link->by_faults -= is_fault(before);
        link->fault = is_fault(cause) ? cause : link->fault;
        if (follower_of(world, label))
            update_clock(world, follower_of(world, label));
    }
}

void call_faults_on_redial(struct world *world, struct packet *message)
{
    const struct raft_message *label = &message->label;
    uint32_t id = is_of_client(label) ? label->to : follower_of(world, label);
    call_faults_on_stall(world, message, faults_of(world, id)->last);
}

void call_faults_on_late_packet(struct world *world, const struct raft_message *ends,
                                const struct fate *fate, uint32_t id)
{
    struct call *call = open_call(world, id);
    if (call)
        delay_call_by(world, call, fate);
    delay_follower(world, ends, fate);
}

void call_faults_on_delivery(struct world *world, struct packet *message)
{
    const struct raft_message *label = &message->label;
    call_faults_on_stall(world, message, 0);
    struct call *call = label->kind == RAFT_MSG_PROPOSE ? open_call(world, message->call) : NULL;
    if (call && !call->faults.lost)
        await(world, call, AWAITS_CLUSTER);
}

/* Returns why a connection failed although no lost packet had stalled this message. */
static uint32_t cause_of_disconnection(const struct world *world, const struct raft_message *label)
{
    if (is_of_client(label))
        return faults_of(world, label->from | label->to)->down_by;
    uint32_t follower = follower_of(world, label);
    if (!follower || fault_that_stops(world, follower))
        return follower ? fault_that_stops(world, follower) : 0;
    const struct fault_query query = {.during = timespan_since(world->state.now_ns),
                                      .from = label->from,
                                      .to = label->to,
                                      .both = true,
                                      .effects = EFFECT(RESETS)};
    const struct deed *reset = fault_find(&world->state, query);
    return reset ? reset->number + 1 : 0;
}

void call_faults_on_loss(struct world *world, struct packet *message)
{
    const struct raft_message *label = &message->label;
    uint32_t cause =
        message->stalled_by ? message->stalled_by : cause_of_disconnection(world, label);
    lose_message(world, label, message->call, cause);
    call_faults_on_stall(world, message, 0);
}

/* ---- faults, crashes and leaders ---- */

static void lose_calls_at(struct world *world, uint32_t id)
{
    for (uint32_t client = 1; client <= world->state.scenario->client_count; client++) {
        const struct client_calls *caller = &world->state.calls->callers[client];
        for (size_t i = caller->first; i < caller->count; i++) {
            struct call *call = open_call(world, caller->open[i]);
            if (call && call->to == id && call->answer == CALL_OPEN && !call->delay)
                lose_call(world, call, faults_of(world, id)->down_by);
        }
    }
}

static void note_action(struct world *world, const struct deed *deed, bool begins)
{
    for (uint32_t id = 0; (id = raft_set_next(&deed->hit, id));) {
        struct node_faults *node = faults_of(world, id);
        if (begins && action_does(deed->action, EFFECTS_ENDING_PROCESS | EFFECT(KEEPS_DOWN)))
            node->down_by = deed->number + 1;
        /* Unlike a write or a message, a slow step ends with its fault. */
        if (!begins && deed->action->on_step && node->work.fault == deed->number + 1)
            node->work = (struct node_wait){0};
    }
}

/* Until the first fault, only the leader is tracked. */
static void start_measuring(struct world *world)
{
    struct calls *calls = world->state.calls;
    uint32_t stride = world->state.stride;
    if (!calls->faults->nodes) {
        calls->faults->nodes = allocate(stride, sizeof *calls->faults->nodes);
        calls->faults->links = allocate((size_t)stride * stride, sizeof *calls->faults->links);
    }
    memset(calls->faults->links, 0, (size_t)stride * stride * sizeof *calls->faults->links);
    for (uint32_t id = 0; id < stride; id++) {
        const struct node_faults old = calls->faults->nodes[id];
        calls->faults->nodes[id] = (struct node_faults){
            .unforwarded = {.ids = old.unforwarded.ids, .room = old.unforwarded.room},
            .reads = {.ids = old.reads.ids, .room = old.reads.room}};
    }
    world->state.measures_calls = true;
}

static void observe_change(void *state, const struct cluster_state *cluster,
                           const struct record *record)
{
    struct world *world = state;
    if (record->kind == RECORD_BECAME_LEADER)
        cluster->calls->faults->leader = record->node;
    else if (record->kind == RECORD_CRASHED && record->node == leader_of(world))
        cluster->calls->faults->leader = 0;
    if (record->kind == RECORD_ACTION_BEGIN && !measures_call_faults(world))
        start_measuring(world);
    if (!measures_call_faults(world))
        return;
    if (record->kind == RECORD_ACTION_BEGIN || record->kind == RECORD_ACTION_END)
        note_action(world, &cluster->deeds[record->value], record->kind == RECORD_ACTION_BEGIN);
    if (record->kind == RECORD_CRASHED) {
        struct node_faults *node = faults_of(world, record->node);
        if (record->detail != CRASH_PLAN) /* a node may panic at what a fault has left of it */
            node->down_by = node->behind_by;
        lose_calls_at(world, record->node);
    }
    for (uint32_t id = 1; id <= cluster->node_count; id++)
        review_stop(world, id, false);
}

void call_faults_begin(struct world *world)
{
    struct calls *calls = world->state.calls;
    for (uint32_t id = 0; id < calls->machine_room; id++)
        fault_clock_reset(&calls->machines[id].clock);
    if (world->processes || !world->state.scenario->item_count)
        return;
    if (!calls->faults)
        calls->faults = allocate(1, sizeof *calls->faults);
    calls->faults->leader = 0;
    cluster_subscribe(&world->state,
                      KINDS(RECORD_ACTION_BEGIN, RECORD_ACTION_END, RECORD_CRASHED, RECORD_STARTED,
                            RECORD_RESUMED, RECORD_BECAME_LEADER),
                      (struct subscription){.observe = observe_change, .state = world});
}

void call_faults_free(struct calls *calls)
{
    for (uint32_t id = 0; id < calls->machine_room; id++)
        fault_clock_close(&calls->machines[id].clock);
    if (!calls->faults)
        return;
    for (uint32_t id = 0; calls->faults->nodes && id < calls->machine_room; id++) {
        free(calls->faults->nodes[id].unforwarded.ids);
        free(calls->faults->nodes[id].reads.ids);
    }
    free(calls->faults->nodes);
    free(calls->faults->links);
    free(calls->faults);
}
