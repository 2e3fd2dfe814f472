/* Adds measured waits to a timeline: how long Raft's clients waited, and the wait that the
 * timeline explains. */
#include "sim/cluster/sets.h"
#include "sim/cluster/world/takeover.h"
#include "sim/explain/timeline_parts.h"
#include "sim/observe/harms/outages.h"
#include "sim/observe/measure/outage.h"
#include "sim/observe/metrics/waits.h"
#include "sim/observe/run/run.h"
#include "sim/show/run_judgement.h"
#include "sim/show/subject.h"

/* ---- waits ---- */

static bool is_same_time(struct interval a, struct interval b)
{
    return a.from_ns == b.from_ns && a.to_ns == b.to_ns;
}

bool timeline_is_about_wait(const struct timeline *timeline, const struct service_wait *silence)
{
    return timeline->part.kind == PART_WAIT &&
           is_same_time(timeline->part.time, wait_without_pause(silence->wait));
}

bool timeline_tells_as_request(const struct timeline *timeline, const struct service_wait *silence)
{
    return timeline->part.kind == PART_REQUEST &&
           is_same_time(timeline->part.time, silence->wait.time);
}

const char *wait_clause(const struct service_wait *silence)
{
    const struct wait wait = silence->wait;
    return IF(wait_ns(wait), ", after a wait of %s%s", str_span(wait_ns(wait)),
              IF(wait.time.from_ns < silence->with_pause.from_ns, " that began at %s",
                 str_at(wait.time.from_ns)));
}

/* ---- Raft's clients ---- */

static void add_client_wait(struct timeline *timeline, const struct service_wait *silence)
{
    const char *noun = silence->flow.kind == FLOW_READS ? "read" : "command";
    uint32_t client = silence->flow.number;
    bool is_subject = timeline_is_about_wait(timeline, silence) && client == timeline->part.client;
    /* The cold start has its own row. */
    if (!is_subject && (!wait_ns(silence->wait) || timeline_tells_as_request(timeline, silence) ||
                        (silence->first && !silence->open)))
        return;
    timeline->has_row_for_wait |= is_subject;
    timeline_add_event(
        timeline, (struct timeline_event){
                      .at_ns = silence->with_pause.to_ns,
                      .text = silence->open ? str("Client %u had waited %s for a %s to succeed",
                                                  client, str_span(wait_ns(silence->wait)), noun)
                                            : str("Client %u completed a %s%s", client, noun,
                                                  wait_clause(silence)),
                      .repeat = str("client %u waited for a %s", client, noun),
                      .of_client = true,
                      .essential = is_subject,
                      .notable = client == timeline->part.client});
}

/* Some requests of one client that were under way in the period. */
struct request_group {
    uint64_t count, timeouts, longest_ns;
    struct interval ended; /* from the first end to the last */
    struct raft_set nodes;
    bool omits_extra_time; /* more were sent after the run's duration, which no figure counts */
};

/* Finds the client's failures, or else its slow successes. The outages account for a slow success,
 * so that counts only if there was a leader throughout. */
static struct request_group find_requests(const struct timeline *timeline, uint32_t client,
                                          bool failed)
{
    const struct run *run = timeline->explain->run;
    const struct slow_requests *all = &timeline->explain->watch->requests;
    const struct client_flow *flows = measures_service(run->measures)->clients[client - 1];
    uint64_t warm_ns = min_u64(flows[FLOW_COMMANDS].flow.warm_ns, flows[FLOW_READS].flow.warm_ns);
    struct request_group group = {.ended = {NS_MAX, 0}};
    for (const struct slow_request *one = all->items; one < all->items + all->count; one++) {
        if (one->client != client || (one->end != REQUEST_SUCCEEDED) != failed ||
            one->time.from_ns > timeline->period.to_ns ||
            one->time.to_ns < timeline->period.from_ns ||
            (warm_ns != NS_MAX && one->time.from_ns < warm_ns) ||
            (!failed && leaderless_ns_during(run, one->time)))
            continue;
        if (one->time.from_ns > measures_duration_ns(run->measures)) {
            group.omits_extra_time = true;
            continue;
        }
        group.count++;
        group.timeouts += one->end == REQUEST_TIMED_OUT;
        if (one->node)
            raft_set_add(&group.nodes, one->node);
        group.longest_ns = max_u64(group.longest_ns, interval_length_ns(one->time));
        group.ended.from_ns = min_u64(group.ended.from_ns, one->time.to_ns);
        group.ended.to_ns = max_u64(group.ended.to_ns, one->time.to_ns);
    }
    return group;
}

