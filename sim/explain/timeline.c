#include "sim/explain/timeline.h"

#include <string.h>

#include "sim/explain/blame.h"
#include "sim/explain/connections.h"
#include "sim/explain/partitions.h"
#include "sim/explain/summary.h"
#include "sim/observe/judge/promise.h"
#include "sim/observe/measure/outage.h"
#include "sim/observe/measure/partition_log.h"
#include "sim/show/ending.h"

enum { BRIEF_ROWS_MAX = 12, VERBOSE_ROWS_MAX = 60, FOLDED_MIN = 3, NAMED_FAULTS_MAX = 4 };
#define NO_TIMELINE_PARTITION UINT32_MAX

struct timeline_event {
    uint64_t at_ns;
    const char *text; /* one sentence without its full stop; NULL once it has been folded */
    const char *kind; /* see enum row_labels */
    uint32_t fault;   /* numbers the fault that begins or ends here; 0: none */
    bool ends_fault;
    bool essential; /* shown even in the middle of a long timeline */
};

struct timeline {
    const struct explain *explain;
    uint32_t partition;
    struct raft_set replicas; /* at any time of the run */
    struct interval period;
    uint64_t outage_end_ns;
    enum row_labels labels;
    struct timeline_event *events; /* belongs to the string scope */
    size_t count;
    bool named_session_timeout;
};

static bool covers(const struct timeline *timeline, uint64_t at_ns)
{
    return at_ns >= timeline->period.from_ns && at_ns <= timeline->period.to_ns;
}

static bool overlaps(struct interval period, uint64_t from_ns, uint64_t to_ns)
{
    return from_ns < period.to_ns && to_ns > period.from_ns;
}

/* Events of one instant keep the order in which they are added. Ignores an empty text. */
static void add_event(struct timeline *timeline, struct timeline_event event)
{
    if (!*event.text)
        return;
    if (!event.kind)
        event.kind = event.at_ns == timeline->outage_end_ns ? "ended" : "event";
    timeline->events = str_scope_grow(timeline->events, timeline->count, sizeof *timeline->events);
    timeline->events[timeline->count++] = event;
}

static void add_of_kind(struct timeline *timeline, const char *kind, uint64_t at_ns,
                        const char *text)
{
    add_event(timeline, (struct timeline_event){.at_ns = at_ns, .text = text, .kind = kind});
}

static void add(struct timeline *timeline, uint64_t at_ns, const char *text)
{
    add_of_kind(timeline, NULL, at_ns, text);
}

static const struct isr_change *state_at(const struct timeline *timeline, uint64_t at_ns)
{
    return isr_at(timeline->explain->watch->brokers.isr, timeline->partition, at_ns);
}

static const struct isr_change *previous(const struct timeline *timeline,
                                         const struct isr_change *change)
{
    return isr_previous_change(timeline->explain->watch->brokers.isr, change);
}

static const char *replica_names(const struct timeline *timeline, uint16_t positions)
{
    const struct raft_set nodes = replicas_of(timeline->explain, timeline->partition, positions);
    return names_text(timeline->explain, &nodes);
}

/* ---- faults ---- */

static bool concerns_partition(const struct timeline *timeline, const struct deed *fault)
{
    for (size_t i = 0; i < fault->partition_count; i++)
        if (fault->partitions[i] == timeline->partition)
            return true;
    return !fault->partition_count;
}

static const char *fault_start_text(const struct explain *explain, const struct deed *fault,
                                    bool lasts)
{
    if (action_does(fault->action, EFFECT(KILLS) | EFFECT(SHUTS_DOWN))) {
        const char *verb = ending_words(how_fault_ends_process(fault))->past;
        if (action_does(fault->action, EFFECT(SHUTS_DOWN)))
            verb = "got SIGTERM";
        else if (raft_set_count(&fault->hit) > 1 && strncmp(verb, "was ", 4) == 0)
            verb = str("were %s", verb + 4);
        return str("%s %s%s", names_text(explain, &fault->hit), verb,
                   scenario_line_text(explain, fault));
    }
    const char *name = str_capital(fault_phrase_text(explain, fault));
    if (action_does(fault->action, EFFECT(REASSIGNS) | EFFECT(ELECTS)))
        return str("%s was requested", name);
    return str("%s %s", name, lasts ? "began" : "took place");
}

static bool hits_leader(const struct timeline *timeline, const struct deed *fault)
{
    const struct isr_change *state =
        timeline->partition == NO_TIMELINE_PARTITION ? NULL : state_at(timeline, fault->began_ns);
    return state && state->agreed && raft_set_has(&fault->hit, state->agreed);
}

static void add_fault(struct timeline *timeline, const struct deed *fault, uint32_t number)
{
    const struct explain *explain = timeline->explain;
    bool lasts = deed_is_lasting(fault) &&
                 !action_does(fault->action, EFFECT(KILLS) | EFFECT(SHUTS_DOWN) |
                                                 EFFECT(REASSIGNS) | EFFECT(ELECTS));
    bool on_leader = hits_leader(timeline, fault);
    add_event(timeline, (struct timeline_event){.at_ns = fault->began_ns,
                                                .text = fault_start_text(explain, fault, lasts),
                                                .kind = on_leader ? "lost" : NULL,
                                                .fault = number,
                                                .essential = on_leader});
    if (lasts && !fault->running && covers(timeline, fault->ended_ns))
        add_event(timeline, (struct timeline_event){.at_ns = fault->ended_ns,
                                                    .text = str("The %s%s ended", fault_noun(fault),
                                                                scenario_line_text(explain, fault)),
                                                    .fault = number,
                                                    .ends_fault = true});
}

