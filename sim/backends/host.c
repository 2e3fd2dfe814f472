#include "sim/backends/host.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "raft/chance.h"
#include "sim/backends/ability.h"
#include "sim/backends/guard.h"
#include "sim/backends/log.h"
#include "sim/backends/progress.h"
#include "sim/base/base.h"
#include "sim/base/text.h"
#include "sim/record.h"

enum {
    STEP_BYTES_MAX = 64 << 20,  /* bytes that one step may send */
    STEP_ENTRIES_MAX = 1 << 20, /* entries that one call may append */
    STEP_LINES_MAX = 1 << 20,   /* bytes that one step may log; further lines are dropped */
    LINE_BYTES_MAX = 256,       /* bytes per log line; pages show fewer */
    SAME_TIME_MAX = 100000      /* steps of one kind at one instant; more means a loop */
};

_Static_assert((int)RAFT_COMPACT < (int)ABILITY_JOINT_CHANGES, "abilities follow the inputs");

/* Message kinds and roles must have the same numbers in raftsim_node.h and raft/raft.h. */
_Static_assert(RAFTSIM_TIMEOUT_NOW == (int)RAFT_MSG_TIMEOUT_NOW &&
                   RAFTSIM_OTHER_MESSAGE == (int)RAFT_MSG_PROPOSE &&
                   RAFTSIM_LEADER == (int)RAFT_LEADER,
               "raftsim_node.h follows raft/raft.h");

/* A write of log entries that is not durable yet. */
struct unstored {
    uint64_t ticket, from;
};

/* Counts a node's steps at one instant of its clock, to detect endless loops. */
struct instant {
    uint64_t at_ns;
    uint32_t steps, timeouts, writes, messages;
    /* The kind and sender of the majority of the counted messages, if there is a majority. They are
     * found by the Boyer-Moore majority vote algorithm. `lead` is that algorithm's counter. */
    uint32_t kind, from, lead;
};

/* The latest request to campaign that the node has not acted on yet. */
struct campaign_request {
    enum raft_note_kind reason;
    uint64_t term, until_ns; /* valid only in this term and before this time */
};

/* One node that runs a user's Raft library. The simulator rebuilds the node's log from the
 * library's writes, and asks the library only for its state, such as role and term. */
struct hosted {
    const struct raftsim_library *library;
    struct guard *guard;
    uint64_t call; /* this step's id for guard_call */
    void *node;    /* the library's node; NULL if it is not running */
    struct raft_config config;
    struct raft_members first_members, members; /* the initial membership, and the current one */
    struct raft_view view;
    struct raftsim_state state; /* after the last step */
    struct hosted_log log;
    struct hosted_progress progress;
    uint64_t changed_from;       /* first log index that this step changed, or 0 */
    uint64_t snapshot_index;     /* the log is compacted up to this index; 0 if not at all */
    uint64_t restored_index;     /* index of the last snapshot restored from a leader */
    uint64_t offered_index;      /* index of the last snapshot received */
    struct raft_set voters;      /* the voters in `state`, if it reports any */
    struct raft_report *reports; /* applies, restores and log lines of this step */
    size_t report_room;
    struct text lines;         /* lines that this step logged, each terminated by NUL */
    struct unstored *unstored; /* oldest first */
    size_t unstored_count, unstored_room;
    uint64_t ticket;      /* ticket of the last write */
    uint64_t save_ticket; /* ticket of the last write that saved term or vote */
    bool writes;          /* this step writes to the disk */
    uint64_t saved_term, saved_commit;
    uint32_t saved_vote;
    uint64_t deadline_ns, draws;
    uint64_t wait_ns;    /* how far away the deadline was when it was set */
    uint64_t timeout_ns; /* the election timeout last stored in `view` */
    uint64_t stream;     /* seed for this term's random numbers */
    struct instant instant;
    struct campaign_request campaign_request;
    bool failed;
    void (*on_failure)(void *node); /* or NULL */
    void *failure_node;
    const struct raft_input *input;
    struct raft_output *output;
};

/* Marks the node as failed. Keeps only the first message, because later failures follow from it. */
__attribute__((format(printf, 2, 3))) static void fail_node(struct hosted *hosted,
                                                            const char *format, ...)
{
    va_list arguments;
    if (hosted->failed)
        return;
    hosted->failed = true;
    hosted->output->own_from = hosted->output->own_to = 0;
    va_start(arguments, format);
    vsnprintf(hosted->output->failure, sizeof hosted->output->failure, format, arguments);
    va_end(arguments);
}

static void add_report(struct hosted *hosted, struct raft_report report)
{
    hosted->view.reports = hosted->reports =
        make_room(hosted->reports, &hosted->report_room, hosted->view.report_count + 1,
                  sizeof *hosted->reports);
    hosted->reports[hosted->view.report_count++] = report;
}

static bool reports_applied_entries(const struct hosted *hosted)
{
    return hosted->library->version >= 5 && hosted->library->takes >> RAFTSIM_APPLY & 1;
}

/* Reports that the state machine was replaced by a snapshot up to `index`. Does nothing for a
 * library that does not report its applied entries. */
static void report_snapshot(struct hosted *hosted, enum record_kind kind, uint64_t index)
{
    if (reports_applied_entries(hosted))
        add_report(hosted, (struct raft_report){.kind = (uint8_t)kind, .index = index});
}

/* ---- callbacks that the library calls ---- */

static bool is_valid_node_id(const struct hosted *hosted, uint32_t id)
{
    return id >= 1 && id <= hosted->config.nodes;
}

static void host_save_term_and_vote(void *sim, uint64_t term, uint32_t vote)
{
    struct hosted *hosted = sim;
    if (vote && !is_valid_node_id(hosted, vote))
        fail_node(hosted, "saved a vote for node %u, which does not exist", vote);
    if (term != hosted->saved_term)
        hosted->draws = 0;
    hosted->saved_term = term;
    hosted->saved_vote = vote;
    hosted->writes = true;
    hosted->save_ticket = hosted->ticket + 1;
}

