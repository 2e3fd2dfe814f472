/* Finds the cause of each stored trace event, in one pass from oldest to newest. */

#include "sim/base/map.h"
#include "sim/cluster/faults.h"
#include "sim/observe/timeline/recording.h"

/* A node's last contact with its leader, and what it has done since. Fields that refer to a trace
 * event hold 1 + its index, or 0 for none. */
struct node_history {
    uint32_t leader;
    uint32_t heard;    /* the last heartbeat received, or the node's own start */
    uint32_t silenced; /* the leader's crash or pause, or the loss of its next heartbeat */
    uint32_t campaign; /* the node's last campaign since that heartbeat */
    uint32_t vote;     /* the last vote that the node received as a candidate */
    uint64_t term;     /* the term of that vote */
    uint32_t down;     /* its last crash or pause */
    uint32_t written;  /* its last write */
};

struct pass {
    struct recording *recording;
    const struct cluster_state *cluster;
    struct node_history *nodes; /* [0 .. node_count] */
    struct map writes, refusals;
    uint32_t *faults; /* the RECORD_ACTION_BEGIN events of the active faults */
    size_t fault_count, fault_room;
};

/* Returns true for a trace event that is an input to the simulation, such as a delivered message or
 * a finished write. The other trace events of the same simulation event are its effects. */
static bool is_input_event(const struct record *record)
{
    return record->kind == RECORD_DELIVERED || record->kind == RECORD_DURABLE ||
           record->kind == RECORD_ACTION_BEGIN || record->kind == RECORD_ACTION_END ||
           record->kind == RECORD_PROPOSED;
}

/* ---- faults ---- */

static void track_active_faults(struct pass *pass, uint32_t at)
{
    const struct record *record = &pass->recording->recorded_events[at - 1].record;
    if (record->kind == RECORD_ACTION_BEGIN) {
        pass->faults =
            make_room(pass->faults, &pass->fault_room, pass->fault_count + 1, sizeof *pass->faults);
        pass->faults[pass->fault_count++] = at;
        return;
    }
    for (size_t i = 0; i < pass->fault_count; i++)
        if (pass->recording->recorded_events[pass->faults[i] - 1].record.value == record->value) {
            pass->faults[i] = pass->faults[--pass->fault_count];
            return;
        }
}

/* Returns the trace event (1 + its index) that began an active fault on the link at `at_ns`, or
 * 0. */
static uint32_t fault_of_link(const struct pass *pass, uint32_t from, uint32_t to, uint64_t at_ns)
{
    const struct fault_query link = {.from = from, .to = to};
    for (size_t i = pass->fault_count; i-- > 0;) {
        uint64_t number = pass->recording->recorded_events[pass->faults[i] - 1].record.value;
        const struct deed *fault = &pass->cluster->deeds[number];
        if (fault_targeted_link(fault, from, to) &&
            at_ns <= fault_end_for_ns(pass->cluster, fault, &link))
            return pass->faults[i];
    }
    return 0;
}

/* Returns the fault on the link in either direction, because a connection needs both directions. */
static uint32_t fault_of_connection(const struct pass *pass, const struct record *record)
{
    uint32_t there = fault_of_link(pass, record->node, record->peer, record->at_ns);
    return there ? there : fault_of_link(pass, record->peer, record->node, record->at_ns);
}

/* Returns the fault of the link or the receiver that caused a message to be lost, or 0. */
static uint32_t fault_of_lost_message(const struct pass *pass, const struct record *lost)
{
    if (lost->detail == LOSS_DOWN)
        return pass->nodes[lost->peer].down;
    if (lost->detail == LOSS_CHANCE || lost->detail == LOSS_BACKOFF || !lost->node || !lost->peer)
        return 0;
    return lost->detail == LOSS_CONNECTION
               ? fault_of_connection(pass, lost)
               : fault_of_link(pass, lost->node, lost->peer, lost->at_ns);
}

/* ---- leaders that fall silent ---- */

/* Stores trace event `at` as the reason why the leader's followers stop getting heartbeats. */
static void mark_leader_silent(struct pass *pass, uint32_t leader, uint32_t at)
{
    for (uint32_t id = 1; id <= pass->cluster->node_count; id++)
        if (pass->nodes[id].leader == leader && !pass->nodes[id].silenced)
            pass->nodes[id].silenced = at;
}

