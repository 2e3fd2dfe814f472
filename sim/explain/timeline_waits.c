/* Adds the waits of producers, consumers and the partition's leader to a timeline. */
#include <stdlib.h>

#include "sim/explain/connections.h"
#include "sim/explain/timeline_parts.h"

static bool was_leader(const struct timeline *timeline, uint32_t broker, uint64_t at_ns)
{
    const struct isr_change *state = timeline_state_at(timeline, at_ns);
    return state && state->agreed == broker && !node_was_down(timeline->explain, broker, at_ns);
}

/* Returns until when, during the wait, the metadata kept naming its broker as the leader. */
static uint64_t leader_until_ns(const struct timeline *timeline, const struct delivery *stuck)
{
    uint64_t until_ns = stuck->to_ns;
    for (const struct isr_change *change = timeline_state_at(timeline, stuck->to_ns); change;
         change = change->at_ns > stuck->from_ns ? timeline_previous_state(timeline, change) : NULL)
        if (change->agreed != stuck->broker)
            until_ns = max_u64(change->at_ns, stuck->from_ns);
    return until_ns;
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
                   timeline_replica_names(timeline, stuck->behind));
    case DELIVERY_REPLIED:
        return str("%s's replies did not reach the producer", broker);
    case DELIVERY_REFUSED:
        return str("%s rejected the producer's writes", broker);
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
        const struct message_filter replication = {
            .node = id,
            .peer = stuck->broker,
            .there = RAFT_MSG_BIT(FETCH) | RAFT_MSG_BIT(REPLICATE_REPLY),
            .back = RAFT_MSG_BIT(FETCH_REPLY) | RAFT_MSG_BIT(REPLICATE),
            .from_ns = stuck->from_ns,
            .to_ns = stuck->to_ns};
        const struct message_wait *delay =
            find_worst_message_delay(&explain->watch->waits, replication);
        bool arrived = delay && delay->end == WAIT_ARRIVED && delay->stall.at_ns <= stuck->to_ns;
        if (!is_brief(explain))
            timeline_add(timeline, arrived ? delay->stall.at_ns : stuck->from_ns,
                         delayed_message_text(explain, delay));
        else if (arrived && (!last || delay->stall.at_ns > last->stall.at_ns))
            last = delay;
    }
    if (last)
        timeline_add(timeline, last->stall.at_ns, delayed_message_text(explain, last));
}

/* Of a wait for a broker that did not answer, adds the part after another broker was elected. */
static void add_wait_for_old_leader(struct timeline *timeline, const struct delivery *stuck)
{
    const struct explain *explain = timeline->explain;
    uint64_t from_ns = stuck->to_ns;
    if (stuck->stage < DELIVERY_QUEUED || stuck->stage > DELIVERY_REPLIED)
        return;
    for (const struct isr_change *change = timeline_state_at(timeline, stuck->to_ns);
         change && change->agreed && change->agreed != stuck->broker;
         change = timeline_previous_state(timeline, change))
        from_ns = max_u64(change->at_ns, stuck->from_ns);
    uint64_t timeout_ns = explain->page.scenario->clients[stuck->client - 1].timeout_ns;
    uint64_t length_ns = stuck->to_ns - from_ns;
    if (length_ns < LONG_WAIT_NS || !timeline_covers(timeline, from_ns))
        return;
    const char *words = str("For %s, the producer still waited for the old leader %s%s",
                            str_span(length_ns), name_of(explain, stuck->broker),
                            IF(stuck->to_ns - stuck->sent_ns >= timeout_ns, " (%s is %s)",
                               setting_name(explain, "request.timeout.ms", "produce.timeout"),
                               str_duration(timeout_ns)));
    timeline_add(timeline, from_ns, words);
}

/* Returns until when the wait's broker kept running, or NS_MAX. */
static uint64_t running_until_ns(const struct timeline *timeline, const struct delivery *stuck)
{
    const struct explain *explain = timeline->explain;
    if (node_was_down(explain, stuck->broker, stuck->from_ns))
        return stuck->from_ns;
    return stuck->stage == DELIVERY_RECEIVED
               ? next_exit_ns(&explain->watch->events, stuck->broker, stuck->from_ns + 1)
               : NS_MAX;
}