static void host_save_commit(void *sim, uint64_t index)
{
    struct hosted *hosted = sim;
    hosted->saved_commit = index;
}

/* Records that this step changed the log from index `from` on, and so needs a disk write. */
static void mark_log_changed(struct hosted *hosted, uint64_t from)
{
    if (!hosted->changed_from || from < hosted->changed_from)
        hosted->changed_from = from;
    hosted->writes = true;
}

static void host_append(void *sim, uint64_t from, const struct raftsim_entry *entries,
                        uint32_t count)
{
    struct hosted *hosted = sim;
    struct hosted_log *log = &hosted->log;
    if (from <= hosted->snapshot_index || from > log->last + 1)
        fail_node(hosted, "appended at index %" PRIu64 " to a log from %" PRIu64 " to %" PRIu64,
                  from, hosted->snapshot_index + 1, log->last);
    else if (count > STEP_ENTRIES_MAX)
        fail_node(hosted, "appended %u entries at once", count);
    if (hosted->failed)
        return;
    hosted_log_truncate(log, from);
    for (uint32_t i = 0; i < count && !hosted->failed; i++)
        if (!hosted_log_append(log, &entries[i]))
            fail_node(hosted, "appended an entry at index %" PRIu64 " whose kind or data is wrong",
                      from + i);
    mark_log_changed(hosted, from);
}

/* Returns the offset of the packed log in a snapshot's body, after the library's `size` bytes. */
static size_t packed_log_offset(uint32_t size)
{
    return ((size_t)size + 7) / 8 * 8;
}

/* If the message is a snapshot, returns the packed size of the log entries that the snapshot
 * covers. Otherwise returns 0. */
static size_t snapshot_log_size(const struct hosted *hosted, const struct raftsim_message *message)
{
    bool stands_for_log = message->kind == RAFTSIM_SNAPSHOT && message->index <= hosted->log.last;
    return stands_for_log ? hosted_log_packed_size(&hosted->log, message->index) : 0;
}

static void host_send(void *sim, const struct raftsim_message *message)
{
    struct hosted *hosted = sim;
    struct raft_output *output = hosted->output;
    if (message->kind > RAFTSIM_OTHER_MESSAGE)
        fail_node(hosted, "sent a message of unknown kind %u", message->kind);
    else if (!is_valid_node_id(hosted, message->peer) || message->peer == hosted->config.id)
        fail_node(hosted, "sent a message (%s) to node %u, which is %s",
                  raft_message_name((enum raft_message_kind)message->kind), message->peer,
                  message->peer == hosted->config.id ? "itself" : "nobody");
    else if (output->body_count + message->size > STEP_BYTES_MAX)
        fail_node(hosted, "sent more than 64 MB in one step");
    if (hosted->failed)
        return;
    size_t log_size = snapshot_log_size(hosted, message), at = packed_log_offset(message->size);
    size_t size = log_size ? at + log_size : message->size;
    if (size > STEP_BYTES_MAX) {
        fail_node(hosted, "sent a snapshot of a log of more than 64 MB");
        return;
    }
    struct raft_message *sent = raft_output_message(output, (uint32_t)size);
    sent->kind = (uint8_t)message->kind;
    sent->reject = message->reject != 0;
    sent->from = hosted->config.id;
    sent->to = message->peer;
    sent->entry_count = message->entry_count;
    sent->bytes = message->size;
    sent->term = message->term;
    sent->index = message->index;
    sent->wait = message->after_append ? hosted->ticket + hosted->writes : hosted->save_ticket;
    if (message->size)
        memcpy(output->bodies + sent->body, message->body, message->size);
    if (log_size)
        hosted_log_pack(&hosted->log, message->index, output->bodies + sent->body + at);
}

static void host_set_wake_time(void *sim, uint64_t at_ns)
{
    struct hosted *hosted = sim;
    if (at_ns != hosted->deadline_ns) /* a library may repeat its deadline after each step */
        hosted->wait_ns = at_ns - hosted->input->now_ns;
    hosted->deadline_ns = at_ns;
}

/* Returns a random number from `low` to `high`. Draws are keyed by term and sequence number, so
 * that a fault at another node does not change them. */
static uint64_t host_random(void *sim, uint64_t low, uint64_t high)
{
    struct hosted *hosted = sim;
    if (hosted->draws == 0)
        hosted->stream = chance_draw(hosted->input->chance_key, hosted->saved_term);
    if (low <= high)
        return chance_between(chance_draw(hosted->stream, hosted->draws++), low, high);
    fail_node(hosted, "asked for a random number from %" PRIu64 " to %" PRIu64, low, high);
    return low;
}

/* Marks the rest of the failure message, starting at offset `from`, as the library's own text. */
static void mark_quoted_text(struct raft_output *output, size_t from)
{
    output->own_to = (uint8_t)strlen(output->failure);
    output->own_from = (uint8_t)min_u64(from, output->own_to);
}

static void host_fail_with_reason(void *sim, const char *why)
{
    static const char gave_up[] = "cannot go on: ";
    struct hosted *hosted = sim;
    if (hosted->failed)
        return;
    fail_node(hosted, "%s%s", gave_up, why);
    mark_quoted_text(hosted->output, strlen(gave_up));
}

void host_mark_failed(void *sim, const char *what)
{
    fail_node(sim, "%s", what);
}

void host_set_failure_callback(void *sim, void (*failed)(void *node), void *node)
{
    struct hosted *hosted = sim;
    hosted->on_failure = failed;
    hosted->failure_node = node;
}

/* Returns the library that the node `sim` runs. */
const struct raftsim_library *host_library(const void *sim)
{
    return ((const struct hosted *)sim)->library;
}

