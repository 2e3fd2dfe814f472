/* The event loop of a built-in live node. Messages, commands from raftsim, timeouts and finished
 * syncs become inputs of raftsim's own Raft implementation (`raft_core`). Its outputs go to the log
 * file and to the peers. A node always ends by exiting immediately, so a stop and a crash leave the
 * same state behind, and nothing here is freed. */
#include "sim/live/member/member.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/signalfd.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include "raft/membership.h"
#include "sim/base/rng.h"
#include "sim/base/stopwatch.h"
#include "sim/live/member/codec.h"
#include "sim/live/member/io/keys.h"
#include "sim/live/member/io/mesh.h"
#include "sim/live/member/io/storage.h"
#include "sim/live/member/reporter.h"
#include "sim/live/member/ticker.h"

/* An outgoing message that is held back until a disk write is durable, or a blocking sync ends. */
struct held {
    struct held *next;
    struct raft_message message;
    uint64_t body[];
};

struct member {
    const struct member_plan *plan;
    const struct host_options *host;
    uv_loop_t loop;
    struct reporter reporter;

    void *core;                   /* this node's Raft instance */
    const struct raft_view *view; /* its current state: role, term, commit index and so on */
    struct raft_output output;
    uint64_t apply_to;

    struct ticker ticker; /* the Raft clock: the time that the Raft code sees */
    uint64_t deadline_ns; /* when Raft's next timeout is due, by the clock in `ticker` */
    int alarm;            /* a timerfd: libuv's timers count whole milliseconds */
    uv_poll_t alarm_poll, order_poll;

    struct storage storage;
    struct raft_write *writes; /* the writes after `persisted`, oldest first */
    size_t write_count, write_room;
    /* Sequence numbers of disk writes. `durable` is the last write that is on disk; `persisted` is
     * the last write that Raft has been told is on disk. */
    uint64_t durable, persisted;
    /* True during a disk sync that blocks the Raft loop (SYNC_BLOCKS_LOOP). The Raft clock then
     * stands still, no message is sent and no entry is applied. */
    bool blocked;

    struct mesh *mesh;
    /* The simulation numbers the connections between two nodes; this is the number of the one that
     * carries appends. It only labels connect and disconnect events, to match a simulated run. */
    uint32_t channel;
    struct held *held, **held_end;
    uint64_t message_count;
    struct bytes encoded;
    struct decoded_message received;

    uv_poll_t sigterm_poll;
    uv_timer_t dial_timer, start_timer, stop_timer;
    uint64_t started_ns, stop_by_ns;
    uint64_t *acknowledged; /* for each peer id, the last log index that it acknowledged */
};

static _Noreturn void exit_with_error(const char *message)
{
    dprintf(STDERR_FILENO, "%s\n", message);
    _exit(1);
}

static bool has_host_fault(const struct member *member, enum host_fault fault)
{
    return member->host->faults >> fault & 1;
}

static void report_event(struct member *member, struct record record)
{
    record.node = member->plan->id;
    reporter_send_event(&member->reporter, record);
}

/* ---- sending ---- */

static struct record trace_event_for_message(enum record_kind kind,
                                             const struct raft_message *message, uint32_t peer,
                                             uint64_t id)
{
    return (struct record){.kind = (uint8_t)kind,
                           .peer = peer,
                           .message = message->kind,
                           .reject = message->reject,
                           .term = message->term,
                           .index = message->index,
                           .value = id};
}

/* Returns a message id that is unique across all nodes and restarts. */
static uint64_t new_message_id(struct member *member)
{
    const struct member_plan *plan = member->plan;
    uint64_t number = ((uint64_t)plan->start << 32) + member->message_count++;
    return number * plan->scenario->node_count + plan->id;
}

static void report_loss(struct member *member, const struct raft_message *message, uint64_t id,
                        enum loss_reason why)
{
    struct record lost = trace_event_for_message(RECORD_LOST, message, message->to, id);
    lost.detail = (uint8_t)why;
    report_event(member, lost);
}