/* Advances to the next fault of the period, or earlier reassignment, whose result is permanent. */
static bool next_fault(const struct timeline *timeline, size_t *next, struct deed *fault)
{
    const struct cluster_state *cluster = timeline->explain->cluster;
    while (*next < cluster->deed_count) {
        *next += deeds_join(cluster, *next, fault);
        bool was_over = fault_end_ns(fault) < timeline->period.from_ns &&
                        !action_does(fault->action, EFFECT(REASSIGNS));
        if (fault->began_ns <= timeline->period.to_ns && !was_over && !fault->no_effect &&
            concerns_partition(timeline, fault))
            return true;
    }
    return false;
}

static void add_faults(struct timeline *timeline)
{
    struct deed fault;
    for (size_t next = 0; next_fault(timeline, &next, &fault);)
        add_fault(timeline, &fault, (uint32_t)next);
}

/* ---- the controller and the brokers ---- */

static void add_controller_outages(struct timeline *timeline)
{
    const struct explain *explain = timeline->explain;
    const char *role = has_controller(explain->run) ? "controller" : "Raft leader";
    for (uint32_t i = 1; i < explain->page.episode_count; i++) {
        const struct episode *outage = &explain->page.episodes[i];
        if (!overlaps(timeline->period, outage->begin_ns, outage->end_ns))
            continue;
        add(timeline, outage->begin_ns,
            str("The cluster lost its %s, %s", role, name_of(explain, outage->lost)));
        if (covers(timeline, outage->end_ns))
            add(timeline, outage->end_ns,
                str("%s %s %s", name_of(explain, outage->leader),
                    outage->outcome == OUTCOME_RESUMED ? "resumed as" : "became the", role));
    }
}

/* Returns the decision behind a RECORD_BROKER_FENCED, or NULL. */
static const struct fencing *decision_to_fence(const struct brokers_seen *seen,
                                               const struct record *fenced)
{
    for (size_t i = seen->fencing_count; i-- > 0;)
        if (seen->fencings[i].broker == fenced->peer && seen->fencings[i].at_ns <= fenced->at_ns)
            return &seen->fencings[i];
    return NULL;
}

/* Returns when the controller last renewed the session. A new controller renews all sessions. */
static uint64_t session_renewed_ns(const struct fencing *fencing)
{
    return fencing->heard_ns < NS_MAX ? fencing->heard_ns : fencing->controller_elected_ns;
}

static const char *session_timeout_text(const struct explain *explain)
{
    return str(" (%s is %s)", setting_name(explain, "broker.session.timeout.ms", "elector.timeout"),
               str_duration(explain->page.scenario->elector_options.timeout_ns));
}

static void add_delayed_message(struct timeline *timeline, const struct message_wait *delay,
                                uint64_t at_ns)
{
    const char *sentence = delayed_message_text(timeline->explain, delay);
    add(timeline, at_ns, IF(*sentence, "%.*s", (int)strlen(sentence) - 1, sentence));
}

static void add_fencing(struct timeline *timeline, const struct record *fenced)
{
    const struct explain *explain = timeline->explain;
    const struct fencing *fencing = decision_to_fence(&explain->watch->brokers, fenced);
    const char *broker = name_of(explain, fenced->peer);
    if (fencing && fencing->reason == METADATA_SHUTDOWN) {
        add(timeline, fenced->at_ns, str("The controller approved %s's shutdown", broker));
        return;
    }
    if (!fencing || fencing->at_ns - session_renewed_ns(fencing) <
                        explain->page.scenario->elector_options.timeout_ns) {
        add_of_kind(timeline, "session", fenced->at_ns, str("The controller fenced %s", broker));
        return;
    }
    uint64_t renewed_ns = session_renewed_ns(fencing);
    add_of_kind(timeline, "session", fencing->at_ns,
                str("%s's session expired, %s after %s%s", broker,
                    str_span(fencing->at_ns - renewed_ns),
                    fencing->heard_ns < NS_MAX
                        ? "its last heartbeat"
                        : str("%s was elected controller", name_of(explain, fencing->controller)),
                    timeline->named_session_timeout ? "" : session_timeout_text(explain)));
    timeline->named_session_timeout = true;
    if (fencing->old_controller)
        add(timeline, fencing->at_ns,
            str("%s's heartbeat was still waiting for the old controller %s", broker,
                name_of(explain, fencing->old_controller)));
    const struct message_filter heartbeats = select_broker_heartbeats(
        fenced->peer, fencing->controller, timespan(renewed_ns, fencing->at_ns));
    if (!is_brief(explain))
        add_delayed_message(timeline, find_worst_message_delay(&explain->watch->waits, heartbeats),
                            fencing->at_ns);
}

static bool is_without_controller(const struct explain *explain, uint64_t at_ns)
{
    for (uint32_t i = 0; i < explain->page.episode_count; i++)
        if (explain->page.episodes[i].begin_ns <= at_ns && at_ns < explain->page.episodes[i].end_ns)
            return true;
    return false;
}

