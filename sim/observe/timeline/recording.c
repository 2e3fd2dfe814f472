/* Stores a run's trace events. A long run has more heartbeats and data messages than an HTML page
 * can hold, so those are kept only around the longest outages and waits. */
#include "sim/observe/timeline/recording.h"

#include <string.h>

#include "sim/cluster/user_log.h"
#include "sim/observe/measure/outage.h"
#include "sim/observe/measure/service.h"

enum { FULL = 1 << 19, PAGE_MAX = 200000 };

/* Trace events about single entries and offsets. They are shown only as evidence of a violated
 * safety rule. */
static const uint8_t *const evidence_only_kinds =
    KINDS(RECORD_LOG, RECORD_COMMITTED, RECORD_APPLIED, RECORD_APPLY_DISCARDED,
          RECORD_METADATA_APPLIED, RECORD_METADATA_PROPOSED, RECORD_HIGH_WATERMARK, RECORD_APPENDED,
          RECORD_ACKED, RECORD_SERVED, RECORD_MACHINE_STARTED, RECORD_MACHINE_APPLIED,
          RECORD_APPLIED_BACK, RECORD_WRONG_VOTER, RECORD_CONSUMED);
static const uint8_t *const ignored_kinds =
    KINDS(RECORD_DUPLICATED, RECORD_LINKS, RECORD_EFFECTIVE, RECORD_END, RECORD_COMMAND_SENT,
          RECORD_CLIENT, RECORD_RETRIED, RECORD_REQUEST_FAILED);
static const uint8_t *const message_kinds = KINDS(RECORD_SENT, RECORD_DELIVERED, RECORD_LOST);
/* Trace events for routine traffic, which may be dropped in long runs. */
static const uint8_t *const routine_kinds =
    KINDS(RECORD_SENT, RECORD_DELIVERED, RECORD_LOST, RECORD_STALLED, RECORD_WRITE, RECORD_DURABLE,
          RECORD_PROPOSED, RECORD_PROPOSAL_FORWARDED, RECORD_CALLED, RECORD_ANSWERED,
          RECORD_PARTITION_DECIDED, RECORD_PARTITION_CHANGED, RECORD_PARTITION_LED,
          RECORD_PARTITION_LEFT, RECORD_USER_LOG);
/* A message is drawn as an arrow if it causes one of these trace events. */
static const uint8_t *const change_kinds = KINDS(
    RECORD_TERM, RECORD_BECAME_FOLLOWER, RECORD_BECAME_PRECANDIDATE, RECORD_BECAME_CANDIDATE,
    RECORD_BECAME_LEADER, RECORD_FOLLOWS, RECORD_VOTED, RECORD_REFUSED, RECORD_SERVING,
    RECORD_STEPPED_DOWN, RECORD_PARTITION_DECIDED, RECORD_PARTITION_LED, RECORD_PARTITION_LEFT);
static const uint64_t vote_messages = RAFT_MSG_BIT(VOTE) | RAFT_MSG_BIT(VOTE_REPLY) |
                                      RAFT_MSG_BIT(PREVOTE) | RAFT_MSG_BIT(PREVOTE_REPLY) |
                                      RAFT_MSG_BIT(TIMEOUT_NOW) | RAFT_MSG_BIT(END_EPOCH);

static bool has_kind_in(const struct recorded_event *recorded, const uint8_t *kinds)
{
    return kinds_have(kinds, recorded->record.kind);
}

/* ---- which messages a diagram draws as arrows ---- */

/* Links each trace event to the event that caused it. Then flags the messages that the timeline
 * diagram draws as arrows: election messages, and those that changed their receiver's state. */