static void transmit_message(struct member *member, const struct raft_message *message,
                             const void *body)
{
    struct bytes *encoded = &member->encoded;
    uint64_t id = new_message_id(member);
    report_event(member, trace_event_for_message(RECORD_SENT, message, message->to, id));
    encoded->size = 0;
    codec_encode(encoded, id, message, body);
    mesh_send(member->mesh, &(struct mesh_message){message->to, encoded->data, encoded->size});
}

/* Returns true if the message may be sent now. A vote or an acknowledgement must wait until the
 * state that it promises is on disk. Nothing is sent during a blocking sync. */
static bool may_send(const struct member *member, const struct raft_message *message)
{
    return message->wait <= member->persisted && !member->blocked;
}

static void defer_message(struct member *member, const struct raft_message *message,
                          const void *body)
{
    struct held *held = allocate(1, sizeof *held + message->body_size);
    held->message = *message;
    if (message->body_size > 0)
        memcpy(held->body, body, message->body_size);
    *member->held_end = held;
    member->held_end = &held->next;
}

static void send_unblocked_messages(struct member *member)
{
    struct held **at = &member->held;
    while (*at) {
        struct held *held = *at;
        if (!may_send(member, &held->message)) {
            at = &held->next;
            continue;
        }
        *at = held->next;
        transmit_message(member, &held->message, held->body);
        free(held);
    }
    member->held_end = at;
}

/* Sends Raft's outgoing messages, and defers those that must wait for the disk. Under a host fault
 * that disables the loop or the transport, reports them as lost instead. */
static void send_output(struct member *member)
{
    const struct raft_output *output = &member->output;
    for (uint32_t i = 0; i < output->message_count; i++) {
        const struct raft_message *message = &output->messages[i];
        const void *body = message->body_size > 0 ? output->bodies + message->body : NULL;
        if (has_host_fault(member, HOST_NO_LOOP))
            report_loss(member, message, new_message_id(member), LOSS_DISCARDED);
        else if (has_host_fault(member, HOST_NO_TRANSPORT))
            report_loss(member, message, new_message_id(member), LOSS_NO_TRANSPORT);
        else if (may_send(member, message))
            transmit_message(member, message, body);
        else
            defer_message(member, message, body);
    }
}

/* ---- stepping ---- */

/* Updates and returns the time that the Raft code sees. It stands still while `blocked`. */
static uint64_t read_raft_clock(struct member *member)
{
    return member->blocked ? member->ticker.now_ns
                           : ticker_update_and_read(&member->ticker, wall_ns());
}

/* Passes one input to Raft and reports the result to raftsim. Then queues the disk write, if any,
 * and sends or defers the messages. */
static void run_raft_step(struct member *member, struct raft_input input)
{
    const struct member_plan *plan = member->plan;
    struct raft_output *output = &member->output;
    raft_output_clear(output);
    input.now_ns = read_raft_clock(member);
    input.chance_key = rng_key(plan->seed, RNG_ELECTION, plan->id, 0);
    raft_core.step(member->core, &input, output);
    if (has_host_fault(member, HOST_NO_LOOP)) {
        output->has_write = false;
        output->apply_to = 0;
        output->deadline_ns = UINT64_MAX;
    }
    reporter_send_step(&member->reporter, output);
    if (output->end != RAFT_GOES_ON)
        exit_with_error(
            "the log lacks entries that this node acknowledged: restore it, or replace this node");
    if (output->has_write) {
        storage_append(&member->storage, &output->write);
        member->writes = make_room(member->writes, &member->write_room, member->write_count + 1,
                                   sizeof *member->writes);
        member->writes[member->write_count++] = output->write;
    }
    send_output(member);
    member->apply_to = max_u64(member->apply_to, output->apply_to);
    member->deadline_ns = output->deadline_ns;
}

/* Applies the committed entries. The node has no application state, so this only reports the
 * entries to raftsim and notifies Raft. */