/* Describes a start or an exit. A process that a fault killed or shut down has the fault's row. */
static const char *process_text(const struct timeline *timeline, const struct record *record)
{
    const struct explain *explain = timeline->explain;
    const char *name = name_of(explain, record->node);
    if (!raft_set_has(&timeline->replicas, record->node) &&
        !(raft_set_has(&explain->cluster->members.voters, record->node) &&
          is_without_controller(explain, record->at_ns)))
        return "";
    if (record->kind == RECORD_STARTED)
        return IF(record->detail != START_FIRST, "%s started again%s", name,
                  IF(record->detail == START_WIPED, ", with an empty disk"));
    if (record->detail == CRASH_UNREGISTERED)
        return str("%s could not register in time, and exited", name);
    const struct deed *fault =
        fault_that_ended_process(explain->cluster, record->node, record->at_ns);
    return IF(record->detail != CRASH_PLAN || how_fault_ends_process(fault) == ENDING_DISK,
              "%s exited", name);
}

static void add_broker_events(struct timeline *timeline)
{
    const struct explain *explain = timeline->explain;
    const struct brokers_seen *seen = &explain->watch->brokers;
    for (size_t i = 0; i < seen->event_count; i++) {
        const struct record *event = &seen->events[i];
        bool of_replica = raft_set_has(&timeline->replicas, event->peer);
        if (!covers(timeline, event->at_ns))
            continue;
        if (event->kind == RECORD_STARTED || event->kind == RECORD_CRASHED)
            add(timeline, event->at_ns, process_text(timeline, event));
        else if (event->kind == RECORD_BROKER_FENCED && of_replica)
            add_fencing(timeline, event);
        else if (event->kind == RECORD_REGISTRATION_REFUSED && of_replica)
            add(timeline, event->at_ns,
                str("The controller refused to register %s until its old session had expired%s",
                    name_of(explain, event->peer), session_timeout_text(explain)));
        else if (event->kind == RECORD_CACHE_LOST && event->index == timeline->partition)
            add(timeline, event->at_ns,
                str("%s lost %s from its page cache", name_of(explain, event->node),
                    str_counted(event->value, "record")));
    }
}

/* ---- the leader and the ISR ---- */

static bool was_down(const struct brokers_seen *seen, uint32_t node, uint64_t at_ns)
{
    bool down = false;
    for (size_t i = 0; i < seen->event_count && seen->events[i].at_ns <= at_ns; i++)
        if (seen->events[i].node == node &&
            (seen->events[i].kind == RECORD_STARTED || seen->events[i].kind == RECORD_CRASHED))
            down = seen->events[i].kind == RECORD_CRASHED;
    return down;
}

/* Returns true if the broker's current process was running and unfenced. */
static bool was_unfenced(const struct brokers_seen *seen, uint32_t broker, uint64_t at_ns)
{
    bool unfenced = false;
    for (size_t i = 0; i < seen->event_count && seen->events[i].at_ns <= at_ns; i++) {
        const struct record *event = &seen->events[i];
        if (event->kind == RECORD_BROKER_UNFENCED && event->peer == broker)
            unfenced = true;
        else if ((event->kind == RECORD_BROKER_FENCED && event->peer == broker) ||
                 (event->kind == RECORD_CRASHED && event->node == broker))
            unfenced = false;
    }
    return unfenced && !was_down(seen, broker, at_ns);
}

static bool had_unclean_candidate(const struct timeline *timeline, const struct isr_change *change)
{
    const struct explain *explain = timeline->explain;
    const struct raft_set others = replicas_of(
        explain, timeline->partition, change->replicas & (uint16_t) ~(change->isr | change->elr));
    for (uint32_t id = 0; (id = raft_set_next(&others, id));)
        if (was_unfenced(&explain->watch->brokers, id, change->at_ns))
            return true;
    return false;
}

static const char *no_successor_text(const struct timeline *timeline,
                                     const struct isr_change *change)
{
    const struct explain *explain = timeline->explain;
    if (change->factor == 1)
        return "No replica could be elected (the replication factor is 1)";
    return str(
        "No replica could be elected%s",
        IF(!metadata_topic(&explain->page.scenario->layout, timeline->partition)->unclean &&
               had_unclean_candidate(timeline, change),
           " (%s is false)",
           setting_name(explain, "unclean.leader.election.enable", "unclean_leader_election")));
}

static const char *election_text(const struct timeline *timeline, const struct isr_change *before,
                                 const struct isr_change *change)
{
    const struct explain *explain = timeline->explain;
    if (before && before->agreed == change->agreed)
        return "";
    if (!change->agreed)
        return no_successor_text(timeline, change);
    uint16_t bit =
        metadata_bit(&explain->page.scenario->layout, timeline->partition, change->agreed);
    const char *how = "";
    if (was_down(&explain->watch->brokers, change->agreed, change->at_ns))
        how = ", although it was down";
    else if (completes_reassignment(change))
        how = " to complete the reassignment";
    else if (before && !(before->isr & bit))
        how = before->elr & bit ? " from the eligible leader replicas (ELR)"
                                : ", although it was not in the ISR";
    else if (change->reason == METADATA_PREFERRED)
        how = " as the preferred replica";
    return str("%s was elected%s", name_of(explain, change->agreed), how);
}