static void host_answer_read(void *sim, uint64_t read, uint64_t index)
{
    struct hosted *hosted = sim;
    raft_output_read(hosted->output, (struct raft_read){.id = read, .index = index});
}

/* Returns the last log index that is durable: the index just before the lowest one that a pending
 * write changes. */
static uint64_t last_durable_index(const struct hosted *hosted)
{
    uint64_t stored = hosted->changed_from ? hosted->changed_from - 1 : hosted->log.last;
    for (size_t i = 0; i < hosted->unstored_count; i++)
        if (hosted->unstored[i].from - 1 < stored)
            stored = hosted->unstored[i].from - 1;
    return stored;
}

static void host_compact_log(void *sim, uint64_t index)
{
    struct hosted *hosted = sim;
    if (index > last_durable_index(hosted))
        fail_node(hosted,
                  "compacted its log up to index %" PRIu64 ", of which %" PRIu64 " are durable",
                  index, last_durable_index(hosted));
    else if (index > hosted->snapshot_index)
        hosted->snapshot_index = index;
    if (index == hosted->offered_index)
        report_snapshot(hosted, RECORD_MACHINE_RESTORED, index);
}

static void host_restore_snapshot(void *sim)
{
    struct hosted *hosted = sim;
    const struct raft_input *input = hosted->input;
    const struct raft_message *message = input->kind == RAFT_RECEIVE ? input->message : NULL;
    if (!message || message->kind != RAFT_MSG_SNAPSHOT || message->body_size <= message->bytes) {
        fail_node(hosted, "restored a snapshot without having received one that stands for a log");
        return;
    }
    const unsigned char *body = input->body;
    mark_log_changed(hosted, hosted_log_unpack(&hosted->log, message->index,
                                               body + packed_log_offset(message->bytes)));
    hosted->snapshot_index = hosted->restored_index = message->index;
    report_snapshot(hosted, RECORD_MACHINE_RESTORED, message->index);
}

static void host_report_applied_entry(void *sim, uint64_t index, uint64_t value)
{
    struct hosted *hosted = sim;
    if (!reports_applied_entries(hosted))
        fail_node(hosted, "called apply, which it does not list in `takes`");
    else if (hosted->view.report_count > hosted->log.last + STEP_ENTRIES_MAX * UINT64_C(2))
        fail_node(hosted, "applied far more entries in one step than its log has");
    else
        add_report(hosted, (struct raft_report){RECORD_MACHINE_APPLIED, 0, index, value});
}

static void host_log(void *sim, const char *line)
{
    struct hosted *hosted = sim;
    size_t size = strnlen(line, LINE_BYTES_MAX), at = hosted->lines.count;
    if (at > STEP_LINES_MAX)
        return;
    text_bytes(&hosted->lines, line, size - (size > 0 && line[size - 1] == '\n'));
    text_bytes(&hosted->lines, "", 1);
    hosted->view.lines = hosted->lines.data;
    add_report(hosted, (struct raft_report){.kind = RECORD_USER_LOG, .value = at});
}

/* ---- calls into the library ---- */

static const struct raftsim_host host = {
    .save = host_save_term_and_vote,
    .append = host_append,
    .send = host_send,
    .wake = host_set_wake_time,
    .random_between = host_random,
    .fail = host_fail_with_reason,
    .answer_read = host_answer_read,
    .compact = host_compact_log,
    .restore = host_restore_snapshot,
    .save_commit = host_save_commit,
    .apply = host_report_applied_entry,
    .log = host_log,
};

static void call_library_crash(void *context)
{
    struct hosted *hosted = context;
    hosted->library->crash(hosted->node);
}

static void free_node(struct hosted *hosted)
{
    if (hosted->node)
        guard_call(hosted->guard, ~hosted->call, call_library_crash, hosted);
    hosted->node = NULL;
}

/* Copies the set's ids into `ids`, which has room for RAFT_NODES_MAX, and returns their count. */
static uint32_t copy_set_to_array(const struct raft_set *set, uint32_t *ids)
{
    uint32_t count = 0;
    for (uint32_t id = raft_set_next(set, 0); id; id = raft_set_next(set, id))
        ids[count++] = id;
    return count;
}

static void open_library_node(struct hosted *hosted)
{
    const struct raft_options *options = &hosted->config.options;
    const struct hosted_log *log = &hosted->log;
    uint64_t unit_ns = options->tick_ns ? options->tick_ns : 1, from;
    uint64_t after = hosted->snapshot_index, count = log->last - after;
    struct raft_members members = hosted_log_members(log, &hosted->first_members, after, &from);
    uint32_t voters[RAFT_NODES_MAX], learners[RAFT_NODES_MAX], outgoing[RAFT_NODES_MAX];
    struct raftsim_entry *entries = allocate((size_t)count + 1, sizeof *entries);
    for (uint64_t i = 0; i < count; i++)
        entries[i] = hosted_log_entry(log, after + 1 + i);
    for (uint32_t id = 0; (id = raft_set_next(&members.learners_next, id));)
        raft_set_add(&members.learners, id);
    struct raftsim_start start = {
        .id = hosted->config.id,
        .vote = hosted->saved_vote,
        .term = hosted->saved_term,
        .entries = entries,
        .entry_count = count,
        .voters = voters,
        .voter_count = copy_set_to_array(&members.voters, voters),
        .pre_vote = options->pre_vote,
        .check_quorum = options->check_quorum,
        .now_ns = hosted->input->now_ns,
        .election_min_ns = options->election_min * unit_ns,
        .election_max_ns = options->election_max * unit_ns,
        .heartbeat_ns = options->heartbeat * unit_ns,
        .tick_ns = options->tick_ns,
        .tick_phase_ns = hosted->config.tick_phase_ns,
        .snapshot_index = after,
        .snapshot_term = log->entries[after].term,
        .learners = learners,
        .learner_count = copy_set_to_array(&members.learners, learners),
        .outgoing = outgoing,
        .outgoing_count = copy_set_to_array(&members.outgoing, outgoing),
        .commit = max_u64(hosted->saved_commit, after),
        .max_entries = options->entries_max,
        .max_inflight = options->inflight_max,
        .snapshot_every = hosted->config.snapshot_every,
        .snapshot_keep = hosted->config.snapshot_keep,
        .step_down_on_removal = options->step_down_on_removal,
    };
    report_snapshot(hosted, RECORD_MACHINE_STARTED, after);
    hosted->node = hosted->library->open(&host, hosted, &start);
    free(entries);
    if (!hosted->node)
        fail_node(hosted, "did not open: it returned NULL");
}