static void apply_committed(struct member *member)
{
    if (member->apply_to <= member->view->applied || member->blocked)
        return;
    report_event(member, (struct record){.kind = RECORD_APPLIED,
                                         .term = member->view->term,
                                         .index = member->apply_to,
                                         .value = member->view->applied});
    run_raft_step(member, (struct raft_input){.kind = RAFT_APPLIED, .value = member->apply_to});
}

/* Sets the timerfd to Raft's next timeout or tick. Disarms the timerfd during a blocking sync. */
static void set_alarm(struct member *member)
{
    uint64_t at_ns = ticker_next_wake_ns(&member->ticker, member->deadline_ns);
    struct itimerspec when = {0}; /* zero disarms the timer */
    if (at_ns != UINT64_MAX && !member->blocked)
        when.it_value = (struct timespec){.tv_sec = (time_t)(at_ns / NS_PER_S),
                                          .tv_nsec = (long)(at_ns % NS_PER_S)};
    must(timerfd_settime(member->alarm, TFD_TIMER_ABSTIME, &when, NULL) == 0);
}

/* Returns a random minimum duration for the next disk sync, or 0 if raftsim itself delays the
 * syncs. */
static uint64_t draw_sync_ns(const struct member *member)
{
    const struct member_plan *plan = member->plan;
    uint64_t number = ((uint64_t)plan->start << 32) + member->durable;
    uint64_t bits = chance_draw(rng_key(plan->seed, RNG_DISK, plan->id, 0), number);
    return plan->syncs_are_held ? 0 : distribution_sample(&plan->scenario->fsync, bits);
}

/* Applies committed entries, starts a sync if needed, and sets the alarm. Every event handler ends
 * with this. */
static void finish_event(struct member *member)
{
    enum sync_blocks blocks = sync_blocks_of(member->plan->scenario, member->host);
    apply_committed(member);
    if (storage_can_sync(&member->storage)) {
        member->blocked = blocks == SYNC_BLOCKS_LOOP;
        storage_sync(&member->storage, blocks == SYNC_BLOCKS_NODE ? NULL : &member->loop,
                     draw_sync_ns(member));
    }
    set_alarm(member);
}

/* ---- events ---- */

/* Tells Raft of each write up to `ticket`, which is now on disk. Sends the messages that waited for
 * those writes, and applies committed entries. Exits if the sync failed. */
static void on_synced(void *context, uint64_t ticket, const struct error *error)
{
    struct member *member = context;
    size_t consumed = 0;
    if (error)
        exit_with_error(error->text);
    report_event(member, (struct record){.kind = RECORD_DURABLE, .value = ticket});
    member->durable = ticket;
    member->blocked = false;
    while (member->persisted < member->durable) {
        /* Copy the write, because a step may reallocate the array. */
        struct raft_write write = member->writes[consumed++];
        member->persisted = write.ticket;
        send_unblocked_messages(member);
        run_raft_step(member, (struct raft_input){.kind = RAFT_PERSISTED, .write = &write});
        apply_committed(member);
    }
    member->write_count -= consumed;
    memmove(member->writes, member->writes + consumed,
            member->write_count * sizeof *member->writes);
    finish_event(member);
}

/* Decodes a peer's message, reports its delivery and passes it to Raft. Returns false if the
 * message is malformed. */
static bool on_message_received(void *context, const struct mesh_message *received)
{
    struct member *member = context;
    struct decoded_message *decoded_message = &member->received;
    struct raft_message *message = &decoded_message->message;
    if (!codec_decode(received->bytes, received->size, decoded_message))
        return false;
    message->from = received->peer;
    message->to = member->plan->id;
    if (message->kind == RAFT_MSG_APPEND_REPLY && !message->reject)
        member->acknowledged[message->from] = message->index;
    report_event(member, trace_event_for_message(RECORD_DELIVERED, message, message->from,
                                                 decoded_message->id));
    run_raft_step(member, (struct raft_input){.kind = RAFT_RECEIVE,
                                              .message = message,
                                              .body = decoded_message->body});
    finish_event(member);
    return true;
}

