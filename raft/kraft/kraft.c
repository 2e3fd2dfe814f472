/* Implements the raft.h backend interface for KRaft, and collects each step's disk write. */
#include "raft/kraft/kraft.h"

#include <string.h>

#include "raft/heap.h"

void kraft_report_event(struct kraft *kraft, struct raft_note note)
{
    raft_output_note(kraft->output, note);
}

/* Sets the epoch and vote, and schedules their disk write. A later epoch also clears the known
 * leader and the count of random draws. */
void kraft_store_epoch_and_vote(struct kraft *kraft, uint64_t epoch, uint32_t vote)
{
    must(epoch > kraft->view.term || (epoch == kraft->view.term && !kraft->view.vote));
    if (epoch > kraft->view.term) {
        kraft->leader = RAFT_NONE;
        kraft->draws = 0;
    }
    kraft->view.term = epoch;
    kraft->view.vote = vote;
    kraft->unwritten = kraft->unwritten_election = kraft->ticket + 1;
}

/* Call this after the log has changed from index `from` on. It schedules the disk write, and
 * reloads the voters if a membership change was added or removed. */
void kraft_log_changed(struct kraft *kraft, uint64_t from)
{
    struct raft_view *view = &kraft->view;
    const struct raft_log *log = &kraft->log;
    view->last = log->last;
    must(from >= view->changed_from); /* a step truncates only before it appends */
    if (!view->changed_from)
        view->changed_from = from;
    kraft->unwritten = kraft->ticket + 1;
    if (view->configured !=
        (log->change_count ? log->changes[log->change_count - 1] : kraft->base_from))
        kraft_reload_voters(kraft);
}

void kraft_append(struct kraft *kraft, const struct raft_entry *records, uint64_t count)
{
    uint64_t from = kraft->log.last + 1;
    log_append(&kraft->log, records, count);
    kraft_log_changed(kraft, from);
}

/* Removes the log's records after index `last`. */
void kraft_truncate(struct kraft *kraft, uint64_t last)
{
    must(last >= kraft->view.commit && last < kraft->log.last);
    log_cut(&kraft->log, last + 1);
    kraft_log_changed(kraft, last + 1);
}

uint64_t kraft_epoch_end(const struct kraft *kraft, uint64_t epoch)
{
    uint64_t low = kraft->log.first - 1, high = kraft->log.last;
    while (low < high) {
        uint64_t middle = high - (high - low) / 2;
        if (log_term(&kraft->log, middle) <= epoch)
            low = middle;
        else
            high = middle - 1;
    }
    return low;
}

/* Handles a disk write that has become durable. A leader may then advance the high watermark. */
static void on_persisted(struct kraft *kraft, const struct raft_write *write)
{
    if (kraft->unwritten <= write->ticket)
        kraft->unwritten = 0;
    if (kraft->unwritten_election <= write->ticket)
        kraft->unwritten_election = 0;
    if (kraft->state != KRAFT_LEADER || write->term != kraft->view.term)
        return;
    kraft->stable = write->last_index;
    kraft_update_high_watermark(kraft);
}

/* Reports that this node refused an operator's request, such as a leadership transfer. */
static void refuse_input(struct kraft *kraft)
{
    kraft_report_event(
        kraft, (struct raft_note){.kind = RAFT_NOTE_INPUT_REFUSED, .term = kraft->view.term});
}

/* Handles a request to transfer the leadership. Kafka has no such transfer, so the leader
 * resigns and ranks `to` as its first successor. */
static void on_transfer(struct kraft *kraft, uint32_t to)
{
    if (kraft->state != KRAFT_LEADER || to == kraft->id || (to && !kraft_voter(kraft, to))) {
        refuse_input(kraft);
        return;
    }
    kraft_resign(kraft, to);
    for (uint32_t i = 0; i < kraft->voter_count; i++)
        if (kraft->voters[i].place == 0 && kraft->voters[i].id != kraft->id)
            kraft->view.transferee = kraft->voters[i].id;
}