static void pass_message_to_library(struct hosted *hosted, struct raftsim_input *input)
{
    const struct raft_message *received = hosted->input->message;
    struct raftsim_message message = {
        .kind = received->kind,
        .peer = received->from,
        .reject = received->reject,
        .term = received->term,
        .index = received->index,
        .entry_count = received->entry_count,
        .size = received->bytes,
        .body = hosted->input->body,
    };
    if (message.kind == RAFTSIM_SNAPSHOT)
        hosted->offered_index = message.index;
    input->kind = RAFTSIM_RECEIVE;
    input->message = &message;
    hosted->library->step(hosted->node, input);
}

/* Removes the write with this ticket, and all earlier writes, from the pending list, because they
 * are now durable. */
static void remove_durable_writes(struct hosted *hosted, uint64_t ticket)
{
    size_t kept = 0;
    for (size_t i = 0; i < hosted->unstored_count; i++)
        if (hosted->unstored[i].ticket > ticket)
            hosted->unstored[kept++] = hosted->unstored[i];
    hosted->unstored_count = kept;
}

/* Passes a proposed command or membership change to the library. */
static void pass_proposal_to_library(struct hosted *hosted, struct raftsim_input *input)
{
    struct raftsim_change changes[RAFT_STEPS_MAX];
    input->kind = RAFTSIM_PROPOSE;
    if (raft_is_change(input->value)) {
        struct raft_change change = raft_change_of(input->value);
        for (uint32_t i = 0; i < change.count; i++)
            changes[i] = (struct raftsim_change){change.steps[i].kind, change.steps[i].node};
        input->kind = change.count > 1 ? RAFTSIM_JOINT_CHANGE : RAFTSIM_CHANGE;
        input->value = 0;
        input->changes = changes;
        input->change_count = change.count;
    }
    hosted->library->step(hosted->node, input);
}

/* Passes the current input to the library. Ignores inputs that raftsim_node.h does not define. */
static void pass_input_to_library(struct hosted *hosted)
{
    const struct raft_input *received_input = hosted->input;
    struct raftsim_input input = {.now_ns = received_input->now_ns, .value = received_input->value};
    switch (received_input->kind) {
    case RAFT_RECEIVE:
        pass_message_to_library(hosted, &input);
        return;
    case RAFT_TIMEOUT:
        input.kind = RAFTSIM_TIME;
        hosted->deadline_ns = UINT64_MAX;
        break;
    case RAFT_PERSISTED:
        input.kind = RAFTSIM_STORED;
        remove_durable_writes(hosted, received_input->write->ticket);
        input.value = last_durable_index(hosted);
        break;
    case RAFT_PROPOSE:
        pass_proposal_to_library(hosted, &input);
        return;
    case RAFT_READ:
        input.kind = RAFTSIM_READ;
        break;
    case RAFT_CAMPAIGN:
        input.kind = RAFTSIM_CAMPAIGN;
        break;
    case RAFT_TRANSFER:
        input.kind = RAFTSIM_TRANSFER;
        input.value = received_input->node;
        break;
    case RAFT_START:
    case RAFT_APPLIED:
    case RAFT_SET_TIMEOUT:
    case RAFT_FORGET_LEADER:
    case RAFT_UNREACHABLE:
    case RAFT_CONFIGURE:
    case RAFT_SNAPSHOT_ARRIVED:
    case RAFT_SNAPSHOT_LOST:
    case RAFT_COMPACT:
        return;
    }
    hosted->library->step(hosted->node, &input);
}

/* Validates the follower progress that a leader reports. This runs inside the guarded call, so that
 * a bad pointer counts as a crash of the library. */
static void check_progress(struct hosted *hosted)
{
    const struct raftsim_state *state = &hosted->state;
    struct raft_set seen = {{0}};
    if (state->role != RAFTSIM_LEADER)
        return;
    if (state->progress_count > 0 && !state->progress)
        fail_node(hosted, "shows the progress of %u followers at NULL", state->progress_count);
    for (uint32_t i = 0; i < state->progress_count && !hosted->failed; i++) {
        uint32_t id = state->progress[i].node;
        if (!is_valid_node_id(hosted, id))
            fail_node(hosted, "shows the progress of node %u, which does not exist", id);
        else if (raft_set_has(&seen, id))
            fail_node(hosted, "shows the progress of node %u twice", id);
        else
            raft_set_add(&seen, id);
    }
}

/* Validates and copies the voters that the library reports. Like check_progress, this runs inside
 * the guarded call. */
static void read_voters(struct hosted *hosted)
{
    const struct raftsim_state *state = &hosted->state;
    hosted->voters = (struct raft_set){{0}};
    for (uint32_t i = 0; i < state->voter_count && !hosted->failed; i++)
        if (is_valid_node_id(hosted, state->voters[i]))
            raft_set_add(&hosted->voters, state->voters[i]);
        else
            fail_node(hosted, "counts node %u as a voter, which does not exist", state->voters[i]);
}

static void step_library_and_read_state(void *context)
{
    struct hosted *hosted = context;
    if (hosted->input->kind == RAFT_START)
        open_library_node(hosted);
    else
        pass_input_to_library(hosted);
    hosted->state = (struct raftsim_state){0};
    if (!hosted->failed)
        hosted->library->state(hosted->node, &hosted->state);
    check_progress(hosted);
    if (hosted->state.voters)
        read_voters(hosted);
}