static const char *isr_change_text(const struct timeline *timeline, const struct isr_change *before,
                                   const struct isr_change *change)
{
    const struct explain *explain = timeline->explain;
    const struct scenario *scenario = explain->page.scenario;
    if (!before || before->isr == change->isr)
        return "";
    if (!change->isr)
        return "The ISR became empty";
    uint32_t least = metadata_min_insync(&scenario->layout, timeline->partition, change->factor);
    uint16_t left = before->isr & (uint16_t)~change->isr;
    const char *verb = !left ? "grew to" : change->isr & ~before->isr ? "became" : "shrank to";
    const char *result =
        str("ISR %s %s%s", verb, replica_names(timeline, change->isr),
            IF(metadata_count(change->isr) < least, ", below %s (%u)",
               setting_name(explain, "min.insync.replicas", "min_insync_replicas"), least));
    if (change->reason != METADATA_ISR_SHRINK)
        return str("The %s", result);
    return str("%s lagged (%s is %s), so the %s", replica_names(timeline, left),
               setting_name(explain, "replica.lag.time.max.ms", "elector.replica_lag"),
               str_duration(scenario->elector_options.lag_ns), result);
}

/* A broker normally takes over within milliseconds of its election, which only -v shows. */
static const char *takeover_text(const struct timeline *timeline, const struct isr_change *before,
                                 const struct isr_change *change)
{
    uint16_t began = change->leading & (uint16_t) ~(before ? before->leading : 0);
    const struct isr_change *elected = change;
    for (; before && before->agreed == change->agreed; before = previous(timeline, before))
        elected = before;
    return IF(began &&
                  (!is_brief(timeline->explain) || change->at_ns - elected->at_ns >= LONG_WAIT_NS),
              "%s took over as leader", replica_names(timeline, began));
}

static void add_partition_changes(struct timeline *timeline)
{
    for (const struct isr_change *change = state_at(timeline, timeline->period.to_ns), *before;
         change && covers(timeline, change->at_ns); change = before) {
        before = previous(timeline, change);
        add(timeline, change->at_ns, election_text(timeline, before, change));
        add_of_kind(timeline, "ISR", change->at_ns, isr_change_text(timeline, before, change));
        add(timeline, change->at_ns, takeover_text(timeline, before, change));
    }
}

/* Puts the state before the period in front of the first event at which it held. */
static void prepend_first_state(struct timeline *timeline)
{
    uint64_t from_ns = timeline->period.from_ns, first_ns = timeline->period.to_ns;
    const struct isr_change *state = from_ns ? state_at(timeline, from_ns - 1) : NULL;
    if (!state || !state->agreed)
        return;
    while (!state->metadata)
        state = previous(timeline, state);
    for (size_t i = 0; i < timeline->count; i++)
        if (timeline->events[i].at_ns >= state->at_ns)
            first_ns = min_u64(first_ns, timeline->events[i].at_ns);
    add_of_kind(timeline, "ISR", first_ns,
                str("%s was the leader, and the ISR was %s",
                    name_of(timeline->explain, state->agreed),
                    replica_names(timeline, state->isr)));
    const struct timeline_event added = timeline->events[timeline->count - 1];
    memmove(timeline->events + 1, timeline->events, (timeline->count - 1) * sizeof added);
    timeline->events[0] = added;
}

/* Adds the decisions that an elector could not carry out. An election without a candidate shows as
 * a change of the partition instead. */
static void add_failed_decisions(struct timeline *timeline)
{
    const struct watch *watch = timeline->explain->watch;
    for (uint32_t i = 0; i < watch->decision_count; i++) {
        const struct decision *one = &watch->decisions[i];
        if (one->note && one->partition == timeline->partition && covers(timeline, one->at_ns) &&
            one->detail != ELECTOR_NOTE_NO_CANDIDATE)
            add(timeline, one->at_ns,
                one->detail == ELECTOR_NOTE_ISR_REFUSED
                    ? "The controller refused a change of the ISR"
                    : str("A decision of the elector on %s had no effect (%s)",
                          name_of(timeline->explain, one->elector),
                          elector_note_name(one->detail)));
    }
}

const char *late_writes_text(const struct explain *explain, const struct late_writes *late)
{
    return str("%s %s acknowledged %s until %s", name_of(explain, late->broker),
               late->deposed ? "still acted as the leader, and" : "still",
               str_counted(late->count, "write"), str_at(late->last_ns));
}

/* A leader normally learns of a change within milliseconds, which only -v shows. */
static bool shows_late_writes(const struct timeline *timeline, const struct late_writes *one)
{
    return one->partition == timeline->partition && covers(timeline, one->changed_ns) &&
           (!is_brief(timeline->explain) || one->last_ns - one->changed_ns >= LONG_WAIT_NS);
}

static void add_late_writes(struct timeline *timeline)
{
    const struct brokers_seen *seen = &timeline->explain->watch->brokers;
    for (size_t i = 0; i < seen->late_count; i++)
        if (shows_late_writes(timeline, &seen->late[i]))
            add_event(timeline, (struct timeline_event){
                                    .at_ns = seen->late[i].first_ns,
                                    .text = late_writes_text(timeline->explain, &seen->late[i]),
                                    .essential = true});
}

/* Returns the first loss that begins in the period, from `*next` on. Later losses between the same
 * brokers are added to it, because losses of other partitions split it into many entries. */
static bool next_loss(const struct timeline *timeline, size_t *next, struct records_lost *loss)
{
    const struct records_lost *losses;
    size_t count = measures_records_lost(timeline->explain->run->measures, &losses);
    *loss = (struct records_lost){0};
    for (; *next < count; ++*next) {
        const struct records_lost *one = &losses[*next];
        if (one->partition != timeline->partition || one->from == one->to)
            continue;
        if (loss->count) {
            if (one->from != loss->from || one->to != loss->to)
                break;
            loss->count += one->count;
            loss->last_ns = one->last_ns;
        } else if (covers(timeline, one->at_ns)) {
            *loss = *one;
        }
    }
    return loss->count > 0;
}