/* Notes trace event `at` as its node's latest start, crash, pause, campaign or received heartbeat.
 * A leader's crash, pause or lost heartbeat is also noted as why its followers hear nothing. */
static void update_node_history(struct pass *pass, uint32_t at)
{
    const struct record *record = &pass->recording->recorded_events[at - 1].record;
    struct node_history *node = &pass->nodes[record->node];
    if (record->kind == RECORD_STARTED) {
        *node = (struct node_history){.heard = at};
    } else if (record->kind == RECORD_CRASHED || record->kind == RECORD_PAUSED) {
        node->down = at;
        mark_leader_silent(pass, record->node, at);
    } else if (record->kind == RECORD_CAMPAIGN) {
        node->campaign = at;
    } else if (record->kind == RECORD_DELIVERED && record_is_heartbeat(record)) {
        node->leader = record->peer;
        node->heard = at;
        node->silenced = node->campaign = 0;
    } else if (record->kind == RECORD_LOST && record_is_heartbeat(record)) {
        struct node_history *peer = &pass->nodes[record->peer];
        if (peer->leader == record->node && !peer->silenced)
            peer->silenced = at;
    }
}

/* ---- causes ---- */

/* The trace events [first .. end) that one simulation event produced. A simulation event, such as a
 * message arriving, yields a trace event for its trigger (if it has one) and for each effect. */
struct event_range {
    uint32_t first, end;
    uint32_t trigger;   /* the trace event in the range that caused the others; 0: none */
    uint32_t campaigns; /* the number of campaigns that began in the range */
};

/* Returns the range of trace events, starting at `first`, that one simulation event produced. */
static struct event_range event_range_from(const struct recording *recording, uint32_t first)
{
    struct event_range range = {.first = first, .end = first};
    for (; range.end <= recording->count; range.end++) {
        const struct recorded_event *recorded = &recording->recorded_events[range.end - 1];
        if (recorded->event != recording->recorded_events[first - 1].event)
            break;
        if (!range.trigger && is_input_event(&recorded->record))
            range.trigger = range.end;
        range.campaigns += recorded->record.kind == RECORD_CAMPAIGN;
    }
    return range;
}

/* Links a delivery or loss to its send, and a durable write to its start. A send or the start of a
 * write is only remembered. */
static void link_to_send_or_write(struct pass *pass, uint32_t at)
{
    struct recorded_event *recorded = &pass->recording->recorded_events[at - 1];
    const struct record *record = &recorded->record;
    bool writes = record->kind == RECORD_WRITE || record->kind == RECORD_DURABLE;
    bool begins = record->kind == RECORD_WRITE || record->kind == RECORD_SENT;
    struct map *map = writes ? &pass->writes : &pass->recording->sent;
    uint32_t kind = writes ? record->node : record->message;
    if (begins) {
        *map_put(map, record->value, kind, 0) = at;
        return;
    }
    const uint64_t *begun = map_find(map, record->value, kind);
    recorded->cause = begun ? (uint32_t)*begun : 0;
}

/* Links a vote that a candidate receives to the previous vote that it received in the same term. */
static void link_to_previous_vote(struct pass *pass, uint32_t at)
{
    struct recorded_event *recorded = &pass->recording->recorded_events[at - 1];
    struct node_history *node = &pass->nodes[recorded->record.node];
    if (recorded->record.message != RAFT_MSG_VOTE_REPLY || recorded->record.reject)
        return;
    recorded->besides = node->term == recorded->record.term ? node->vote : 0;
    node->vote = at;
    node->term = recorded->record.term;
}

/* Links a vote rejection to the RECORD_REFUSED that gives its reason. The two can be in different
 * simulation events, because the reply may wait for the disk. */