/* Returns a clause such as "3 requests of client 1 to n2 failed, the last at 4.000 s". Without -v,
 * nodes are named only if they are few. */
static const char *requests_text(const struct explain *explain, uint32_t client,
                                 const struct request_group *group, const char *result)
{
    uint32_t nodes = raft_set_count(&group->nodes);
    return str("%s of client %u%s%s %s%s",
               group->count > 1 ? str_counted(group->count, "request") : "A request", client,
               IF(nodes && (nodes <= 2 || !is_brief(explain)), " to %s",
                  names_text(explain, &group->nodes)),
               IF(group->omits_extra_time, " sent by %s",
                  str_duration(measures_duration_ns(explain->run->measures))),
               result,
               IF(interval_length_ns(group->ended) && !group->omits_extra_time, ", the last at %s",
                  str_at(group->ended.to_ns)));
}

static const char *failures_text(const struct explain *explain, uint32_t client,
                                 const struct request_group *group)
{
    const struct client_flow *flows = measures_service(explain->run->measures)->clients[client - 1];
    uint64_t total = flows[FLOW_COMMANDS].failed + flows[FLOW_READS].failed;
    const char *timed_out = str(
        "timed out after %s", str_duration(explain->page.scenario->clients[client - 1].timeout_ns));
    bool all_timed_out = group->timeouts == group->count;
    return SENTENCES(
        str("%s.", requests_text(explain, client, group, all_timed_out ? timed_out : "failed")),
        IF(group->timeouts && !all_timed_out, "Of these, %s %s.", str_count(group->timeouts),
           timed_out),
        IF(total > group->count, "In the whole run, %s failed.", str_count(total)));
}

static void add_requests(struct timeline *timeline, uint32_t client, bool failed)
{
    const struct explain *explain = timeline->explain;
    const struct request_group group = find_requests(timeline, client, failed);
    if (!group.count)
        return;
    const char *took = str("took %s%s", IF(group.count > 1, "up to "), str_span(group.longest_ns));
    timeline_add_event(timeline, (struct timeline_event){
                                     .at_ns = group.ended.from_ns,
                                     .text = failed ? failures_text(explain, client, &group)
                                                    : requests_text(explain, client, &group, took),
                                     .of_client = true,
                                     .essential = client == timeline->part.client});
}

/* Returns true if the ring of events shows that the node accepted no command in that time. */
static bool accepted_no_command(const struct watch *watch, uint32_t node, struct interval time)
{
    const struct seen *seen;
    for (uint64_t i = watch->seen_count;
         (seen = trace_event_at(watch, --i)) && seen->record.at_ns >= time.from_ns;)
        if (seen->record.kind == RECORD_PROPOSED && seen->record.node == node &&
            seen->record.at_ns < time.to_ns)
            return false;
    return seen != NULL;
}

/* Adds the new leaders that worked during the client's wait, but held back its commands. */
static void add_slow_takeovers(struct timeline *timeline)
{
    const struct explain *explain = timeline->explain;
    const struct interval wait = timeline->part.time;
    const struct episode *end = explain->page.episodes + explain->page.episode_count;
    for (const struct episode *one = explain->page.episodes; one < end; one++) {
        const struct host_options *host = &explain->cluster->nodes[one->leader]->host;
        const struct interval led = {one->end_ns,
                                     min_u64(wait.to_ns, one + 1 < end ? one[1].begin_ns : NS_MAX)};
        if (one->outcome != OUTCOME_ELECTED || !has_takeover(host) || led.from_ns < wait.from_ns ||
            led.from_ns + LONG_WAIT_NS > led.to_ns)
            continue;
        /* The command that ends the wait is accepted shortly before that. */
        if (accepted_no_command(explain->watch, one->leader,
                                (struct interval){led.from_ns, led.to_ns - LONG_WAIT_NS / 2}))
            timeline_require(timeline, led.from_ns,
                             str("For %s, %s accepted no commands: a new leader first waits for %s",
                                 str_span(interval_length_ns(led)), name_of(explain, one->leader),
                                 host->awaits_proxied
                                     ? "the requests that it had forwarded (new_leader_drains)"
                                     : "every member to answer (new_leader_waits)"));
    }
}