static void on_message_lost(void *context, const struct mesh_message *lost, enum loss_reason why)
{
    struct decoded_message decoded_message = {0};
    must(codec_decode(lost->bytes, lost->size, &decoded_message));
    decoded_message.message.to = lost->peer;
    report_loss(context, &decoded_message.message, decoded_message.id, why);
    free(decoded_message.body);
}

static void on_connection_changed(void *context, uint32_t peer, enum disconnect why)
{
    struct member *member = context;
    report_event(member, (struct record){.kind = why ? RECORD_DISCONNECTED : RECORD_CONNECTED,
                                         .peer = peer,
                                         .index = member->channel,
                                         .detail = (uint8_t)why});
}

/* Tells Raft that its timeout has expired, if that time has come. There is no need to read the
 * timerfd: finish_event rearms the timer, and rearming clears the expiry. */
static void on_alarm(uv_poll_t *poll, int status, int events)
{
    struct member *member = poll->loop->data;
    (void)events;
    must(status == 0);
    if (read_raft_clock(member) >= member->deadline_ns)
        run_raft_step(member, (struct raft_input){.kind = RAFT_TIMEOUT});
    finish_event(member);
}

/* Reports the proposal and passes it to Raft. If a client awaits it and this node is a non-leader
 * that is set to refuse clients, reports it as dropped instead. */
static void propose_command(struct member *member, const struct member_order *order)
{
    const struct raft_view *view = member->view;
    struct record record = {.kind = RECORD_PROPOSED, .term = view->term, .value = order->value};
    if (order->awaited && member->host->refuses && view->role != RAFT_LEADER) {
        record.kind = RECORD_PROPOSAL_DROPPED;
        record.peer = view->lead;
        report_event(member, record);
        return;
    }
    record.index = order->node;
    report_event(member, record);
    run_raft_step(member, (struct raft_input){.kind = RAFT_PROPOSE, .value = order->value});
}

/* Injects a fault: future connections to `peer` present a wrong certificate, cluster id or version,
 * as `why` selects. DISCONNECT_NONE removes the fault. */
static void set_outgoing_identity_fault(struct member *member, uint32_t peer, enum disconnect why)
{
    struct identity shown = keys_build_identity(member->plan->keys, member->plan->id, why);
    mesh_dial_as(member->mesh, peer, &shown);
}

/* Reads one command from raftsim on standard input, and executes it. Exits at the end of the
 * input. */
static void on_raftsim_command(uv_poll_t *poll, int status, int events)
{
    struct member *member = poll->loop->data;
    struct member_order order;
    (void)events;
    ssize_t size = recv(STDIN_FILENO, &order, sizeof order, MSG_DONTWAIT);
    if (status == 0 && size < 0 && errno == EAGAIN)
        return;
    if (size <= 0)
        _exit(0);
    must(size == sizeof order);
    if (order.kind == MEMBER_SPOIL_DIALS) {
        set_outgoing_identity_fault(member, order.node, (enum disconnect)order.value);
    } else if (order.input == RAFT_PROPOSE) {
        propose_command(member, &order);
    } else {
        run_raft_step(member, (struct raft_input){
                                  .kind = order.input, .node = order.node, .value = order.value});
    }
    finish_event(member);
}

enum { DIAL_AHEAD_MS = 100 };

/* Connects to all members in advance, because followers send each other nothing until their leader
 * is lost. Otherwise the first vote request and its reply would each wait for a TLS handshake,
 * during which a rival may time out. Measured over 310 failovers without this, the pre-vote took 22
 * ms instead of 2.5 ms, and 3 % of the votes split. */
static void dial_all_members(uv_timer_t *timer)
{
    const struct member *member = timer->loop->data;
    for (uint32_t id = 1; id <= member->plan->scenario->node_count; id++)
        if (id != member->plan->id && members_have(member->view->members, id))
            mesh_dial(member->mesh, id);
}

