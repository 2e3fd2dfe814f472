/* Detects clients and partitions that are still waiting for service. The harm client-outage covers
 * waits that have ended. */
#include "sim/observe/harms/outages.h"
#include "sim/observe/judge/promise.h"
#include "sim/observe/measure/partition_episode.h"

/* Treat any wait shorter than this as a request in flight, however fast the network is. */
#define IN_FLIGHT_NS (250 * NS_PER_MS)

struct search {
    struct harm_sign sign;
    uint64_t due_ns; /* the earliest time at which any wait becomes a harm */
    uint64_t now_ns;
};

static void add_ongoing_wait(struct search *search, struct flow_id flow, uint64_t since_ns,
                             uint64_t limit_ns)
{
    search->due_ns = min_u64(search->due_ns, since_ns + limit_ns);
    if (search->sign.subject && search->now_ns - since_ns <= search->sign.length_ns)
        return;
    search->sign.length_ns = search->now_ns - since_ns;
    search->sign.subject = flow_id_encode(flow);
}

/* Adds the partitions that are waiting to acknowledge writes. A partition whose leader is blocked
 * on its followers counts too, even if no record was sent to it. */
static void find_waiting_partitions(const struct harm_view *view, struct search *search)
{
    const struct service *service = measures_service(view->measures);
    const struct partition_gap *gaps;
    for (struct flow_id id = {0, FLOW_PARTITION};
         id.number < view->cluster->scenario->layout.partition_count; id.number++)
        if (service->partitions[id.number].flow.pending)
            add_ongoing_wait(search, id, service->partitions[id.number].flow.since_ns,
                             failover_wait_limit_ns(view, id));
    for (size_t i = 0, count = measures_partition_gaps(view->measures, &gaps); i < count; i++)
        if (gaps[i].waits && gaps[i].to_ns == NS_MAX) {
            /* The leader is blocked, so do not dismiss even a short wait as a request in flight. */
            search->sign.ordinary_ns = min_u64(search->sign.ordinary_ns, 1);
            add_ongoing_wait(search, (struct flow_id){gaps[i].partition, FLOW_PARTITION},
                             gaps[i].since_ns, harm_failover_ns(view, true));
        }
}

/* Adds the open waits of consumers, and the partitions of the offsets topic that are down. Such a
 * partition counts even if no group in the scenario uses it: a real cluster has other groups. */
static void find_waiting_consumers(const struct harm_view *view, struct search *search)
{
    const struct service *service = measures_service(view->measures);
    const struct metadata_topic *offsets = view->cluster->scenario->offsets;
    for (struct flow_id id = {0, FLOW_CONSUMER}; id.number < service->consumer_flows; id.number++) {
        uint64_t since_ns = consumer_waits_since_ns(service, id.number);
        if (since_ns == NS_MAX)
            continue;
        add_ongoing_wait(search, id, since_ns, failover_wait_limit_ns(view, id));
        if (!client_was_served(service, service->consumers[id.number].client))
            search->sign.ordinary_ns = 0;
    }
    for (struct flow_id id = {1, FLOW_COMMANDS}; id.number <= view->cluster->scenario->client_count;
         id.number++) {
        uint64_t since_ns = service->coordinators[id.number - 1].since_ns;
        if (since_ns != NS_MAX && !flow_has_stopped(view->cluster, id))
            add_ongoing_wait(search, id, since_ns, failover_wait_limit_ns(view, id));
    }
    search->sign.count += stopped_groups(service).count;
    for (uint32_t i = offsets->first; i < offsets->first + offsets->count; i++) {
        uint64_t since_ns = coordinator_down_since_ns(view->measures, i);
        if (since_ns != NS_MAX)
            add_ongoing_wait(search, (struct flow_id){i, FLOW_PARTITION}, since_ns,
                             harm_failover_ns(view, true));
    }
}

/* Finds the clients and partitions that are still waiting for service, and returns the longest
 * wait. Each wait has its own deadline, at which it becomes a harm. The result's `limit_ns` is the
 * length that the longest wait will have at the earliest of these deadlines. */
static struct harm_sign detect_unserved_clients(const struct harm_view *view)
{
    const struct cluster_state *cluster = view->cluster;
    if (!cluster->scenario->client_count && !cluster->brokers)
        return (struct harm_sign){0};
    struct search search = {.due_ns = NS_MAX, .now_ns = cluster->now_ns};
    uint64_t in_flight_ns = max_u64(IN_FLIGHT_NS, 2 * health_of(cluster)->stall.usual_ns);
    search.sign.ordinary_ns = in_flight_ns;
    for (uint32_t number = 1; number <= cluster->scenario->client_count; number++) {
        bool waits_long = false;
        for (struct flow_id id = {number, 0}; id.kind < FLOW_PARTITION; id.kind++) {
            uint64_t since_ns = flow_waits_since_ns(view, id);
            if (since_ns == NS_MAX)
                continue;
            add_ongoing_wait(&search, id, since_ns, failover_wait_limit_ns(view, id));
            waits_long |= cluster->now_ns - since_ns >= in_flight_ns;
            /* If the client was never served, even a short wait is suspicious. */
            if (!client_was_served(measures_service(view->measures), number))
                search.sign.ordinary_ns = 0;
        }
        search.sign.count += waits_long;
    }
    find_waiting_partitions(view, &search);
    if (cluster->scenario->consumer_count)
        find_waiting_consumers(view, &search);
    if (!search.sign.subject)
        return search.sign;
    search.sign.count = max_u64(search.sign.count, 1);
    search.sign.limit_ns = search.due_ns - (cluster->now_ns - search.sign.length_ns);
    /* If no wait is too long yet, set cost_ns so that a longer leader outage ranks above this
     * harm. */
    if (search.sign.length_ns <= search.sign.limit_ns)
        search.sign.cost_ns = max_u64(search.sign.length_ns, 1);
    return search.sign;
}