static void link_to_refusal_reason(struct pass *pass, uint32_t at)
{
    struct recorded_event *recorded = &pass->recording->recorded_events[at - 1];
    const struct record *record = &recorded->record;
    if (record->kind == RECORD_REFUSED)
        *map_put(&pass->refusals, record->node, record->peer, 0) = at;
    if (record->kind != RECORD_SENT || !record->reject ||
        (record->message != RAFT_MSG_VOTE_REPLY && record->message != RAFT_MSG_PREVOTE_REPLY))
        return;
    const uint64_t *refusal = map_find(&pass->refusals, record->node, record->peer);
    recorded->besides = refusal ? (uint32_t)*refusal : 0;
}

/* Sets a campaign's cause to the first of these that exists: the node's previous campaign, the
 * event that silenced its leader, or its last heartbeat or start. After a previous campaign, the
 * silencing event becomes the second cause. */
static void set_campaign_cause(struct pass *pass, struct recorded_event *recorded)
{
    const struct node_history *node = &pass->nodes[recorded->record.node];
    recorded->cause = node->campaign   ? node->campaign
                      : node->silenced ? node->silenced
                                       : node->heard;
    recorded->besides = node->campaign ? node->silenced : 0;
}

/* Returns the cause of trace event `at` among the trace events in `event`, which all stem from one
 * step of the simulation. If the same node began a campaign in that step, the campaign is the
 * cause. Otherwise the cause is what triggered the step, such as a delivery. */
static uint32_t cause_within_event(const struct recording *recording,
                                   const struct event_range *event, uint32_t at)
{
    const struct record *record = &recording->recorded_events[at - 1].record;
    uint32_t campaigns = record->kind == RECORD_CAMPAIGN ? 0 : event->campaigns;
    for (uint32_t i = event->first; campaigns && i < event->end; i++) {
        if (recording->recorded_events[i - 1].record.kind != RECORD_CAMPAIGN)
            continue;
        if (recording->recorded_events[i - 1].record.node == record->node)
            return i;
        campaigns--;
    }
    return event->trigger == at ? 0 : event->trigger;
}

/* Sets the `cause` and second cause (`besides`) of trace event `at`. Also remembers the event in
 * `pass`, since it may be the cause of later ones. */
static void set_event_cause(struct pass *pass, const struct event_range *event, uint32_t at)
{
    struct recorded_event *recorded = &pass->recording->recorded_events[at - 1];
    enum record_kind kind = recorded->record.kind;
    recorded->cause = recorded->besides = 0;
    if (kind == RECORD_DELIVERED || kind == RECORD_LOST || kind == RECORD_DURABLE) {
        link_to_send_or_write(pass, at);
        if (kind == RECORD_DELIVERED)
            link_to_previous_vote(pass, at);
        else if (kind == RECORD_LOST)
            recorded->besides = fault_of_lost_message(pass, &recorded->record);
    } else if (kind == RECORD_STALLED || kind == RECORD_DISCONNECTED) {
        recorded->cause = fault_of_connection(pass, &recorded->record);
    } else if (kind == RECORD_ACTION_BEGIN || kind == RECORD_ACTION_END) {
        track_active_faults(pass, at);
    } else {
        if (kind == RECORD_SENT || kind == RECORD_WRITE)
            link_to_send_or_write(pass, at);
        recorded->cause = cause_within_event(pass->recording, event, at);
        link_to_refusal_reason(pass, at);
        if (!recorded->cause && kind == RECORD_CAMPAIGN)
            set_campaign_cause(pass, recorded);
        if (!recorded->cause && kind == RECORD_PAUSED)
            recorded->cause = pass->nodes[recorded->record.node].written;
        if (kind == RECORD_WRITE)
            pass->nodes[recorded->record.node].written = at;
    }
    if (recorded->record.node)
        update_node_history(pass, at);
}

void recording_link_event_causes(struct recording *recording)
{
    struct pass pass = {.recording = recording, .cluster = recording->run->cluster};
    pass.nodes = allocate(pass.cluster->node_count + 1, sizeof *pass.nodes);
    map_clear(&recording->sent);
    for (uint32_t first = 1; first <= recording->count;) {
        struct event_range event = event_range_from(recording, first);
        for (uint32_t at = first; at < event.end; at++)
            set_event_cause(&pass, &event, at);
        first = event.end;
    }
    map_close(&pass.writes);
    map_close(&pass.refusals);
    deallocate(pass.nodes);
    deallocate(pass.faults);
}