static void link_causes_and_mark_arrows(struct recording *recording)
{
    struct recorded_event *events = recording->recorded_events, *arrival = NULL;
    recording_link_event_causes(recording);
    for (size_t i = 0; i < recording->count; i++) {
        struct recorded_event *recorded = &events[i];
        recorded->flags &= (uint8_t)~RECORDED_ARROW;
        if (vote_messages >> recorded->record.message & 1 && has_kind_in(recorded, message_kinds))
            recorded->flags |= RECORDED_ARROW;
        if (recorded->record.kind == RECORD_DELIVERED)
            arrival = recorded;
        /* Each delivery gets a new `event` number, so a change with that number is due to it. */
        if (!arrival || arrival->event != recorded->event || !has_kind_in(recorded, change_kinds))
            continue;
        arrival->flags |= RECORDED_ARROW;
        if (arrival->cause)
            events[arrival->cause - 1].flags |= RECORDED_ARROW;
    }
}

/* ---- what is left out ---- */

/* Inserts an outage's time range into the list, which keeps only the longest ranges, longest
 * first. */
static void add_range_if_among_longest(struct excerpts *excerpts, struct interval excerpt)
{
    uint32_t at = excerpts->count;
    while (at > 0 && interval_length_ns(excerpt) > interval_length_ns(excerpts->items[at - 1]))
        at--;
    if (at >= excerpts->most)
        return;
    if (excerpts->count < excerpts->most)
        excerpts->count++;
    memmove(&excerpts->items[at + 1], &excerpts->items[at],
            (excerpts->count - 1 - at) * sizeof *excerpts->items);
    excerpts->items[at] = excerpt;
}

static struct excerpts ranges_around_longest_outages(const struct recording *recording,
                                                     uint32_t max_outages)
{
    struct excerpts excerpts = {.most = max_outages};
    for (struct outage one = {0}; outage_next(recording->run->measures, OUTAGES_OF_LEADERS, &one);)
        add_range_if_among_longest(&excerpts, (struct interval){one.from_ns, one.to_ns});
    /* A page opens on the longest wait if an objective limits it. */
    const struct service *service = measures_service(recording->run->measures);
    const struct run_part waits[] = {longest_wait_part(service, LONGEST_WAIT, 0),
                                     slowest_request_part(service, 0)};
    for (size_t i = 0; i < countof(waits); i++)
        if (waits[i].kind)
            add_range_if_among_longest(&excerpts, waits[i].time);
    for (uint32_t i = 0; i < excerpts.count; i++) {
        struct interval *excerpt = &excerpts.items[i];
        uint64_t margin_ns = 100 * NS_PER_MS + interval_length_ns(*excerpt) / 4;
        excerpt->from_ns = excerpt->from_ns > margin_ns ? excerpt->from_ns - margin_ns : 0;
        excerpt->to_ns += margin_ns;
    }
    return excerpts;
}

static bool excerpts_overlap(const struct excerpts *excerpts, struct interval period)
{
    for (uint32_t i = 0; i < excerpts->count; i++)
        if (period.to_ns >= excerpts->items[i].from_ns &&
            period.from_ns <= excerpts->items[i].to_ns)
            return true;
    return false;
}

static bool excerpts_contain(const struct excerpts *excerpts, uint64_t at_ns)
{
    return excerpts_overlap(excerpts, (struct interval){at_ns, at_ns});
}

bool recording_is_complete_within(const struct recording *recording, struct interval period)
{
    return period.to_ns >= recording->whole_from_ns ||
           excerpts_overlap(&recording->excerpts, period);
}

/* Removes the trace events marked as dropped. Returns true if there were any; the indexes in the
 * cause links are then out of date. */
static bool remove_dropped(struct recording *recording)
{
    size_t kept = 0;
    for (size_t i = 0; i < recording->count; i++)
        if (!recording->recorded_events[i].dropped)
            recording->recorded_events[kept++] = recording->recorded_events[i];
    bool removed = kept < recording->count;
    recording->count = kept;
    return removed;
}

