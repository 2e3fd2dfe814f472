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

enum { BRIEF_ROWS_MAX = 12, VERBOSE_ROWS_MAX = 60, FOLDED_MIN = 3 };
#define NO_TIMELINE_PARTITION UINT32_MAX

struct timeline_event {
    uint64_t at_ns;
    const char *text; /* one sentence without its full stop; NULL once it has been folded */
};

struct timeline {
    const struct explain *explain;
    uint32_t partition;
    struct raft_set replicas; /* at any time of the run */
    struct interval period;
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
static void add(struct timeline *timeline, uint64_t at_ns, const char *text)
{
    if (!*text)
        return;
    timeline->events = str_scope_grow(timeline->events, timeline->count, sizeof *timeline->events);
    timeline->events[timeline->count++] = (struct timeline_event){at_ns, text};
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

static void add_fault(struct timeline *timeline, const struct deed *fault)
{
    const struct explain *explain = timeline->explain;
    if (action_does(fault->action, EFFECT(KILLS) | EFFECT(SHUTS_DOWN))) {
        const char *verb = ending_words(how_fault_ends_process(fault))->past;
        if (action_does(fault->action, EFFECT(SHUTS_DOWN)))
            verb = "got SIGTERM";
        else if (raft_set_count(&fault->hit) > 1 && strncmp(verb, "was ", 4) == 0)
            verb = str("were %s", verb + 4);
        add(timeline, fault->began_ns,
            str("%s %s%s", names_text(explain, &fault->hit), verb,
                scenario_line_text(explain, fault)));
        return;
    }
    const char *name = str_capital(fault_phrase_text(explain, fault));
    bool is_request = action_does(fault->action, EFFECT(REASSIGNS) | EFFECT(ELECTS));
    bool lasts = !is_request && deed_is_lasting(fault);
    add(timeline, fault->began_ns,
        str("%s %s", name,
            is_request ? "was requested"
            : lasts    ? "began"
                       : "took place"));
    if (lasts && !fault->running && covers(timeline, fault->ended_ns))
        add(timeline, fault->ended_ns,
            str("The %s%s ended", fault_noun(fault), scenario_line_text(explain, fault)));
}

/* Adds every fault of the period, and earlier reassignments, whose result is permanent. */
static void add_faults(struct timeline *timeline)
{
    const struct cluster_state *cluster = timeline->explain->cluster;
    for (size_t i = 0; i < cluster->deed_count;) {
        struct deed fault;
        i += deeds_join(cluster, i, &fault);
        bool was_over = fault_end_ns(&fault) < timeline->period.from_ns &&
                        !action_does(fault.action, EFFECT(REASSIGNS));
        if (fault.began_ns <= timeline->period.to_ns && !was_over && !fault.no_effect &&
            concerns_partition(timeline, &fault))
            add_fault(timeline, &fault);
    }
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
        add(timeline, fenced->at_ns, str("The controller fenced %s", broker));
        return;
    }
    uint64_t renewed_ns = session_renewed_ns(fencing);
    add(timeline, fenced->at_ns,
        str("%s's session expired, %s after %s%s", broker, str_span(fencing->at_ns - renewed_ns),
            fencing->heard_ns < NS_MAX
                ? "its last heartbeat"
                : str("%s was elected controller", name_of(explain, fencing->controller)),
            timeline->named_session_timeout ? "" : session_timeout_text(explain)));
    timeline->named_session_timeout = true;
    if (fencing->old_controller)
        add(timeline, fenced->at_ns,
            str("%s's heartbeat was still waiting for the old controller %s", broker,
                name_of(explain, fencing->old_controller)));
    const struct message_filter heartbeats = select_broker_heartbeats(
        fenced->peer, fencing->controller, timespan(renewed_ns, fencing->at_ns));
    if (!is_brief(explain))
        add_delayed_message(timeline, find_worst_message_delay(&explain->watch->waits, heartbeats),
                            fenced->at_ns);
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

static const char *no_successor_text(const struct timeline *timeline,
                                     const struct isr_change *change)
{
    const struct explain *explain = timeline->explain;
    if (change->factor == 1)
        return "No replica could be elected (the replication factor is 1)";
    return str(
        "No replica could be elected%s",
        IF(!metadata_topic(&explain->page.scenario->layout, timeline->partition)->unclean &&
               metadata_count(change->isr | change->elr) < change->factor,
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
        add(timeline, change->at_ns, isr_change_text(timeline, before, change));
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
    add(timeline, first_ns,
        str("%s was the leader, and the ISR was %s", name_of(timeline->explain, state->agreed),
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

static void add_lost_records(struct timeline *timeline)
{
    const struct records_lost *losses;
    size_t count = measures_records_lost(timeline->explain->run->measures, &losses);
    for (const struct records_lost *lost = losses; lost < losses + count; lost++)
        if (lost->partition == timeline->partition && lost->from != lost->to &&
            covers(timeline, lost->at_ns))
            add(timeline, lost->at_ns,
                str("%s's log lacked %s", name_of(timeline->explain, lost->to),
                    str_counted(lost->count, "acknowledged record")));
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

/* Leaves out waits for a broker that was down, which the broker's own rows explain. */
static void add_stuck_record(struct timeline *timeline, const struct delivery *stuck)
{
    const struct explain *explain = timeline->explain;
    uint64_t length_ns = stuck->to_ns - stuck->from_ns;
    if (length_ns < LONG_WAIT_NS || !overlaps(timeline->period, stuck->from_ns, stuck->to_ns) ||
        was_down(&explain->watch->brokers, stuck->broker, stuck->from_ns))
        return;
    const char *place = stuck_record_text(timeline, stuck);
    add(timeline, stuck->from_ns, IF(*place, "For %s, %s", str_span(length_ns), place));
    if (stuck->stage == DELIVERY_STORING && has_controller(explain->run))
        add(timeline, stuck->from_ns,
            str("Heartbeats do not use that disk, so the controller does not notice until %s is "
                "stopped",
                name_of(explain, stuck->broker)));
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

/* Makes one row per millisecond with events. Leaves out the middle of a long timeline. */
static struct lines rows_of(struct timeline *timeline)
{
    struct lines rows = {0}, shown = {0};
    stable_sort(timeline->events, timeline->count, sizeof *timeline->events, compare_events);
    fold_repetitions(timeline);
    for (size_t i = 0; i < timeline->count; i++) {
        const struct timeline_event *event = &timeline->events[i];
        struct labelled_line *last = rows.count ? &rows.items[rows.count - 1] : NULL;
        if (event->text && last && strcmp(last->label, str_at(event->at_ns)) == 0)
            last->text = str("%s %s.", last->text, event->text);
        else if (event->text)
            lines_add(&rows, str_at(event->at_ns), str("%s.", event->text));
    }
    uint32_t most = is_brief(timeline->explain) ? BRIEF_ROWS_MAX : VERBOSE_ROWS_MAX;
    if (rows.count <= most + 1)
        return rows;
    for (uint32_t i = 0; i < rows.count; i++)
        if (i < most / 2 || i >= rows.count - most / 2)
            lines_add(&shown, rows.items[i].label, rows.items[i].text);
        else if (i == most / 2)
            lines_add(&shown, "..", str("%s are left out.", str_counted(rows.count - most, "row")));
    return shown;
}

struct lines partition_timeline(const struct explain *explain, uint32_t partition,
                                struct interval outage)
{
    const struct metadata_layout *layout = &explain->page.scenario->layout;
    struct timeline timeline = {.explain = explain, .partition = partition, .period = outage};
    for (uint32_t position = 0; position < layout->stride; position++)
        if (metadata_replica(layout, partition, position))
            raft_set_add(&timeline.replicas, metadata_replica(layout, partition, position));
    include_overlapping_outages(&timeline);
    include_earlier_losses_of_replicas(&timeline);
    add_faults(&timeline);
    add_controller_outages(&timeline);
    add_broker_events(&timeline);
    add_failed_decisions(&timeline);
    add_partition_changes(&timeline);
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