/* ---- results of a step ---- */

static void check_index_in_log(struct hosted *hosted, const char *what, uint64_t index)
{
    if (index > hosted->log.last)
        fail_node(hosted, "%s index %" PRIu64 " of a log that ends at %" PRIu64, what, index,
                  hosted->log.last);
}

static void check_reported_state(struct hosted *hosted)
{
    const struct raftsim_state *state = &hosted->state;
    if (state->role > RAFTSIM_LEADER)
        fail_node(hosted, "says that its role is %u, which is none", state->role);
    if (state->vote && !is_valid_node_id(hosted, state->vote))
        fail_node(hosted, "voted for node %u, which does not exist", state->vote);
    if (state->leader && !is_valid_node_id(hosted, state->leader))
        fail_node(hosted, "follows node %u, which does not exist", state->leader);
    if (state->transferee && !is_valid_node_id(hosted, state->transferee))
        fail_node(hosted, "transfers leadership to node %u, which does not exist",
                  state->transferee);
    check_index_in_log(hosted, "committed", state->commit);
    check_index_in_log(hosted, "saved the commit", hosted->saved_commit);
    check_index_in_log(hosted, "applied", state->applied);
    check_index_in_log(hosted, "uses the members as of", state->members_index);
    /* The snapshot index may exceed `applied` if the snapshot came from a leader, because a library
     * may wait until the snapshot is durable before applying it. */
    if (hosted->snapshot_index > max_u64(state->applied, hosted->restored_index))
        fail_node(hosted, "has a snapshot up to index %" PRIu64 ", but applied only %" PRIu64,
                  hosted->snapshot_index, state->applied);
}

static void count_message_and_top_sender(struct instant *instant,
                                         const struct raft_message *message)
{
    instant->messages++;
    if (instant->lead == 0) {
        instant->kind = message->kind;
        instant->from = message->from;
    }
    if (instant->kind == message->kind && instant->from == message->from)
        instant->lead++;
    else
        instant->lead--;
}

static bool is_looping(const struct instant *instant)
{
    return max_u64(instant->timeouts, max_u64(instant->writes, instant->messages)) > SAME_TIME_MAX;
}

/* Fails the node if its timers, writes or messages trigger each other endlessly at one instant.
 * Client and operator requests are not counted, because the scenario decides how many there are. */
static void check_for_loop(struct hosted *hosted)
{
    const struct raft_input *input = hosted->input;
    struct instant *instant = &hosted->instant;
    if (input->now_ns != instant->at_ns)
        *instant = (struct instant){.at_ns = input->now_ns};
    instant->steps++;
    instant->timeouts += input->kind == RAFT_TIMEOUT;
    instant->writes += input->kind == RAFT_PERSISTED && hosted->writes;
    if (input->kind == RAFT_RECEIVE)
        count_message_and_top_sender(instant, input->message);
    if (instant->timeouts > SAME_TIME_MAX)
        fail_node(hosted, "was called %d times at one instant (does it wake itself at once?)",
                  SAME_TIME_MAX);
    else if (instant->writes > SAME_TIME_MAX)
        fail_node(hosted, "wrote %d times at one instant (does each durable write cause another?)",
                  SAME_TIME_MAX);
    else if (instant->messages > SAME_TIME_MAX)
        fail_node(hosted,
                  "was flooded with %d messages at one instant, such as %s from node %u (does each "
                  "reply cause new messages?)",
                  SAME_TIME_MAX, raft_message_name((enum raft_message_kind)instant->kind),
                  instant->from);
}

/* If the input asks the node to campaign, returns the reason: a leadership transfer or a forced
 * campaign. Otherwise returns RAFT_NOTE_KINDS. */
static enum raft_note_kind campaign_request_of(const struct raft_input *input)
{
    if (input->kind == RAFT_RECEIVE && input->message->kind == RAFT_MSG_TIMEOUT_NOW)
        return RAFT_NOTE_CAMPAIGN_TRANSFER;
    return input->kind == RAFT_CAMPAIGN ? RAFT_NOTE_CAMPAIGN_FORCED : RAFT_NOTE_KINDS;
}

/* Remembers a request to campaign, because a library may act on the request later: at its next
 * tick, or once it has the leader's log. The request expires after the shortest election timeout,
 * because a campaign after that time is more likely caused by the election timer. */
static void remember_campaign_request(struct hosted *hosted)
{
    const struct raft_options *options = &hosted->config.options;
    const struct raft_input *input = hosted->input;
    uint64_t timeout_ns = options->election_min * timer_unit_ns(options);
    bool stale = input->kind == RAFT_RECEIVE && input->message->term < hosted->state.term;
    if (!stale && !hosted->state.refused)
        hosted->campaign_request = (struct campaign_request){
            campaign_request_of(input), hosted->state.term, input->now_ns + timeout_ns};
}

/* Infers why the node started a campaign: a request, a won pre-vote, or else its election
 * timeout. */
static enum raft_note_kind reason_to_campaign(const struct hosted *hosted)
{
    const struct campaign_request *campaign_request = &hosted->campaign_request;
    if (campaign_request_of(hosted->input) != RAFT_NOTE_KINDS)
        return campaign_request_of(hosted->input);
    if (hosted->view.role == RAFT_PRE_CANDIDATE && hosted->state.role == RAFTSIM_CANDIDATE)
        return RAFT_NOTE_CAMPAIGN_PREVOTE_WON;
    if (campaign_request->term == hosted->view.term &&
        hosted->input->now_ns < campaign_request->until_ns)
        return campaign_request->reason;
    return RAFT_NOTE_CAMPAIGN_TIMEOUT;
}