static void add_stuck_record(struct timeline *timeline, const struct delivery *stuck)
{
    /* A producer that knows no leader keeps its last error, but sends nothing. */
    uint64_t to_ns =
        stuck->stage == DELIVERY_REFUSED ? leader_until_ns(timeline, stuck) : stuck->to_ns;
    if (to_ns - stuck->from_ns < LONG_WAIT_NS ||
        !overlaps_period(timeline->period, stuck->from_ns, to_ns))
        return;
    /* The rows of a broker that was down explain why it did not answer. */
    uint64_t length_ns = min_u64(to_ns, running_until_ns(timeline, stuck)) - stuck->from_ns;
    if (length_ns >= LONG_WAIT_NS) {
        const char *place = stuck_record_text(timeline, stuck);
        timeline_add_event(timeline, (struct timeline_event){.at_ns = stuck->from_ns,
                                                             .text = IF(*place, "For %s, %s",
                                                                        str_span(length_ns), place),
                                                             .repeat = place,
                                                             .length_ns = length_ns});
        add_delayed_replication(timeline, stuck);
    }
    add_wait_for_old_leader(timeline, stuck);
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

/* A slow reply holds up a record only while the partition already has another leader. */
static bool outlasted_failover(const struct timeline *timeline,
                               const struct metadata_request *lookup, uint32_t old_leader)
{
    const struct isr_change *state = timeline_state_at(timeline, lookup->to_ns - LONG_WAIT_NS);
    return state && state->agreed && state->agreed != old_leader;
}

static const char *lookup_text(const struct explain *explain, const struct metadata_request *lookup)
{
    uint64_t timeout_ns = explain->page.scenario->clients[lookup->client - 1].timeout_ns;
    return str("The producer asked %s for the leader, and got no reply %s",
               name_of(explain, lookup->broker),
               lookup->timed_out
                   ? str("within %s (%s)", str_duration(timeout_ns),
                         setting_name(explain, "request.timeout.ms", "produce.timeout"))
                   : str("for %s", str_span(lookup->to_ns - lookup->from_ns)));
}

void timeline_add_stuck_records(struct timeline *timeline)
{
    const struct explain *explain = timeline->explain;
    const struct deliveries *all = &explain->watch->brokers.deliveries;
    struct delivery joined = {0};
    for (const struct delivery *one = all->items; one < all->items + all->count; one++) {
        if (one->partition != timeline->partition ||
            !overlaps_period(timeline->period, one->from_ns, one->to_ns))
            continue;
        const struct metadata_request *lookup = find_slow_metadata_request(all, one);
        if (lookup && (lookup->timed_out || outlasted_failover(timeline, lookup, one->broker)))
            timeline_add(timeline, lookup->from_ns, lookup_text(explain, lookup));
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

/* Returns true if the metadata named the broker as the leader at any time of the period. */
static bool led_in_period(const struct timeline *timeline, uint32_t broker)
{
    for (const struct isr_change *change = timeline_state_at(timeline, timeline->period.to_ns);
         change; change = change->at_ns >= timeline->period.from_ns
                              ? timeline_previous_state(timeline, change)
                              : NULL)
        if (change->agreed == broker)
            return true;
    return false;
}

void timeline_add_slow_fetches(struct timeline *timeline)
{
    const struct explain *explain = timeline->explain;
    const struct slow_requests *all = &explain->watch->requests;
    for (const struct slow_request *one = all->items; one < all->items + all->count; one++) {
        const struct client_plan *plan = &explain->page.scenario->clients[one->client - 1];
        if (one->client != timeline->part.client ||
            plan->topic != explain->page.scenario->layout.topic_of[timeline->partition] ||
            !overlaps_period(timeline->period, one->time.from_ns, one->time.to_ns) ||
            !led_in_period(timeline, one->node))
            continue;
        timeline_add(timeline, one->time.from_ns,
                     str("For %s, group %s waited for a reply from %s%s",
                         str_span(interval_length_ns(one->time)), plan->group,
                         name_of(explain, one->node),
                         IF(one->end == REQUEST_TIMED_OUT, " (%s is %s)",
                            setting_name(explain, "request.timeout.ms", "its timeout"),
                            str_duration(plan->timeout_ns))));
    }
}

void timeline_add_waits_for_old_controller(struct timeline *timeline)
{
    const struct explain *explain = timeline->explain;
    const struct brokers_seen *seen = &explain->watch->brokers;
    for (const struct broker_wait *wait = seen->waits; wait < seen->waits + seen->wait_count;
         wait++) {
        uint64_t to_ns = min_u64(wait->to_ns, explain->run->simulated_ns);
        if (was_leader(timeline, wait->broker, wait->from_ns) &&
            to_ns - wait->from_ns >= LONG_WAIT_NS &&
            overlaps_period(timeline->period, wait->from_ns, to_ns))
            timeline_add(timeline, wait->from_ns,
                         str("%s's request to change an ISR waited %s for the old controller %s",
                             name_of(explain, wait->broker), str_span(to_ns - wait->from_ns),
                             name_of(explain, wait->controller)));
    }
}

void timeline_add_coordinator_waits(struct timeline *timeline)
{
    const struct explain *explain = timeline->explain;
    const struct scenario *scenario = explain->page.scenario;
    const struct kept_events *events = &explain->watch->events;
    const uint8_t *kinds = KINDS(RECORD_COORDINATOR);
    const struct interval always = {0, NS_MAX};
    for (const struct record *began = NULL; (began = next_event(events, kinds, always, began));) {
        const struct client_plan *plan = &scenario->clients[began->index - 1];
        if (began->detail != COORDINATOR_BLOCKS ||
            plan->topic != scenario->layout.topic_of[timeline->partition])
            continue;
        const struct record *ended = next_event(events, kinds, always, began);
        while (ended && ended->index != began->index)
            ended = next_event(events, kinds, always, ended);
        uint64_t to_ns = ended ? ended->at_ns : explain->run->simulated_ns;
        if (to_ns - began->at_ns >= LONG_WAIT_NS &&
            overlaps_period(timeline->period, began->at_ns, to_ns))
            timeline_add(timeline, began->at_ns,
                         str("Group %s waited %s for its coordinator, the leader of %s",
                             plan->group, str_span(to_ns - began->at_ns),
                             partition_name_of(explain, plan->coordinator_partition)));
    }
}

static const char *acknowledgement_text(const struct timeline *timeline,
                                        const struct service_wait *silence)
{
    const struct interval time = {silence->with_pause.from_ns + 1, silence->with_pause.to_ns};
    uint64_t given_up = 0;
    for (const struct record *one = NULL;
         (one = next_event(&timeline->explain->watch->events, KINDS(RECORD_PRODUCE_GIVEN_UP), time,
                           one));)
        given_up += one->index == timeline->partition;
    return SENTENCES(
        str("A write was acknowledged%s.", wait_clause(silence)),
        IF(given_up, "The producer had given up on %s.", str_counted(given_up, "record")));
}

void timeline_add_ends_of_waits(struct timeline *timeline)
{
    const struct explain *explain = timeline->explain;
    const struct service *service = measures_service(explain->run->measures);
    for (const struct service_wait *wait = service->waits;
         wait < service->waits + service->wait_count; wait++) {
        if (is_client_commands_or_reads(wait->flow) || wait->open ||
            timeline_tells_as_request(timeline, wait) || !timeline_covers(timeline, wait->to_ns) ||
            flow_partition(service, wait->flow) != timeline->partition)
            continue;
        struct timeline_event end = {.at_ns = wait->with_pause.to_ns,
                                     .text = "",
                                     .of_client = true,
                                     .essential = timeline_is_about_wait(timeline, wait)};
        if (wait->flow.kind == FLOW_PARTITION) {
            end.text = acknowledgement_text(timeline, wait);
            end.repeat = "writes stalled";
        } else if (wait->to_ns == timeline->period.to_ns ||
                   wait->to_ns == timeline->part.time.to_ns) {
            uint32_t client = service->consumers[wait->flow.number].client;
            end.text = str("Group %s received records%s",
                           explain->page.scenario->clients[client - 1].group, wait_clause(wait));
        }
        timeline->has_row_for_wait |= end.essential;
        timeline_add_event(timeline, end);
    }
    if (timeline_covers(timeline, explain->run->simulated_ns) &&
        !explain->cluster->stream->judge.broken)
        timeline_add(timeline, explain->run->simulated_ns, "The run ended");
}

/* Returns the one broker that a record waited for, or 0. Shorter waits than these are normal, and
 * longer ones have rows of their own. */
static uint32_t briefly_awaited_replica(const struct explain *explain, const struct delivery *wait)
{
    uint64_t length_ns = wait->to_ns - wait->from_ns;
    if (length_ns < 50 * NS_PER_MS || length_ns >= LONG_WAIT_NS)
        return 0;
    if (wait->stage == DELIVERY_STORING)
        return wait->broker;
    const struct raft_set behind = replicas_of(explain, wait->partition, wait->behind);
    return raft_set_count(&behind) == 1 ? raft_set_next(&behind, 0) : 0;
}

/* A slow replica that stays in the ISR holds up each record only briefly, so it causes no outage.
 * It is named if it caused many such waits, and two thirds of their time. */
void timeline_add_slow_replica(struct timeline *timeline)
{
    const struct explain *explain = timeline->explain;
    const struct deliveries *all = &explain->watch->brokers.deliveries;
    enum { WAITS_MIN = 10 };
    struct slowness {
        uint64_t sum_ns, count, from_ns, to_ns;
    } *nodes = allocate(explain->cluster->node_count + 1, sizeof *nodes);
    uint64_t all_ns = 0;
    uint32_t slowest = 0;
    for (size_t i = 0; i < all->count; i++) {
        const struct delivery *wait = &all->items[i];
        uint32_t id = briefly_awaited_replica(explain, wait);
        if (!id)
            continue;
        if (!nodes[id].count++)
            nodes[id].from_ns = wait->from_ns;
        nodes[id].to_ns = wait->to_ns;
        nodes[id].sum_ns += wait->to_ns - wait->from_ns;
        all_ns += wait->to_ns - wait->from_ns;
        slowest = nodes[id].sum_ns > nodes[slowest].sum_ns ? id : slowest;
    }
    const struct slowness slow = nodes[slowest];
    free(nodes);
    if (slow.count >= WAITS_MIN && all_ns >= LONG_WAIT_NS && slow.sum_ns * 3 >= all_ns * 2 &&
        overlaps_period(timeline->period, slow.from_ns, slow.to_ns) &&
        (timeline->partition == NO_TIMELINE_PARTITION ||
         raft_set_has(&timeline->replicas, slowest)))
        timeline_require(timeline, slow.from_ns,
                         str("Until %s, writes waited for %s, the slowest replica in the ISR, for "
                             "about %s at a time",
                             str_at(slow.to_ns), name_of(explain, slowest),
                             str_span(slow.sum_ns / slow.count)));
}