static void handle_input(struct kraft *kraft, const struct raft_input *input)
{
    switch (input->kind) {
    case RAFT_START:
        kraft_start(kraft);
        break;
    case RAFT_RECEIVE:
        kraft_on_message(kraft, input->message, input->body);
        break;
    case RAFT_PERSISTED:
        on_persisted(kraft, input->write);
        break;
    case RAFT_APPLIED:
        kraft->view.applied = input->value;
        break;
    case RAFT_PROPOSE:
        kraft_on_propose(kraft, input->value);
        break;
    case RAFT_TRANSFER:
        on_transfer(kraft, input->node);
        break;
    case RAFT_UNREACHABLE:
        kraft_on_unreachable(kraft, input->node);
        break;
    case RAFT_CAMPAIGN:
        if (kraft->votes && kraft->state != KRAFT_LEADER)
            kraft_campaign(kraft, RAFT_NOTE_CAMPAIGN_FORCED);
        else
            refuse_input(kraft);
        break;
    case RAFT_SET_TIMEOUT:
        if (kraft->state != KRAFT_LEADER)
            kraft->view.timeout = kraft_min(input->value, UINT64_C(1) << 62);
        break;
    case RAFT_COMPACT:
        kraft_compact(kraft, input->value);
        break;
    /* The remaining inputs are ignored, each for the reason beside it. */
    case RAFT_SNAPSHOT_ARRIVED: /* a follower retries a lost snapshot fetch by itself */
    case RAFT_SNAPSHOT_LOST:
    case RAFT_TIMEOUT:   /* every step checks the timers anyway */
    case RAFT_CONFIGURE: /* a voter change takes effect as soon as it is in the log */
    case RAFT_READ:      /* READ and FORGET_LEADER are unsupported (raft_kraft.lacks) */
    case RAFT_FORGET_LEADER:
        break;
    }
}

/* Outputs this step's disk write. The commit index is left out, because Kafka does not store the
 * high watermark: a restarted node learns it from the leader. */
static void issue_write(struct kraft *kraft)
{
    const struct raft_log *log = &kraft->log;
    uint64_t from = kraft->view.changed_from;
    kraft->output->has_write = true;
    kraft->output->write = (struct raft_write){
        .ticket = ++kraft->ticket,
        .term = kraft->view.term,
        .vote = kraft->view.vote,
        .from = from,
        .entry_count = from ? (uint32_t)(log->last + 1 - from) : 0,
        .entries = from ? log_tail(log, from) : NULL,
        .last_index = log->last,
        .last_term = log_last_term(log),
        .snapshot = kraft->restores ? &kraft->restored : NULL,
    };
    kraft->restores = false;
}

static void fire_expired_timers(struct kraft *kraft)
{
    while (kraft->now_ns >= kraft_timer_end_ns(kraft))
        kraft_on_timeout(kraft);
}

/* Runs one step of the node: handles the input, then outputs messages, a disk write and the next
 * deadline. Expired timers fire before the input is handled, so a reply that arrives at its
 * timeout is too late. */
static void step_backend(void *self, const struct raft_input *input, struct raft_output *output)
{
    struct kraft *kraft = self;
    kraft->input = input;
    kraft->output = output;
    kraft->now_ns = input->now_ns;
    kraft->view.changed_from = 0;
    if (input->kind != RAFT_START)
        fire_expired_timers(kraft);
    handle_input(kraft, input);
    fire_expired_timers(kraft);
    uint64_t next_ns =
        kraft->state == KRAFT_LEADER ? kraft_poll_leader(kraft) : kraft_fetch_if_due(kraft);
    if (kraft->now_ns >= kraft->requests_ns)
        kraft_send_requests(kraft);
    if (kraft->unwritten > kraft->ticket)
        issue_write(kraft);
    if (kraft->view.commit > kraft->offered)
        kraft->offered = output->apply_to = kraft->view.commit;
    output->deadline_ns =
        kraft_min(kraft_min(next_ns, kraft->requests_ns), kraft_timer_end_ns(kraft));
}