void timeline_add_raft_clients(struct timeline *timeline)
{
    const struct scenario *scenario = timeline->explain->page.scenario;
    const struct service *service = measures_service(timeline->explain->run->measures);
    if (timeline->part.kind == PART_WAIT)
        add_slow_takeovers(timeline);
    for (uint32_t client = 1; client <= scenario->client_count; client++) {
        if (client_uses_topic(&scenario->clients[client - 1]))
            continue;
        add_requests(timeline, client, false);
        add_requests(timeline, client, true);
    }
    for (const struct service_wait *wait = service->waits;
         wait < service->waits + service->wait_count; wait++)
        if (is_client_commands_or_reads(wait->flow) &&
            !client_uses_topic(&scenario->clients[wait->flow.number - 1]) &&
            overlaps_period(timeline->period, wait->from_ns, wait->to_ns))
            add_client_wait(timeline, wait);
}

/* ---- the part ---- */

static bool lasts_to_end(const struct explain *explain, struct run_part part)
{
    return part.time.to_ns >= explain->run->simulated_ns;
}

static const struct client_plan *client_of(const struct explain *explain, struct run_part part)
{
    return part.client ? &explain->page.scenario->clients[part.client - 1] : NULL;
}

static const char *slow_request_text(const struct explain *explain, struct run_part part)
{
    const struct client_plan *client = client_of(explain, part);
    const char *from = str_at(part.time.from_ns), *length = str_span(interval_length_ns(part.time));
    if (!part.partition)
        return str("A request that client %u sent at %s %s %s later.", part.client, from,
                   lasts_to_end(explain, part) ? "was still unanswered when the run ended,"
                                               : "succeeded",
                   length);
    const char *record = str("A record that was produced for %s at %s",
                             partition_name_of(explain, part.partition - 1), from);
    if (client && client->group)
        return str("%s reached group %s %s later.", record, client->group, length);
    return lasts_to_end(explain, part)
               ? str("%s was still unacknowledged when the run ended, %s later.", record, length)
               : str("%s was acknowledged %s later.", record, length);
}

/* Returns true if the part is client.wait_ms of the run or of a window. Any other is a silence. */
static bool is_longest_wait(const struct explain *explain, struct run_part part)
{
    const struct service *service = measures_service(explain->run->measures);
    for (uint32_t window = 0; window < service->figures.period_count; window++)
        if (is_same_time(part.time, longest_wait_part(service, LONGEST_WAIT, window).time))
            return true;
    return false;
}

static const char *wait_text(const struct explain *explain, struct run_part part)
{
    const struct client_plan *client = client_of(explain, part);
    const char *length = str_span(interval_length_ns(part.time));
    const char *state = is_longest_wait(explain, part) ? "waited" : "not been served";
    if (client && client->group)
        return str("Group %s had %s for %s", client->group, state, length);
    if (client)
        return str("Client %u had %s for %s", part.client, state, length);
    return str("The producers of %s had %s for %s", partition_name_of(explain, part.partition - 1),
               state, length);
}

/* A failover may include a time in which the old leader still worked. */
static const char *failover_text(const struct explain *explain, struct run_part part)
{
    const struct measures *measures = explain->run->measures;
    const char *name = partition_name_of(explain, part.partition - 1);
    const char *length = str_span(interval_length_ns(part.time));
    for (struct outage one = {0}; outage_next(measures, OUTAGES_OF(PARTITION), &one);)
        if (one.who.number == part.partition - 1 && one.from_ns <= part.time.from_ns &&
            part.time.from_ns < one.to_ns && one.failover->lost &&
            one.failover->stopped_ns > part.time.from_ns)
            return str("For %s, the leader of %s was being replaced", length, name);
    if (leader_was_alone(measures, part.partition - 1, part.time))
        return str("For %s, %s had %s", length, name, LEADER_WITHOUT_FOLLOWERS);
    return str("For %s, %s had no working leader%s", length, name,
               deposed_leader_clause(measures, part.partition - 1, part.time));
}