/* ---- what etcd does at a start and at a stop ---- */

/* Advances the Raft clock until `left` ticks of the base election timeout remain. */
static void fast_forward_election_ticks(struct member *member, uint64_t left)
{
    const struct raft_options *options = &member->plan->options->raft;
    if (options->election_base > left)
        ticker_advance(&member->ticker, (options->election_base - left) * options->tick_ns);
    finish_event(member);
}

/* Dials the peers and, once two are connected, advances the election timer until two ticks are
 * left, as etcd does at startup. Gives up after five seconds. */
static void skip_ticks_when_connected(uv_timer_t *timer)
{
    struct member *member = timer->loop->data;
    uint32_t connected = 0;
    for (uint32_t id = 1; id <= member->plan->scenario->node_count; id++)
        if (id != member->plan->id && members_have(member->view->members, id)) {
            mesh_dial(member->mesh, id);
            connected += mesh_is_connected(member->mesh, id);
        }
    if (connected >= 2 || wall_ns() - member->started_ns >= 5 * NS_PER_S)
        uv_timer_stop(timer);
    if (connected >= 2)
        fast_forward_election_ticks(member, 2);
}

/* Shortens the first election timeout after a start, as etcd's --initial-election-tick-advance
 * does. */
static void skip_first_ticks(struct member *member)
{
    enum { POLL_MS = 50 };
    const struct raft_members *members = member->view->members;
    if (raft_set_count(&members->voters) + raft_set_count(&members->learners) == 1)
        fast_forward_election_ticks(member, 1);
    else
        uv_timer_start(&member->start_timer, skip_ticks_when_connected, 0, POLL_MS);
}

/* Returns the connected voter with the longest log, or RAFT_NONE. */
static uint32_t choose_successor(const struct member *member)
{
    uint32_t best = RAFT_NONE;
    for (uint32_t id = 1; id <= member->plan->scenario->node_count; id++)
        if (raft_set_has(&member->view->members->voters, id) &&
            mesh_is_connected(member->mesh, id) &&
            (!best || member->acknowledged[id] > member->acknowledged[best]))
            best = id;
    return best;
}

/* Exits once another node leads, or when the time allowed for the leadership transfer is over. */
static void exit_if_replaced_or_timed_out(uv_timer_t *timer)
{
    const struct member *member = timer->loop->data;
    if ((member->view->role != RAFT_LEADER && member->view->lead) ||
        wall_ns() >= member->stop_by_ns)
        _exit(0);
}

/* Exits on SIGTERM. With stop_hands_over, a leader first tries to transfer its leadership. It waits
 * for at most the request timeout or two election timeouts, whichever is longer. */
static void on_sigterm(uv_poll_t *poll, int status, int events)
{
    struct member *member = poll->loop->data;
    const struct raft_options *options = &member->plan->options->raft;
    uint64_t unit_ns = timer_unit_ns(options);
    (void)events;
    must(status == 0);
    uv_poll_stop(poll);
    uint32_t to = choose_successor(member);
    if (!member->host->hands_over || member->view->role != RAFT_LEADER || !to)
        _exit(0);
    member->stop_by_ns = wall_ns() + max_u64(request_limit_ns(member->host, options),
                                             2 * options->election_base * unit_ns);
    uint64_t beat_ms = max_u64(options->heartbeat * unit_ns / NS_PER_MS, 1);
    uv_timer_start(&member->stop_timer, exit_if_replaced_or_timed_out, beat_ms, beat_ms);
    run_raft_step(member, (struct raft_input){.kind = RAFT_TRANSFER, .node = to});
    finish_event(member);
}

/* ---- starting ---- */

/* Opens the node's log file and loads it into `wal`, or exits. A new file gets the scenario's
 * initial term and log at the first start, and an empty state at later starts. */