/* Reports a campaign if this step started one. Becoming leader without first being a candidate is
 * also reported as a campaign, because a sole voter campaigns and wins within one call. */
static void emit_campaign_note(struct hosted *hosted)
{
    const struct raftsim_state *state = &hosted->state;
    const struct raft_view *before = &hosted->view;
    bool same_term = state->term == before->term;
    bool won = state->role == RAFTSIM_LEADER && same_term && before->role == RAFT_CANDIDATE;
    bool prevote = state->role == RAFTSIM_PRECANDIDATE;
    if (state->role == RAFTSIM_FOLLOWER || won ||
        (state->role == (uint32_t)before->role && same_term)) {
        if (campaign_request_of(hosted->input) != RAFT_NOTE_KINDS)
            remember_campaign_request(hosted);
        return;
    }
    raft_output_note(hosted->output, (struct raft_note){.kind = (uint8_t)reason_to_campaign(hosted),
                                                        .prevote = prevote,
                                                        .term = state->term + prevote});
    hosted->campaign_request.until_ns = 0;
}

/* If the library refused the current read, proposal, campaign or transfer, reports that. */
static void emit_refused_input(struct hosted *hosted)
{
    const struct raft_input *input = hosted->input;
    struct raft_note note = {.term = hosted->state.term, .value = input->value};
    if (!hosted->state.refused)
        return;
    if (input->kind == RAFT_READ) {
        raft_output_read(hosted->output, (struct raft_read){.id = input->value, .dropped = true});
    } else if (input->kind == RAFT_PROPOSE) {
        note.kind = RAFT_NOTE_PROPOSAL_DROPPED;
        raft_output_note(hosted->output, note);
    } else if (input->kind == RAFT_CAMPAIGN || input->kind == RAFT_TRANSFER) {
        note.kind = RAFT_NOTE_INPUT_REFUSED;
        raft_output_note(hosted->output, note);
    }
}

/* Infers from the node's state why it refused a vote, because a library does not report the reason.
 * If no other reason fits, the candidate's log is assumed to be outdated. Returns RAFT_NOTE_KINDS
 * if the node granted the vote or has not decided yet. */
static enum raft_note_kind reason_to_refuse(const struct hosted *hosted,
                                            const struct raft_message *request)
{
    const struct raftsim_state *state = &hosted->state;
    const struct raft_output *output = hosted->output;
    uint8_t kind = request->kind == RAFT_MSG_VOTE ? RAFT_MSG_VOTE_REPLY : RAFT_MSG_PREVOTE_REPLY;
    bool same_term = request->term == state->term, rejected = false;
    for (uint32_t i = 0; i < output->message_count; i++) {
        const struct raft_message *reply = &output->messages[i];
        if (reply->kind != kind || reply->to != request->from)
            continue;
        if (!reply->reject)
            return RAFT_NOTE_KINDS;
        rejected = true;
    }
    if (request->term < state->term)
        return RAFT_NOTE_REFUSED_STALE;
    if (same_term && state->vote)
        return state->vote == request->from ? RAFT_NOTE_KINDS : RAFT_NOTE_REFUSED_VOTED;
    /* Check for a shorter log before checking for a known leader. That leader's lease may have
     * expired, so the log is the more certain reason. */
    if (rejected && request->index < hosted->log.last)
        return RAFT_NOTE_REFUSED_LOG;
    if (state->leader)
        return same_term ? RAFT_NOTE_REFUSED_LEADER : RAFT_NOTE_REFUSED_LEASE;
    return rejected ? RAFT_NOTE_REFUSED_LOG : RAFT_NOTE_KINDS;
}

static void emit_vote_refusal(struct hosted *hosted)
{
    const struct raft_message *request = hosted->input->message;
    if (hosted->input->kind != RAFT_RECEIVE ||
        (request->kind != RAFT_MSG_VOTE && request->kind != RAFT_MSG_PREVOTE))
        return;
    enum raft_note_kind why = reason_to_refuse(hosted, request);
    if (why != RAFT_NOTE_KINDS)
        raft_output_note(hosted->output,
                         (struct raft_note){.kind = (uint8_t)why,
                                            .prevote = request->kind == RAFT_MSG_PREVOTE,
                                            .peer = request->from,
                                            .term = request->term});
}

/* Emits a note if a leader aborted a transfer, or stepped down when its timer fired (lost
 * quorum). */
static void emit_step_down_or_aborted_transfer(struct hosted *hosted)
{
    const struct raftsim_state *state = &hosted->state;
    const struct raft_view *before = &hosted->view;
    if (before->role != RAFT_LEADER || state->term != before->term)
        return;
    if (state->role == RAFTSIM_LEADER && before->transferee && !state->transferee)
        raft_output_note(hosted->output, (struct raft_note){.kind = RAFT_NOTE_TRANSFER_ABORTED,
                                                            .peer = before->transferee,
                                                            .term = state->term});
    if (state->role == RAFTSIM_FOLLOWER && hosted->input->kind == RAFT_TIMEOUT)
        raft_output_note(hosted->output,
                         (struct raft_note){.kind = RAFT_NOTE_QUORUM_LOST, .term = state->term});
}

/* Recomputes the membership from the log, up to the index that the library reports it is using. */
static void update_members(struct hosted *hosted)
{
    const struct hosted_log *log = &hosted->log;
    uint64_t index = hosted->state.members_index, from = hosted->changed_from;
    size_t count = log->change_count;
    while (count > 0 && log->changes[count - 1] > index)
        count--;
    uint64_t latest = count > 0 ? log->changes[count - 1] : 0;
    if (latest != hosted->view.configured || (from && from <= latest))
        hosted->members =
            hosted_log_members(log, &hosted->first_members, index, &hosted->view.configured);
}

/* Compares the library's voter list with the membership in its log, and reports each node that is a
 * voter in only one of them. */