/* Returns when the old leader's log was next truncated after the loss, or 0. */
static uint64_t truncation_ns(const struct timeline *timeline, const struct records_lost *loss)
{
    const struct brokers_seen *seen = &timeline->explain->watch->brokers;
    for (size_t i = 0; i < seen->event_count; i++)
        if (seen->events[i].kind == RECORD_TRUNCATED && seen->events[i].node == loss->from &&
            seen->events[i].index == loss->partition && seen->events[i].at_ns >= loss->last_ns)
            return seen->events[i].at_ns;
    return 0;
}

static void add_lost_records(struct timeline *timeline)
{
    struct records_lost loss;
    for (size_t next = 0; next_loss(timeline, &next, &loss);) {
        const char *name = name_of(timeline->explain, loss.to);
        uint64_t truncated_ns = truncation_ns(timeline, &loss);
        add(timeline, loss.at_ns,
            str("%s's log lacked %s", name, str_counted(loss.first_count, "acknowledged record")));
        add(timeline, loss.last_ns,
            IF(loss.count > loss.first_count, "%s's log lacked %s in all", name,
               str_counted(loss.count, "acknowledged record")));
        if (truncated_ns && covers(timeline, truncated_ns))
            add(timeline, truncated_ns,
                str("%s's log was truncated", name_of(timeline->explain, loss.from)));
    }
}

/* ---- waits ---- */

static bool was_leader(const struct timeline *timeline, uint32_t broker, uint64_t at_ns)
{
    const struct isr_change *state = state_at(timeline, at_ns);
    return state && state->agreed == broker &&
           !was_down(&timeline->explain->watch->brokers, broker, at_ns);
}

/* Says where the partition's oldest unacknowledged record waited, or returns "". */
static const char *stuck_record_text(const struct timeline *timeline, const struct delivery *stuck)
{
    const struct explain *explain = timeline->explain;
    const char *broker = name_of(explain, stuck->broker);
    switch (stuck->stage) {
    case DELIVERY_BLOCKED:
        return str("the producer's buffer was full (%s)",
                   setting_name(explain, "buffer.memory", "produce.buffer"));
    case DELIVERY_QUEUED:
        return str("writes waited behind %s on the producer's connection to %s",
                   partition_name_of(explain, stuck->ahead), broker);
    case DELIVERY_SENT:
        return str("the producer's requests did not reach %s", broker);
    case DELIVERY_RECEIVED:
        return str("%s did not answer the producer", broker);
    case DELIVERY_STORING:
        return str("writes waited for %s's disk", broker);
    case DELIVERY_REPLICATING:
        return str("%s waited for %s to replicate a write", broker,
                   replica_names(timeline, stuck->behind));
    case DELIVERY_REPLIED:
        return str("%s's replies did not reach the producer", broker);
    case DELIVERY_REFUSED:
        /* A producer that knows no leader keeps its last error, but sends nothing. */
        return IF(was_leader(timeline, stuck->broker, stuck->from_ns) &&
                      was_leader(timeline, stuck->broker, stuck->to_ns - 1),
                  "%s rejected the producer's writes", broker);
    case DELIVERY_NONE:
    case DELIVERY_UNSENT:
        break;
    }
    return "";
}

/* Adds the messages between the leader and its followers that TCP held up. One that arrived during
 * the wait is listed at its arrival, which may be long after the fault ended. Without -v, only the
 * last such message is listed. */
static void add_delayed_replication(struct timeline *timeline, const struct delivery *stuck)
{
    const struct explain *explain = timeline->explain;
    const struct raft_set behind = replicas_of(explain, timeline->partition, stuck->behind);
    const struct message_wait *last = NULL;
    for (uint32_t id = 0; (id = raft_set_next(&behind, id));) {
        const struct message_wait *delay = find_worst_message_delay(
            &explain->watch->waits,
            select_replication_messages(id, stuck->broker, timespan(stuck->from_ns, stuck->to_ns)));
        bool arrived = delay && delay->end == WAIT_ARRIVED && delay->stall.at_ns <= stuck->to_ns;
        if (!is_brief(explain))
            add_delayed_message(timeline, delay, arrived ? delay->stall.at_ns : stuck->from_ns);
        else if (arrived && (!last || delay->stall.at_ns > last->stall.at_ns))
            last = delay;
    }
    if (last)
        add_delayed_message(timeline, last, last->stall.at_ns);
}

/* Of a wait for a broker that was down, adds the part after another broker was elected. The
 * broker's own rows explain the rest. */
static void add_wait_for_dead_broker(struct timeline *timeline, const struct delivery *stuck)
{
    const struct explain *explain = timeline->explain;
    uint64_t from_ns = stuck->to_ns;
    if (stuck->stage != DELIVERY_SENT && stuck->stage != DELIVERY_RECEIVED)
        return;
    for (const struct isr_change *change = state_at(timeline, stuck->to_ns);
         change && change->agreed && change->agreed != stuck->broker;
         change = previous(timeline, change))
        from_ns = max_u64(change->at_ns, stuck->from_ns);
    uint64_t timeout_ns = explain->page.scenario->clients[stuck->client - 1].timeout_ns;
    if (stuck->to_ns - from_ns >= LONG_WAIT_NS && covers(timeline, from_ns))
        add(timeline, from_ns,
            str("For %s, the producer still waited for the old leader %s%s",
                str_span(stuck->to_ns - from_ns), name_of(explain, stuck->broker),
                IF(stuck->to_ns - stuck->sent_ns >= timeout_ns, " (%s is %s)",
                   setting_name(explain, "request.timeout.ms", "produce.timeout"),
                   str_duration(timeout_ns))));
}