/* Drops routine traffic, such as heartbeats, before index `until`. Traffic around the longest
 * outages is kept, for up to `max_outages` of them. Returns true if anything was dropped. Call
 * link_causes_and_mark_arrows first: a delivery is dropped together with its cause, the send, and
 * messages that are drawn as arrows are kept. */
static bool drop_routine_traffic(struct recording *recording, uint32_t max_outages, size_t until)
{
    recording->excerpts = ranges_around_longest_outages(recording, max_outages);
    recording->whole_from_ns =
        until < recording->count ? recording->recorded_events[until].record.at_ns : NS_MAX;
    for (size_t i = 0; i < recording->count; i++) {
        struct recorded_event *recorded = &recording->recorded_events[i];
        bool arrives = recorded->cause && has_kind_in(recorded, message_kinds);
        if (arrives)
            recorded->dropped = recording->recorded_events[recorded->cause - 1].dropped;
        else
            recorded->dropped = i < until &&
                                (has_kind_in(recorded, routine_kinds) ||
                                 has_kind_in(recorded, evidence_only_kinds)) &&
                                !(recorded->flags & RECORDED_ARROW) &&
                                !excerpts_contain(&recording->excerpts, recorded->record.at_ns);
    }
    return remove_dropped(recording);
}

/* ---- log entries and commits ---- */

/* Random actions can propose without end, so only the first writes are followed. */
enum { OWN_WRITES_MAX = 256 };

static void add_own_write(struct recording *recording, const struct record *log)
{
    size_t at = recording->write_count;
    if (at && recording->writes[at - 1].at_ns == log->at_ns &&
        recording->writes[at - 1].node == log->node)
        at--;
    if (at == OWN_WRITES_MAX)
        return;
    recording->write_count = at + 1;
    recording->writes =
        make_room(recording->writes, &recording->write_room, at + 1, sizeof *recording->writes);
    recording->writes[at] = (struct own_write){.at_ns = log->at_ns,
                                               .index = log->value,
                                               .term = log->term,
                                               .committed_ns = NS_MAX,
                                               .node = log->node};
}

/* Attributes a change of a log to the delivery or proposal that the node is processing. */
static void record_log_change(struct recording *recording, const struct node_state *node,
                              const struct record *log)
{
    struct recorded_event *input = &recording->recorded_events[recording->input - 1];
    if (input->event != recording->event || input->record.node != log->node ||
        log->value < log->index)
        return;
    if (input->record.kind == RECORD_PROPOSED) {
        if (!input->record.index) /* no client sent it */
            add_own_write(recording, log);
        return;
    }
    input->entry = log->value;
    for (size_t i = 0; i < recording->write_count; i++) {
        struct own_write *write = &recording->writes[i];
        if (write->index < max_u64(log->index, node->view->first) || write->index > log->value ||
            node_entry(node, write->index).term != write->term)
            continue;
        input->flags |= RECORDED_OWN_WRITE;
        raft_set_add(&write->unanswered, log->node);
    }
}

/* Updates the entries of deliveries and the own writes with the newest trace event. */
static void follow_entries(struct recording *recording, const struct cluster_state *cluster)
{
    struct recorded_event *newest = &recording->recorded_events[recording->count - 1];
    const struct record *record = &newest->record;
    if (record->kind == RECORD_DELIVERED || record->kind == RECORD_PROPOSED)
        recording->input = recording->count;
    if (record->kind == RECORD_LOG && recording->input)
        record_log_change(recording, cluster->nodes[record->node], record);
    bool commits = record->kind == RECORD_COMMITTED;
    bool acknowledges =
        record->kind == RECORD_SENT && record->message == RAFT_MSG_APPEND_REPLY && !record->reject;
    for (size_t i = 0; (commits || acknowledges) && i < recording->write_count; i++) {
        struct own_write *write = &recording->writes[i];
        if (record->index < write->index)
            continue;
        if (commits && record->node == write->node && record->term == write->term)
            write->committed_ns = min_u64(write->committed_ns, record->at_ns);
        if (acknowledges && raft_set_has(&write->unanswered, record->node)) {
            raft_set_remove(&write->unanswered, record->node);
            newest->flags |= RECORDED_OWN_WRITE;
        }
    }
}