static void open_storage(struct member *member, struct wal *wal)
{
    const struct member_plan *plan = member->plan;
    const struct node_plan *node = &plan->scenario->nodes[plan->id];
    struct raft_entry *entries = allocate(node->first_count, sizeof *entries);
    for (uint32_t i = 0; i < node->first_count; i++)
        entries[i].term = node->first_terms[i];
    const struct raft_write wiped = {0}, planned = {.term = node->first_term,
                                                    .from = 1,
                                                    .entries = entries,
                                                    .entry_count = node->first_count};
    struct error error;
    member->storage = (struct storage){.path = plan->file, .context = member, .synced = on_synced};
    if (!storage_open(&member->storage, plan->start == 0 ? &planned : &wiped, wal, &error))
        exit_with_error(error.text);
    free(entries);
}

/* Returns the offset of this node's ticks within one tick interval. The offset is random unless the
 * scenario sets it. */
static uint64_t choose_tick_phase(const struct member_plan *plan)
{
    const struct node_plan *node = &plan->scenario->nodes[plan->id];
    uint64_t tick_ns = plan->options->raft.tick_ns;
    uint64_t bits = chance_draw(rng_key(plan->seed, RNG_TICK_PHASE, plan->id, 0), plan->start);
    if (tick_ns == 0)
        return 0;
    return node->tick_phase_given ? node->tick_phase_ns % tick_ns
                                  : chance_between(bits, 0, tick_ns - 1);
}

/* Creates the node's Raft instance from the state on disk, and starts the Raft clock. */
static void create_raft_node(struct member *member, const struct raft_durable *durable)
{
    static const struct raft_members nobody = {0};
    const struct member_plan *plan = member->plan;
    struct raft_config config = {
        .id = plan->id,
        .nodes = plan->scenario->node_count,
        .tick_phase_ns = choose_tick_phase(plan),
        .options = plan->options->raft,
        .members = has_host_fault(member, HOST_NO_VOTERS) ? &nobody : &plan->scenario->members,
    };
    if (config.options.entries_max == 0 || config.options.entries_max > CODEC_ENTRIES_MAX)
        config.options.entries_max = CODEC_ENTRIES_MAX;
    member->core = raft_core.open(NULL, &config, durable);
    member->view = raft_core.view(member->core);
    /* Put time 0 of the Raft clock one tick interval before origin_ns. The clock then never reads
     * less than `phase_ns`, the time of this node's first tick. Counting ticks would underflow
     * otherwise. */
    uint64_t behind_ns = plan->origin_ns - config.options.tick_ns;
    member->started_ns = wall_ns();
    member->ticker = (struct ticker){.tick_ns = plan->options->burst ? 0 : config.options.tick_ns,
                                     .phase_ns = config.tick_phase_ns,
                                     .now_ns = member->started_ns - behind_ns,
                                     .behind_ns = behind_ns};
}

/* Returns the timeouts and queue sizes of peer connections. The defaults are those of the simulated
 * connection style "plain"; the scenario can override the times. */
static struct mesh_limits connection_limits(const struct member_plan *plan)
{
    const struct channel_rule *plain = connection_style_of(NULL)->channels;
    const struct connections *given = &plan->scenario->connections;
    const struct host_options *host = &plan->options->host;
    return (struct mesh_limits){
        .dial_ns = given->dial_ns ? given->dial_ns : plain->dial_ns,
        .timeout_ns = given->timeout_ns ? given->timeout_ns : plain->timeout_ns,
        .retry_min_ns = host->retry_max_ns ? host->retry_min_ns : plain->retry_min_ns,
        .retry_max_ns = host->retry_max_ns ? host->retry_max_ns : plain->retry_max_ns,
        .queue_count = QUEUE_DEFAULT,
        .queue_bytes = 16 << 20,
    };
}