static void add_stuck_record(struct timeline *timeline, const struct delivery *stuck)
{
    uint64_t length_ns = stuck->to_ns - stuck->from_ns;
    if (length_ns < LONG_WAIT_NS || !overlaps(timeline->period, stuck->from_ns, stuck->to_ns))
        return;
    if (was_down(&timeline->explain->watch->brokers, stuck->broker, stuck->from_ns)) {
        add_wait_for_dead_broker(timeline, stuck);
        return;
    }
    const char *place = stuck_record_text(timeline, stuck);
    add(timeline, stuck->from_ns, IF(*place, "For %s, %s", str_span(length_ns), place));
    add_delayed_replication(timeline, stuck);
}

/* Returns true if the producer waited for an acknowledgement throughout the period. */
static bool is_within_one_wait(const struct timeline *timeline, uint64_t from_ns, uint64_t to_ns)
{
    const struct service *service = measures_service(timeline->explain->run->measures);
    for (const struct service_wait *wait = service->waits;
         wait < service->waits + service->wait_count; wait++)
        if (wait->flow.kind == FLOW_PARTITION && wait->flow.number == timeline->partition &&
            wait->from_ns <= from_ns && to_ns <= wait->to_ns)
            return true;
    return false;
}

/* A producer's retries split one wait into many, which are joined here. */
static void add_stuck_records(struct timeline *timeline)
{
    const struct explain *explain = timeline->explain;
    const struct deliveries *all = &explain->watch->brokers.deliveries;
    struct delivery joined = {0};
    for (const struct delivery *one = all->items; one < all->items + all->count; one++) {
        if (one->partition != timeline->partition ||
            !overlaps(timeline->period, one->from_ns, one->to_ns))
            continue;
        const struct metadata_request *lookup = find_timed_out_metadata_request(all, one);
        if (lookup)
            add(timeline, lookup->from_ns,
                str("The producer asked %s for the leader, and got no reply within %s (%s)",
                    name_of(explain, lookup->broker),
                    str_duration(explain->page.scenario->clients[one->client - 1].timeout_ns),
                    setting_name(explain, "request.timeout.ms", "produce.timeout")));
        if (is_same_delivery_stage(&joined, one) && joined.ahead == one->ahead &&
            is_within_one_wait(timeline, joined.from_ns, one->to_ns)) {
            joined.to_ns = one->to_ns;
        } else {
            add_stuck_record(timeline, &joined);
            joined = *one;
        }
    }
    add_stuck_record(timeline, &joined);
}

static void add_waits_for_old_controller(struct timeline *timeline)
{
    const struct explain *explain = timeline->explain;
    const struct brokers_seen *seen = &explain->watch->brokers;
    for (const struct broker_wait *wait = seen->waits; wait < seen->waits + seen->wait_count;
         wait++) {
        uint64_t to_ns = min_u64(wait->to_ns, explain->run->simulated_ns);
        if (wait->kind == AWAITS_OLD_CONTROLLER &&
            was_leader(timeline, wait->broker, wait->from_ns) &&
            to_ns - wait->from_ns >= LONG_WAIT_NS &&
            overlaps(timeline->period, wait->from_ns, to_ns))
            add(timeline, wait->from_ns,
                str("%s's request to change an ISR waited %s for the old controller %s",
                    name_of(explain, wait->broker), str_span(to_ns - wait->from_ns),
                    name_of(explain, wait->controller)));
    }
}

static void add_coordinator_waits(struct timeline *timeline)
{
    const struct explain *explain = timeline->explain;
    const struct scenario *scenario = explain->page.scenario;
    const struct record *end = explain->watch->blocks + explain->watch->block_count;
    for (const struct record *began = explain->watch->blocks; began < end; began++) {
        const struct client_plan *plan = &scenario->clients[began->index - 1];
        if (began->detail != COORDINATOR_BLOCKS ||
            plan->topic != scenario->layout.topic_of[timeline->partition])
            continue;
        const struct record *ended = began + 1;
        while (ended < end && ended->index != began->index)
            ended++;
        uint64_t to_ns = ended < end ? ended->at_ns : explain->run->simulated_ns;
        if (to_ns - began->at_ns >= LONG_WAIT_NS && overlaps(timeline->period, began->at_ns, to_ns))
            add(timeline, began->at_ns,
                str("Group %s waited %s for its coordinator, the leader of %s", plan->group,
                    str_span(to_ns - began->at_ns),
                    partition_name_of(explain, plan->coordinator_partition)));
    }
}