/* ---- lifecycle ---- */

/* Returns true if this trace event is a message stall that directly follows a longer stall on the
 * same link at the same instant. Of the messages released together, only the first one's stall is
 * stored, because it waited longest. */
static bool is_redundant_stall_event(const struct recording *recording, const struct record *record)
{
    for (size_t i = recording->count; record->kind == RECORD_STALLED && i-- > 0;) {
        const struct record *before = &recording->recorded_events[i].record;
        if (before->kind != RECORD_LOST || before->at_ns != record->at_ns)
            return before->kind == RECORD_STALLED && before->at_ns == record->at_ns &&
                   before->node == record->node && before->peer == record->peer &&
                   before->value >= record->value;
    }
    return false;
}

/* Stores one trace event, unless it is of an ignored kind or a redundant stall. If the recording is
 * full, first drops older routine traffic. */
static void store_trace_event(void *state, const struct cluster_state *cluster,
                              const struct record *record)
{
    struct recording *recording = state;
    if (kinds_have(ignored_kinds, record->kind) || is_redundant_stall_event(recording, record))
        return;
    bool begins = record->kind == RECORD_DELIVERED || record->kind == RECORD_DURABLE;
    if (recording->popped != cluster->popped || begins)
        recording->event++;
    recording->popped = cluster->popped;
    recording->seen++;
    if (recording->count == recording->full) {
        link_causes_and_mark_arrows(recording);
        /* Drop only from the oldest three quarters of the events: an outage may just have begun in
         * the newest quarter. */
        drop_routine_traffic(recording, EXCERPTS_MAX, recording->count / 4 * 3);
        recording->input = 0;
        recording->full = recording->count * 2 > FULL ? recording->count * 2 : FULL;
    }
    recording->recorded_events =
        make_room(recording->recorded_events, &recording->room, recording->count + 1,
                  sizeof *recording->recorded_events);
    recording->recorded_events[recording->count++] = (struct recorded_event){
        .record = *record,
        .event = recording->event,
        .flags = (uint8_t)((record->reject ? RECORDED_REJECT : 0) |
                           (record->prevote ? RECORDED_PREVOTE : 0)),
    };
    follow_entries(recording, cluster);
}

void recording_open(void *state, const struct cluster_state *cluster)
{
    struct recording *recording = state;
    recording->full = FULL;
    cluster_subscribe(cluster, record_all_kinds,
                      (struct subscription){.observe = store_trace_event, .state = recording});
}

void recording_finish(struct recording *recording, const struct record *evidence, size_t count)
{
    for (size_t i = 0; i < recording->count; i++) {
        struct recorded_event *recorded = &recording->recorded_events[i];
        for (size_t k = 0; k < count; k++)
            if (record_same(&recorded->record, &evidence[k]))
                recorded->flags |= RECORDED_EVIDENCE;
        recorded->dropped =
            has_kind_in(recorded, evidence_only_kinds) && !(recorded->flags & RECORDED_EVIDENCE);
        if (recorded->record.kind == RECORD_USER_LOG)
            recorded->dropped = !user_log_line(recording->run->cluster, recorded->record.value);
    }
    remove_dropped(recording);
    link_causes_and_mark_arrows(recording);
    for (uint32_t max_outages = EXCERPTS_MAX; recording->count > PAGE_MAX && max_outages;
         max_outages /= 2)
        if (drop_routine_traffic(recording, max_outages, recording->count))
            link_causes_and_mark_arrows(recording);
}

void recording_close(struct recording *recording)
{
    deallocate(recording->recorded_events);
    deallocate(recording->writes);
    map_close(&recording->sent);
}