static void report_wrong_voters(struct hosted *hosted)
{
    for (uint32_t id = 1; id <= hosted->config.nodes; id++) {
        bool counted = raft_set_has(&hosted->voters, id);
        if (counted != raft_set_has(&hosted->members.voters, id))
            add_report(hosted, (struct raft_report){RECORD_WRONG_VOTER, id, hosted->view.configured,
                                                    counted});
    }
}

static void copy_library_state_to_view(struct hosted *hosted)
{
    const struct raft_options *options = &hosted->config.options;
    const struct raftsim_state *state = &hosted->state;
    struct raft_view *view = &hosted->view;
    view->role = (enum raft_role)state->role;
    view->vote = state->vote;
    view->lead = state->leader;
    view->term = state->term;
    view->commit = state->commit;
    view->transferee = state->transferee;
    view->last = hosted->log.last;
    view->changed_from = hosted->changed_from;
    update_members(hosted);
    if (state->voters)
        report_wrong_voters(hosted);
    hosted_progress_update(&hosted->progress, state, hosted->config.id, view);
    uint64_t timeout_ns = state->timeout_ns ? state->timeout_ns : hosted->wait_ns;
    if (timeout_ns != hosted->timeout_ns)
        view->timeout = timeout_ns / timer_unit_ns(options);
    hosted->timeout_ns = timeout_ns;
    if (state->applied < view->applied)
        add_report(hosted,
                   (struct raft_report){RECORD_APPLIED_BACK, 0, state->applied, view->applied});
    if (state->applied > view->applied)
        hosted->output->apply_to = view->applied = state->applied;
}

static void issue_disk_write(struct hosted *hosted)
{
    const struct hosted_log *log = &hosted->log;
    uint64_t from = hosted->changed_from;
    hosted->output->has_write = true;
    hosted->output->write = (struct raft_write){
        .ticket = ++hosted->ticket,
        .term = hosted->saved_term,
        .commit = hosted->saved_commit,
        .vote = hosted->saved_vote,
        .entry_count = from ? (uint32_t)(log->last + 1 - from) : 0,
        .from = from,
        .entries = from ? log->entries + from : NULL,
        .last_index = log->last,
        .last_term = log->entries[log->last].term,
    };
    if (!from)
        return;
    hosted->unstored = make_room(hosted->unstored, &hosted->unstored_room,
                                 hosted->unstored_count + 1, sizeof *hosted->unstored);
    hosted->unstored[hosted->unstored_count++] = (struct unstored){hosted->ticket, from};
}

/* ---- the raft_backend interface ---- */

/* Appends the current input to the failure message, as in "... when it received vote from node
 * 1". */
static void add_failure_context(const struct raft_input *input, struct raft_output *output)
{
    static const char *const contexts[] = {[RAFT_START] = "when it started",
                                           [RAFT_TIMEOUT] = "when its timer fired",
                                           [RAFT_PERSISTED] = "when its write was durable",
                                           [RAFT_PROPOSE] = "when a client proposed a command",
                                           [RAFT_CAMPAIGN] = "when it had to campaign",
                                           [RAFT_TRANSFER] = "when it had to transfer leadership",
                                           [RAFT_READ] = "when a client asked to read",
                                           [RAFT_COMPACT] = NULL};
    size_t size = strlen(output->failure), room = sizeof output->failure - size;
    if (input->kind == RAFT_RECEIVE)
        snprintf(output->failure + size, room, " when it received %s from node %u",
                 raft_message_name((enum raft_message_kind)input->message->kind),
                 input->message->from);
    else if (input->kind == RAFT_PROPOSE && raft_is_change(input->value))
        snprintf(output->failure + size, room, " when it had to change the members");
    else if (contexts[input->kind])
        snprintf(output->failure + size, room, " %s", contexts[input->kind]);
}

/* Appends the library's last line of stderr, such as a failed assertion, to the failure message.
 * The line is truncated to fit. */
static void add_last_output(const struct hosted *hosted, struct raft_output *output)
{
    const char *line = guard_last_output(hosted->guard, hosted->call);
    struct text text = {0};
    if (!*line)
        return;
    text_add(&text, "%s; its last output: \"", output->failure);
    size_t quote = text.count - 1;
    text_escape(&text, line);
    text_add(&text, "\"");
    size_t size = min_u64(text.count, sizeof output->failure - 1);
    while (size > 0 && (text.data[size] & 0xc0) == 0x80) /* do not split a UTF-8 character */
        size--;
    snprintf(output->failure, sizeof output->failure, "%.*s", (int)size, text.data);
    if (quote < size)
        mark_quoted_text(output, quote);
    text_close(&text);
}

/* Drops all reports of a failed step, except logged lines. After a failure the node's view is out
 * of date, so the safety rules must not check reports such as applied entries. */
static void keep_only_log_lines(struct hosted *hosted)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < hosted->view.report_count; i++)
        if (hosted->reports[i].kind == RECORD_USER_LOG)
            hosted->reports[kept++] = hosted->reports[i];
    hosted->view.report_count = kept;
}

static void step_hosted_node(void *self, const struct raft_input *input, struct raft_output *output)
{
    struct hosted *hosted = self;
    hosted->input = input;
    hosted->output = output;
    hosted->writes = false;
    hosted->changed_from = hosted->view.changed_from = 0;
    hosted->view.progress_count = hosted->view.report_count = 0;
    text_clear(&hosted->lines);
    if (!hosted->failed) {
        uint32_t steps = input->now_ns == hosted->instant.at_ns ? hosted->instant.steps : 0;
        hosted->call = chance_draw(input->chance_key + input->now_ns, steps);
        const char *ended =
            guard_call(hosted->guard, hosted->call, step_library_and_read_state, hosted);
        if (ended) {
            /* Report the crash or hang instead of any earlier failure. The call was interrupted, so
             * do not touch the node's memory again. */
            hosted->failed = false;
            fail_node(hosted, "%s", ended);
            hosted->node = NULL;
        }
        check_reported_state(hosted);
        check_for_loop(hosted);
        if (hosted->failed && hosted->on_failure)
            hosted->on_failure(hosted->failure_node);
    }
    output->deadline_ns = hosted->deadline_ns;
    if (hosted->failed) {
        if (!is_looping(&hosted->instant))
            add_failure_context(input, output);
        add_last_output(hosted, output);
        keep_only_log_lines(hosted);
        output->end = RAFT_FAILED;
        return;
    }
    emit_campaign_note(hosted);
    emit_refused_input(hosted);
    emit_vote_refusal(hosted);
    emit_step_down_or_aborted_transfer(hosted);
    copy_library_state_to_view(hosted);
    if (hosted->writes)
        issue_disk_write(hosted);
}