static void describe_consumer_wait(const struct service *service, struct flow_id id,
                                   struct text *text)
{
    const struct scenario *scenario = service->cluster->scenario;
    const struct consumer_flow *flow = &service->consumers[id.number];
    uint64_t since_ns = consumer_waits_since_ns(service, id.number);
    uint32_t stopped = stopped_groups(service).count;
    flow_text(scenario, id, text);
    if (client_was_served(service, flow->client))
        text_add(text, " received nothing from %s for the last %s",
                 partition_name(scenario, flow->lag.partition).text,
                 short_span(service->cluster->now_ns - since_ns).text);
    else
        text_add(text, " never received a record");
    if (stopped > 1)
        text_add(text, " (%u of %u groups were waiting)", stopped, scenario->consumer_count);
}

/* Describes the effect of an unavailable group coordinator: a consumer that receives nothing, or
 * else a group that cannot commit. If no group in the scenario is affected, the text names the
 * partition of the offsets topic that is down. */
static void describe_coordinator_wait(const struct harm_view *view, const struct harm_sign *sign,
                                      struct text *text)
{
    const struct scenario *scenario = view->cluster->scenario;
    const struct service *service = measures_service(view->measures);
    const struct stopped_groups stopped = stopped_groups(service);
    if (stopped.count) {
        describe_consumer_wait(service, stopped.longest.flow, text);
        return;
    }
    for (uint32_t i = 0; i < scenario->client_count; i++) {
        const struct client_plan *plan = &scenario->clients[i];
        uint64_t since_ns =
            plan->group ? coordinator_down_since_ns(view->measures, plan->coordinator_partition)
                        : NS_MAX;
        if (flow_consumer(scenario, flow_id_decode(sign->subject)) == plan)
            since_ns = service->coordinators[i].since_ns;
        if (since_ns >= plan->until_ns)
            continue;
        text_add(text, "group %s could not commit offsets for the last %s", plan->group,
                 short_span(view->cluster->now_ns - since_ns).text);
        return;
    }
    text_add(text,
             "groups outside this scenario would have no coordinator: %s was unavailable for the "
             "last %s",
             partition_name(scenario, flow_id_decode(sign->subject).number).text,
             short_span(sign->length_ns).text);
}

static void describe_unserved_clients(const struct harm_view *view, const struct harm_sign *sign,
                                      struct text *text)
{
    const struct scenario *scenario = view->cluster->scenario;
    const struct service *service = measures_service(view->measures);
    struct short_text length = short_span(sign->length_ns);
    struct flow_id flow = flow_id_decode(sign->subject);
    if (flow.kind == FLOW_CONSUMER) {
        describe_consumer_wait(service, flow, text);
        return;
    }
    if (flow_consumer(scenario, flow) ||
        (flow.kind == FLOW_PARTITION && is_offsets_partition(scenario, flow.number))) {
        describe_coordinator_wait(view, sign, text);
        return;
    }
    flow_text(scenario, flow, text);
    if (flow.kind == FLOW_PARTITION) {
        text_add(text, " %s writes for the last %s",
                 service->partitions[flow.number].flow.pending ? "acknowledged no"
                                                               : "could not acknowledge",
                 length.text);
        return;
    }
    uint64_t stops_ns = client_stops_ns(&scenario->clients[flow.number - 1]);
    bool served = client_was_served(service, flow.number);
    if (served && stops_ns < view->cluster->now_ns)
        text_add(text, " was not served from %s until it stopped sending at %s",
                 short_at(view->cluster->now_ns - sign->length_ns).text, short_at(stops_ns).text);
    else if (served)
        text_add(text, " was not served for the last %s", length.text);
    else if (stops_ns < view->cluster->now_ns)
        text_add(text, " was never served, and stopped sending at %s", short_at(stops_ns).text);
    else
        text_add(text, " waited %s and was never served", length.text);
    if (sign->count > 1)
        text_add(text, " (%s clients were waiting)", short_count(sign->count).text);
}

const struct harm harm_clients_unserved = {
    .name = "clients-unserved",
    .title = "clients not served",
    .predicate = "ended with clients still waiting for service",
    .help = "the run ends with a client whose commands or reads all fail, a consumer that has "
            "stopped receiving or committing, or a partition that cannot acknowledge writes",
    .metric = "clients.unserved",
    .kind = HARM_STATE,
    .implies = CLIENT_TROUBLE,
    .counts_in = CLIENT_WAITS " partition.acked_ms",
    .admitted_by = {.zero = "command.acked produce.acked read.count entries.applied",
                    .high = "clients.unserved consume.stopped_groups " CLIENT_WAITS},
    .find = detect_unserved_clients,
    .text = describe_unserved_clients,
};