/* Returns the current epoch's leader after a restart, or RAFT_NONE. Kafka stores the leader's id on
 * disk, but the simulated disk has no field for it. So the id is decoded from the epoch's first
 * record. If that record was compacted, it is read from `ledger`, the simulator's copy of all
 * applied entries. */
static uint32_t stored_leader(const struct kraft *kraft, struct raft_ledger *ledger)
{
    const struct raft_log *log = &kraft->log;
    uint64_t epoch = kraft->view.term, first = 1;
    if (epoch > log->previous_term)
        first = kraft_epoch_end(kraft, epoch - 1) + 1;
    else
        for (uint64_t high = log->first - 1; first < high;) {
            uint64_t middle = first + (high - first) / 2;
            if (ledger_entry(ledger, middle).term < epoch)
                first = middle + 1;
            else
                high = middle;
        }
    if (first > log->last)
        return RAFT_NONE;
    struct raft_entry record =
        first < log->first ? ledger_entry(ledger, first) : log_entry(log, first);
    uint64_t leader = record.id ^ kraft_leader_change_id(RAFT_NONE);
    return leader <= RAFT_NODES_MAX ? (uint32_t)leader : RAFT_NONE;
}

/* Starts a node from the state on its disk, `durable`. `memory` is a struct kraft to reuse, or
 * NULL. */
static void *open_backend(void *memory, const struct raft_config *config,
                          const struct raft_durable *durable)
{
    struct kraft *kraft = memory ? memory : allocate(1, sizeof *kraft);
    must(config->options.tick_ns == 0 && config->options.candidate_min > 0);
    memset(kraft, 0, offsetof(struct kraft, log));
    kraft->id = config->id;
    kraft->options = config->options;
    kraft->appends = batch_rule_of(config);
    kraft->release = kraft_release_of(config->options.protocol);
    kraft->base = *config->members;
    kraft->voter_count = 0;
    kraft->snapshot_bytes = config->snapshot_bytes;
    kraft->snapshot_keep = config->snapshot_keep;
    kraft->step_spread_ns = config->step_spread_ns;
    kraft->latest_snapshot = kraft->base_from = kraft->offered = durable->first - 1;
    log_load(&kraft->log, durable);
    kraft->view = (struct raft_view){.term = durable->term,
                                     .vote = durable->vote,
                                     .commit = durable->first - 1,
                                     .applied = durable->first - 1,
                                     .first = durable->first,
                                     .last = kraft->log.last,
                                     .members = &kraft->members};
    kraft->leader = stored_leader(kraft, config->ledger);
    kraft_reload_voters(kraft);
    return kraft;
}

static const struct raft_view *get_view(const void *self)
{
    const struct kraft *kraft = self;
    return &kraft->view;
}

static struct raft_entry get_entry(const void *self, uint64_t index)
{
    const struct kraft *kraft = self;
    return log_entry(&kraft->log, index);
}

/* Saves memory by dropping this node's copies of the log entries up to `index`, as far as `ledger`
 * has the same entries. The ledger is one copy of the applied entries, which all nodes share. */
static void drop_entries_held_by_ledger(void *self, struct raft_ledger *ledger, uint64_t index)
{
    struct kraft *kraft = self;
    log_share(&kraft->log, ledger, index);
}

static void close_backend(void *self)
{
    struct kraft *kraft = self;
    log_close(&kraft->log);
    deallocate(kraft->batch);
    deallocate(kraft->parked);
    deallocate(kraft->voters);
    deallocate(kraft);
}

static uint64_t election_deadline_ns(const void *self)
{
    return kraft_timer_end_ns(self);
}

const struct raft_backend raft_kraft = {
    .name = "kraft",
    .help = "Kafka's controller quorum, in which followers fetch from the leader; used by the "
            "KRaft presets",
    .lacks = 1u << RAFT_READ | 1u << RAFT_FORGET_LEADER,
    .fetches = true,
    .open = open_backend,
    .step = step_backend,
    .view = get_view,
    .entry = get_entry,
    .election_due = election_deadline_ns,
    .share = drop_entries_held_by_ledger,
    .close = close_backend,
};