/* Adds the successes that ended the producer's waits, and a consumer's if it ends the period. */
static void add_ends_of_waits(struct timeline *timeline)
{
    const struct explain *explain = timeline->explain;
    const struct service *service = measures_service(explain->run->measures);
    for (const struct service_wait *wait = service->waits;
         wait < service->waits + service->wait_count; wait++) {
        if (is_client_commands_or_reads(wait->flow) || wait->open ||
            !covers(timeline, wait->to_ns) ||
            flow_partition(service, wait->flow) != timeline->partition)
            continue;
        const char *length = str_span(wait_length_ns(wait));
        if (wait->flow.kind == FLOW_PARTITION)
            add(timeline, wait->to_ns, str("A write was acknowledged, after a wait of %s", length));
        else if (wait->to_ns == timeline->period.to_ns)
            add(timeline, wait->to_ns,
                str("Group %s received records, after a wait of %s",
                    consumer_group_name(explain, wait->flow), length));
    }
    if (covers(timeline, explain->run->simulated_ns))
        add(timeline, explain->run->simulated_ns, "The run ended");
}

/* ---- the period, and the rows ---- */

/* Widens the period to the partition's outages that overlap it, such as the producer's wait for the
 * first acknowledgement after a failover. */
static void include_overlapping_outages(struct timeline *timeline)
{
    const struct interval outage = timeline->period;
    for (struct outage one = {0}; outage_next(timeline->explain->run->measures,
                                              OUTAGES_OF_SERVICE & ~OUTAGES_OF(LEADER), &one);)
        if (one.who.kind == FLOW_PARTITION && one.who.number == timeline->partition &&
            one.from_ns <= outage.to_ns && one.to_ns >= outage.from_ns) {
            timeline->period.from_ns = min_u64(timeline->period.from_ns, one.from_ns);
            timeline->period.to_ns = max_u64(timeline->period.to_ns, one.to_ns);
        }
}

/* Widens the period back to when the ISR was last complete, and to the start of the lag,
 * silence or shutdown for which a replica then left it. */
static void include_earlier_losses_of_replicas(struct timeline *timeline)
{
    const struct explain *explain = timeline->explain;
    const struct brokers_seen *seen = &explain->watch->brokers;
    uint64_t lag_ns = explain->page.scenario->elector_options.lag_ns;
    const struct isr_change *first = NULL;
    for (const struct isr_change *change = state_at(timeline, timeline->period.from_ns);
         change && metadata_count(change->isr) < change->factor;
         change = previous(timeline, change))
        first = change;
    if (first)
        timeline->period.from_ns =
            first->at_ns -
            (first->reason == METADATA_ISR_SHRINK ? min_u64(lag_ns, first->at_ns) : 0);
    uint64_t from_ns = timeline->period.from_ns;
    for (const struct record *event = seen->events; event < seen->events + seen->event_count;
         event++) {
        if (event->kind != RECORD_BROKER_FENCED || !covers(timeline, event->at_ns) ||
            !raft_set_has(&timeline->replicas, event->peer))
            continue;
        const struct fencing *fencing = decision_to_fence(seen, event);
        if (fencing && fencing->reason == METADATA_FENCED)
            from_ns = min_u64(from_ns, session_renewed_ns(fencing));
        const struct fault_query sigterm = {timespan_until(event->at_ns), .node = event->peer,
                                            .effects = EFFECT(SHUTS_DOWN)};
        const struct deed *signal = fault_find(explain->cluster, sigterm);
        if (fencing && fencing->reason == METADATA_SHUTDOWN && signal)
            from_ns = min_u64(from_ns, signal->began_ns);
    }
    timeline->period.from_ns = from_ns;
}

/* Widens the period to the last late write. A loss that grew after it began ends when the old
 * leader's log is truncated. */
static void include_late_writes(struct timeline *timeline)
{
    const struct brokers_seen *seen = &timeline->explain->watch->brokers;
    uint64_t to_ns = timeline->period.to_ns;
    for (size_t i = 0; i < seen->late_count; i++)
        if (shows_late_writes(timeline, &seen->late[i]))
            to_ns = max_u64(to_ns, seen->late[i].last_ns);
    timeline->period.to_ns = to_ns;
    struct records_lost loss;
    for (size_t next = 0; next_loss(timeline, &next, &loss);)
        if (loss.last_ns > loss.at_ns)
            timeline->period.to_ns = max_u64(timeline->period.to_ns,
                                             max_u64(loss.last_ns, truncation_ns(timeline, &loss)));
}

static int compare_events(const void *a, const void *b)
{
    return compare_numbers(&((const struct timeline_event *)a)->at_ns,
                           &((const struct timeline_event *)b)->at_ns);
}

/* Of an event that repeats, keeps the first, with a count, and the last. */
static void fold_repetitions(struct timeline *timeline)
{
    struct timeline_event *end = timeline->events + timeline->count;
    for (struct timeline_event *first = timeline->events; first < end; first++) {
        struct timeline_event *last = first;
        uint32_t count = 1;
        for (struct timeline_event *one = first + 1; first->text && one < end; one++) {
            if (!one->text || strcmp(one->text, first->text) != 0)
                continue;
            if (++count >= FOLDED_MIN)
                last->text = NULL;
            last = one;
        }
        if (count >= FOLDED_MIN)
            first->text = str("%s (%u times up to %s)", first->text, count, str_at(last->at_ns));
    }
}

struct row {
    size_t first, end; /* its events */
    const char *text;
    bool shown;
};

/* Marks the starts of the faults that end in this row. */
static void require_starts_of_faults(struct timeline *timeline, const struct row *row)
{
    for (size_t end = row->first; end < row->end; end++)
        for (size_t i = 0; timeline->events[end].ends_fault && i < end; i++)
            timeline->events[i].essential |=
                timeline->events[i].fault == timeline->events[end].fault;
}