static void add_part(struct timeline *timeline)
{
    const struct explain *explain = timeline->explain;
    const struct run_part part = timeline->part;
    if (part.kind == PART_REQUEST)
        timeline_require(timeline, part.time.to_ns, slow_request_text(explain, part));
    else if (part.kind == PART_WAIT && !timeline->has_row_for_wait)
        timeline_require(timeline, part.time.to_ns, wait_text(explain, part));
    else if (part.kind == PART_PARTITION)
        timeline_require(timeline, part.time.from_ns, failover_text(explain, part));
    else if (part.kind == PART_WRITES)
        timeline_require(timeline, part.time.from_ns,
                         str("For %s, %s was unavailable for writes",
                             str_span(interval_length_ns(part.time)),
                             partition_name_of(explain, part.partition - 1)));
    else if (part.kind == PART_FAILURES && part.partition)
        timeline_require(timeline, part.time.from_ns,
                         str("Requests of client %u failed from here until %s", part.client,
                             str_at(part.time.to_ns)));
}

/* ---- harms ---- */

/* Names the nodes that held lost data: they lost their disks, or never restart. */
static const char *data_loss_cause_text(const struct explain *explain)
{
    struct raft_set gone = {{0}}, erased = {{0}};
    for (uint32_t node = 1; node <= explain->cluster->node_count; node++)
        if (has_lost_disk(explain->cluster, node))
            raft_set_add(&erased, node);
        else if (is_permanently_down(explain, node))
            raft_set_add(&gone, node);
    const char *cause =
        JOIN(", ",
             IF(!set_empty(&erased), "%s lost %s", names_text(explain, &erased),
                raft_set_count(&erased) == 1 ? "its disk" : "their disks"),
             IF(!set_empty(&gone), "%s in the scenario restarts %s",
                set_empty(&erased) ? "Nothing" : "nothing", names_text(explain, &gone)));
    return str("%s, and no other node has that data.", cause);
}

/* Describes a harm that no trace event begins, or returns "". */
static const char *harm_text(const struct timeline *timeline, enum harm_id id, struct run_part part)
{
    const struct explain *explain = timeline->explain;
    const struct run *run = explain->run;
    uint32_t node = run->account.signs[id].subject;
    if (id == HARM_apply_stalled) {
        const struct apply_stalls stalls = apply_stalls_of(run->measures, explain->cluster);
        return str("For %s, %s applied no entries", str_span(stalls.length_ns),
                   name_of(explain, stalls.node));
    }
    const struct fault_query stop = {.during = timespan_at(part.time.to_ns),
                                     .node = node,
                                     .effects = EFFECT(KILLS) | EFFECT(SHUTS_DOWN)};
    if (id == HARM_followers_behind && run->account.signs[id].ended_ns)
        return str("From here on, %s kept going down%s before it had caught up",
                   name_of(explain, node),
                   because_of_fault_text(explain, fault_find(explain->cluster, stop)));
    if (id == HARM_followers_behind)
        return node ? str("From here on, %s was behind in applying committed entries",
                          name_of(explain, node))
                    : "From here on, some committed entries were not applied on any node";
    if (id == HARM_membership_lost)
        return str("Nothing added %s back, so it gets no entries and cannot be elected",
                   name_of(explain, node));
    if (id == HARM_backlog && part.partition == timeline->part.partition)
        return str("For %s, most requests were slow", str_span(interval_length_ns(part.time)));
    return "";
}

void timeline_add_figures(struct timeline *timeline)
{
    const struct explain *explain = timeline->explain;
    const struct run *run = explain->run;
    const struct judge *judge = &explain->cluster->stream->judge;
    add_part(timeline);
    for (enum harm_id id = 0; id < HARM_COUNT; id++) {
        const struct run_part part = harms_have(run->account.harms, id)
                                         ? subject_of_harm(run, id).part
                                         : (struct run_part){0};
        if (part.kind && timeline_covers(timeline, part.time.from_ns))
            timeline_require(timeline, part.time.from_ns, harm_text(timeline, id, part));
    }
    if (harms_have(run->account.harms, HARM_data_lost) &&
        !stream_find_loss(explain->cluster->stream) && run_metric(run, "produce.lost") == 0 &&
        timeline_covers(timeline, run->simulated_ns))
        timeline_require(timeline, run->simulated_ns, data_loss_cause_text(explain));
    if (judge->broken && timeline_covers(timeline, judge->at_ns))
        timeline_require(timeline, judge->at_ns,
                         str_capital(broken_rule_text(run->scenario, judge->rule)));
}