/* Returns the snapshot index that survives a restart. If the disk lost entries that the snapshot
 * covers, the snapshot is lost too, and the result is 0. */
static uint64_t surviving_snapshot_index(uint64_t index, const struct raft_durable *durable)
{
    return index <= durable->unchanged && index <= durable->count ? index : 0;
}

static void *open_hosted_node(void *memory, const struct raft_config *config,
                              const struct raft_durable *durable)
{
    struct hosted *hosted = memory ? memory : allocate(1, sizeof *hosted), kept;
    free_node(hosted);
    kept = *hosted;
    *hosted =
        (struct hosted){.library = config->context,
                        .guard = guard_of_process(),
                        .config = *config,
                        .first_members = *config->members,
                        .members = *config->members,
                        .log = kept.log,
                        .progress = kept.progress,
                        .reports = kept.reports,
                        .report_room = kept.report_room,
                        .lines = kept.lines,
                        .snapshot_index = surviving_snapshot_index(kept.snapshot_index, durable),
                        .unstored = kept.unstored,
                        .unstored_room = kept.unstored_room,
                        .saved_term = durable->term,
                        .saved_commit = min_u64(durable->commit, durable->count),
                        .saved_vote = durable->vote,
                        .deadline_ns = UINT64_MAX};
    hosted_log_load(&hosted->log, durable);
    hosted_progress_open(&hosted->progress, config->nodes);
    hosted->view = (struct raft_view){.vote = durable->vote,
                                      .term = durable->term,
                                      .first = 1,
                                      .last = durable->count,
                                      .members = &hosted->members};
    return hosted;
}

static const struct raft_view *get_view(const void *self)
{
    return &((const struct hosted *)self)->view;
}

/* Returns the entry at `index`, or an empty entry if `index` is beyond the log. An acknowledgement
 * may name such an index. */
static struct raft_entry get_entry(const void *self, uint64_t index)
{
    const struct hosted *hosted = self;
    return index <= hosted->log.last ? hosted->log.entries[index] : (struct raft_entry){0};
}

static void crash_hosted_node(void *self)
{
    free_node(self);
}

static void close_hosted_node(void *self)
{
    struct hosted *hosted = self;
    if (!hosted)
        return;
    free_node(hosted);
    hosted_log_close(&hosted->log);
    hosted_progress_close(&hosted->progress);
    text_close(&hosted->lines);
    free(hosted->reports);
    free(hosted->unstored);
    free(hosted);
}

/* Maps each optional feature's bit in raft_backend.lacks to its bit in raftsim_library.takes.
 * `since` is the first version of raftsim_node.h in which a library can declare the feature. Older
 * libraries are assumed to support it. */
static const struct {
    uint32_t backend, library, since;
} abilities[] = {
    {RAFT_CAMPAIGN, RAFTSIM_CAMPAIGN, 1},
    {RAFT_TRANSFER, RAFTSIM_TRANSFER, 1},
    {RAFT_READ, RAFTSIM_READ, 1},
    {RAFT_CONFIGURE, RAFTSIM_CHANGE, 1},
    {ABILITY_JOINT_CHANGES, RAFTSIM_JOINT_CHANGE, 1},
    {ABILITY_PRE_VOTE, RAFTSIM_PRE_VOTE, 2},
    {ABILITY_CHECK_QUORUM, RAFTSIM_CHECK_QUORUM, 2},
};

/* Wraps a user's library as a Raft backend, and marks the features that the library lacks. */
struct raft_backend host_backend(const struct raftsim_library *library)
{
    uint32_t lacks = 1u << RAFT_SET_TIMEOUT | 1u << RAFT_COMPACT | 1u << ABILITY_LATE_APPLY;
    for (size_t i = 0; i < countof(abilities); i++)
        if (library->version >= abilities[i].since && !(library->takes >> abilities[i].library & 1))
            lacks |= 1u << abilities[i].backend;
    uint32_t takes = library->version >= 3 ? library->takes : 0;
    if (!(takes >> RAFTSIM_SNAPSHOTS & 1))
        lacks |= 1u << ABILITY_SNAPSHOTS;
    if (!(takes >> RAFTSIM_APPEND_LIMITS & 1))
        lacks |= 1u << ABILITY_APPEND_LIMITS;
    if (!(takes >> RAFTSIM_STEP_DOWN_ON_REMOVAL & 1))
        lacks |= 1u << ABILITY_STEP_DOWN_ON_REMOVAL;
    if (library->version >= 3 && library->needs >> RAFTSIM_TCP & 1)
        lacks |= 1u << ABILITY_DISORDER;
    if (library->version >= 4 && library->needs >> RAFTSIM_WAIT_FOR_DISK & 1)
        lacks |= 1u << ABILITY_INPUT_WHILE_WRITING;
    return (struct raft_backend){
        .name = library->name,
        .help = "a library",
        .context = (void *)(uintptr_t)library,
        .lacks = lacks,
        .open = open_hosted_node,
        .step = step_hosted_node,
        .view = get_view,
        .entry = get_entry,
        .crash = crash_hosted_node,
        .close = close_hosted_node,
    };
}