/* Leaves out the middle of a long timeline, but for its essential rows. One row alone is never left
 * out. */
static void choose_rows(struct timeline *timeline, struct row *rows, size_t count)
{
    size_t half = is_brief(timeline->explain) ? BRIEF_ROWS_MAX / 2 : VERBOSE_ROWS_MAX / 2;
    for (size_t i = count; i-- > 0;) {
        rows[i].shown = i < half || i + half >= count;
        for (size_t event = rows[i].first; event < rows[i].end; event++)
            rows[i].shown |= timeline->events[event].essential;
        if (!rows[i].shown)
            continue;
        require_starts_of_faults(timeline, &rows[i]);
        if (i + 2 < count && rows[i + 2].shown && !rows[i + 1].shown) {
            timeline->events[rows[i + 1].first].essential = true;
            i += 2; /* That row may end a fault, so go over it again. */
        }
    }
}

static bool share_row(const struct timeline *timeline, const struct timeline_event *a,
                      const struct timeline_event *b)
{
    return strcmp(str_at(a->at_ns), str_at(b->at_ns)) == 0 &&
           (timeline->labels == LABEL_WITH_TIME || strcmp(a->kind, b->kind) == 0);
}

static void drop_folded_events(struct timeline *timeline)
{
    size_t kept = 0;
    for (size_t i = 0; i < timeline->count; i++)
        if (timeline->events[i].text)
            timeline->events[kept++] = timeline->events[i];
    timeline->count = kept;
}

/* Makes one row per millisecond with events. */
static struct lines rows_of(struct timeline *timeline)
{
    struct lines lines = {0};
    struct row *rows = NULL;
    size_t count = 0, left_out = 0;
    stable_sort(timeline->events, timeline->count, sizeof *timeline->events, compare_events);
    fold_repetitions(timeline);
    drop_folded_events(timeline);
    for (size_t i = 0; i < timeline->count; i++) {
        if (!count || !share_row(timeline, &timeline->events[i - 1], &timeline->events[i])) {
            rows = str_scope_grow(rows, count, sizeof *rows);
            rows[count++] = (struct row){.first = i, .text = ""};
        }
        rows[count - 1].text =
            SENTENCES(rows[count - 1].text, str("%s.", timeline->events[i].text));
        rows[count - 1].end = i + 1;
    }
    choose_rows(timeline, rows, count);
    for (size_t i = 0; i < count; i++) {
        const struct timeline_event *first = &timeline->events[rows[i].first];
        if (!rows[i].shown) {
            left_out++;
            continue;
        }
        if (left_out)
            lines_add(&lines, "..", str("%s are left out.", str_counted(left_out, "row")));
        left_out = 0;
        if (timeline->labels == LABEL_WITH_TIME)
            lines_add(&lines, str_at(first->at_ns), rows[i].text);
        else
            lines_add(&lines, first->kind, str("%s: %s", str_at(first->at_ns), rows[i].text));
    }
    return lines;
}

/* Returns a timeline without events, whose period holds the outage and what belongs to it. */
static struct timeline timeline_around(const struct explain *explain, uint32_t partition,
                                       struct interval outage)
{
    const struct metadata_layout *layout = &explain->page.scenario->layout;
    struct timeline timeline = {.explain = explain,
                                .partition = partition,
                                .period = outage,
                                .outage_end_ns = outage.to_ns};
    for (uint32_t position = 0; position < layout->stride; position++)
        if (metadata_replica(layout, partition, position))
            raft_set_add(&timeline.replicas, metadata_replica(layout, partition, position));
    include_overlapping_outages(&timeline);
    include_earlier_losses_of_replicas(&timeline);
    include_late_writes(&timeline);
    return timeline;
}

const char *partition_faults_text(const struct explain *explain, uint32_t partition,
                                  struct interval outage)
{
    const struct timeline timeline = timeline_around(explain, partition, outage);
    struct strs names = {0};
    struct deed fault;
    uint64_t count = 0;
    for (size_t next = 0; next_fault(&timeline, &next, &fault);)
        if (++count <= NAMED_FAULTS_MAX)
            strs_add(&names,
                     fault_with_note_text(explain, &fault, str(", at %s", str_at(fault.began_ns))));
    if (count > NAMED_FAULTS_MAX)
        strs_add(&names, format_count_of_others(count - NAMED_FAULTS_MAX, "fault"));
    return IF(count, "The timeline of %s includes %s.", partition_name_of(explain, partition),
              strs_join(names, " and "));
}

struct lines partition_timeline(const struct explain *explain, uint32_t partition,
                                struct interval outage, enum row_labels labels)
{
    struct timeline timeline = timeline_around(explain, partition, outage);
    timeline.labels = labels;
    add_faults(&timeline);
    add_controller_outages(&timeline);
    add_broker_events(&timeline);
    add_failed_decisions(&timeline);
    add_partition_changes(&timeline);
    add_late_writes(&timeline);
    add_lost_records(&timeline);
    add_ends_of_waits(&timeline);
    add_stuck_records(&timeline);
    add_waits_for_old_controller(&timeline);
    add_coordinator_waits(&timeline);
    prepend_first_state(&timeline);
    return rows_of(&timeline);
}

struct lines fault_timeline(const struct explain *explain, struct interval period)
{
    struct timeline timeline = {
        .explain = explain, .partition = NO_TIMELINE_PARTITION, .period = period};
    add_faults(&timeline);
    return rows_of(&timeline);
}