/* Starts listening for peers, and sets up the outgoing connections with any injected faults. */
static void open_mesh(struct member *member)
{
    const struct member_plan *plan = member->plan;
    const struct mesh_plan mesh = {.self =
                                       keys_build_identity(plan->keys, plan->id, DISCONNECT_NONE),
                                   .limits = connection_limits(plan),
                                   .addresses = plan->addresses,
                                   .node_count = plan->scenario->node_count,
                                   .listener = plan->listener,
                                   .context = member,
                                   .received = on_message_received,
                                   .lost = on_message_lost,
                                   .changed = on_connection_changed};
    struct error error;
    member->channel = plan->scenario->connections.channel_of[RAFT_MSG_APPEND];
    member->mesh = mesh_open(&member->loop, &mesh, &error);
    if (!member->mesh)
        exit_with_error(error.text);
    for (uint32_t peer = 1; peer <= mesh.node_count; peer++)
        set_outgoing_identity_fault(member, peer, plan->spoiled[peer]);
}

static bool watch_readable(uv_loop_t *loop, uv_poll_t *poll, int descriptor, uv_poll_cb on_readable)
{
    return descriptor >= 0 && uv_poll_init(loop, poll, descriptor) == 0 &&
           uv_poll_start(poll, UV_READABLE, on_readable) == 0;
}

/* Returns a signalfd for SIGTERM. uv_signal_t is unsuitable: it relies on a process-wide pipe,
 * which may have been closed after the fork that created this process. */
static int block_sigterm_and_open_fd(void)
{
    sigset_t set;
    sigemptyset(&set);
    sigaddset(&set, SIGTERM);
    sigprocmask(SIG_BLOCK, &set, NULL);
    return signalfd(-1, &set, SFD_CLOEXEC);
}

/* Creates the event loop and its timers, and watches the Raft alarm, standard input and SIGTERM.
 * Exits on failure. */
static void open_loop(struct member *member)
{
    uv_loop_t *loop = &member->loop;
    int flags = fcntl(STDIN_FILENO, F_GETFL);
    member->alarm = timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC);
    if (uv_loop_init(loop) != 0 ||
        !watch_readable(loop, &member->alarm_poll, member->alarm, on_alarm) ||
        !watch_readable(loop, &member->order_poll, STDIN_FILENO, on_raftsim_command) ||
        !watch_readable(loop, &member->sigterm_poll, block_sigterm_and_open_fd(), on_sigterm))
        exit_with_error("cannot open an event loop: raise the limit of open files (ulimit -n)");
    uv_timer_init(loop, &member->dial_timer);
    uv_timer_init(loop, &member->start_timer);
    uv_timer_init(loop, &member->stop_timer);
    loop->data = member;
    /* Restore blocking mode: libuv made standard input non-blocking, and standard output is the
     * same socket. The node sends its state and events to raftsim on standard output, and those
     * writes must wait when the socket's buffer is full. */
    fcntl(STDIN_FILENO, F_SETFL, flags);
}

void member_run(const struct member_plan *plan)
{
    struct member *member = allocate(1, sizeof *member);
    struct wal wal;
    member->plan = plan;
    member->host = &plan->options->host;
    member->held_end = &member->held;
    member->acknowledged = allocate(plan->scenario->node_count + 1, sizeof *member->acknowledged);
    signal(SIGPIPE, SIG_IGN);
    tls_reseed();
    open_loop(member);
    open_storage(member, &wal);
    open_mesh(member);
    create_raft_node(member, &wal.durable);
    free(wal.entries);
    reporter_init_and_send_state(&member->reporter, member->core);
    run_raft_step(member, (struct raft_input){.kind = RAFT_START});
    finish_event(member);
    if (member->plan->scenario->connections.dial_ahead)
        uv_timer_start(&member->dial_timer, dial_all_members, DIAL_AHEAD_MS, DIAL_AHEAD_MS);
    if (member->host->skip_first_ticks)
        skip_first_ticks(member);
    uv_run(&member->loop, UV_RUN_DEFAULT);
    must(false);
}

bool builtin_nodes_are_available(struct error *error)
{
    (void)error;
    return true;
}
