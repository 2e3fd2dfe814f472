#include "sim/observe/harms/outages.h"

#include "sim/cluster/faults.h"
#include "sim/observe/harms/series.h"
#include "sim/observe/judge/promise.h"
#include "sim/observe/measure/partition_episode.h"

/* Short leader outages are a harm if their total time exceeds both a third of the run and
 * MANY_OUTAGES times the length of an ordinary failover. */
enum { MANY_OUTAGES = 3 };
/* A client's request timeout is added to the time that the client may wait. The added timeout is
 * capped at these values, which are the defaults of real clients. */
#define CLIENT_TIMEOUT_MAX_NS (10 * NS_PER_S)
#define PRODUCER_TIMEOUT_MAX_NS (30 * NS_PER_S)

uint64_t quorum_start_ns(const struct scenario *scenario)
{
    uint64_t earliest_ns = NS_MAX;
    for (uint32_t last = 1; last <= scenario->node_count; last++) {
        struct raft_set started = {{0}};
        for (uint32_t id = 1; id <= scenario->node_count; id++)
            if (scenario->nodes[id].start_ns <= scenario->nodes[last].start_ns)
                raft_set_add(&started, id);
        if (members_quorum(&scenario->members, &started))
            earliest_ns = min_u64(earliest_ns, scenario->nodes[last].start_ns);
    }
    return earliest_ns;
}

struct interval outage_downtime(const struct harm_view *view, const struct outage *outage)
{
    uint64_t from_ns = outage->from_ns;
    if (outage->subject == OUTAGE_OF_PARTITION)
        from_ns = outage->failover->stopped_ns;
    else if (outage->cold_start && outage_length_ns(outage) > ordinary_failover_max_ns(view, false))
        from_ns = quorum_start_ns(view->cluster->scenario);
    return (struct interval){min_u64(from_ns, outage->to_ns), outage->to_ns};
}

uint64_t long_downtime_ns(const struct harm_view *view, const struct outage *outage)
{
    uint64_t length_ns = outage->to_ns - outage_downtime(view, outage).from_ns;
    bool of_partition = outage->subject == OUTAGE_OF_PARTITION;
    return length_ns > ordinary_failover_max_ns(view, of_partition) ? length_ns : 0;
}

bool short_outages_add_up(const struct harm_view *view)
{
    const struct episode *outages;
    if (measures_episodes(view->measures, &outages) <= MANY_OUTAGES)
        return false;
    uint64_t all_ns = 0;
    /* Without clients or partitions there are no client waits to check, so look for a series of
     * frequent leader outages instead. */
    bool checks_series = !view->cluster->scenario->client_count && !view->cluster->brokers;
    struct outage_series series = {0};
    for (struct outage one = {0}; outage_next(view->measures, OUTAGES_OF(LEADER), &one);) {
        struct interval outage = outage_downtime(view, &one);
        if (outage.from_ns > measures_duration_ns(view->measures))
            break; /* shares of time leave out the extra time */
        all_ns += outage.to_ns - outage.from_ns;
        if (checks_series && !one.cold_start && outage.to_ns - outage.from_ns >= LONG_WAIT_NS &&
            outage_series_add(&series, outage, ordinary_failover_max_ns(view, false)))
            return true;
    }
    return all_ns > MANY_OUTAGES * ordinary_failover_max_ns(view, false) &&
           all_ns > measures_duration_ns(view->measures) / 3;
}

const struct client_plan *find_consumer_plan(const struct scenario *scenario, struct flow_id id)
{
    if (id.kind == FLOW_PARTITION)
        return NULL;
    if (is_client_commands_or_reads(id))
        return scenario->clients[id.number - 1].group ? &scenario->clients[id.number - 1] : NULL;
    for (const struct client_plan *plan = scenario->clients;; plan++) {
        uint32_t partitions =
            plan->kind == CLIENT_CONSUMES ? scenario->topics[plan->topic].count : 0;
        if (id.number < partitions)
            return plan;
        id.number -= partitions;
    }
}

/* Returns the request timeout of the client that `id` refers to. If `id` refers to a partition,
 * returns the longest timeout among its producers. Clients that do not wait for replies are
 * ignored. */
static uint64_t longest_request_timeout_ns(const struct scenario *scenario, struct flow_id id)
{
    if (find_consumer_plan(scenario, id))
        return find_consumer_plan(scenario, id)->timeout_ns;
    uint64_t longest_ns = 0;
    for (uint32_t number = 1; number <= scenario->client_count; number++) {
        const struct client_plan *plan = &scenario->clients[number - 1];
        bool produces = plan->kind == CLIENT_PRODUCES;
        if (id.kind == FLOW_PARTITION
                ? produces && plan->topic == scenario->layout.topic_of[id.number]
                : number == id.number && (produces || plan->listens))
            longest_ns =
                max_u64(longest_ns, min_u64(plan->timeout_ns, produces ? PRODUCER_TIMEOUT_MAX_NS
                                                                       : CLIENT_TIMEOUT_MAX_NS));
    }
    return longest_ns;
}

/* Returns how long a client or partition may wait, not counting the client's request timeout. That
 * is the time allowed for an ordinary failover, or for a healthy request if that is longer. For a
 * client, the interval between its requests is added. */
static uint64_t wait_limit_without_timeout_ns(const struct harm_view *view, struct flow_id id)
{
    const struct scenario *scenario = view->cluster->scenario;
    uint64_t failover_ns = ordinary_failover_max_ns(view, view->cluster->brokers);
    return max_u64(failover_ns, healthy_request_limit_ns(view->cluster)) +
           (!is_client_commands_or_reads(id)
                ? 0
                : longest_request_interval_ns(&scenario->clients[id.number - 1], id.kind));
}

uint64_t failover_wait_limit_ns(const struct harm_view *view, struct flow_id id)
{
    uint64_t left_ns =
        DERIVED_LIMIT_MAX_NS - ordinary_failover_max_ns(view, view->cluster->brokers);
    return wait_limit_without_timeout_ns(view, id) +
           min_u64(longest_request_timeout_ns(view->cluster->scenario, id), left_ns);
}

static uint64_t overlap_ns(struct interval during, uint64_t from_ns, uint64_t to_ns)
{
    from_ns = max_u64(from_ns, during.from_ns);
    return max_u64(from_ns, min_u64(to_ns, during.to_ns)) - from_ns;
}

#define ALL_PARTITIONS UINT32_MAX

/* Returns how much of `during` is covered by outages of the Raft leader and of `partition`, which
 * may be ALL_PARTITIONS. Counting may stop once the sum reaches the length of `during`. */
static uint64_t outage_overlap_ns(const struct harm_view *view, struct interval during,
                                  uint32_t partition)
{
    uint64_t total_ns = 0;
    for (struct outage one = {0};
         total_ns < during.to_ns - during.from_ns &&
         outage_next(view->measures, OUTAGES_OF(LEADER) | OUTAGES_OF(WRITES), &one);)
        if (one.subject == OUTAGE_OF_LEADER || partition == ALL_PARTITIONS ||
            one.who.number == partition)
            total_ns += overlap_ns(during, one.from_ns, one.to_ns);
    return total_ns;
}

/* Returns true if a node crashed or paused, or there was an outage, during the interval. */
static bool had_node_failure_or_outage(const struct harm_view *view, struct interval during)
{
    if (outage_overlap_ns(view, during, ALL_PARTITIONS))
        return true;
    const struct fault_query query = {.during = timespan(during.from_ns, during.to_ns),
                                      .causes = CAUSE_BIT(CRASH) | CAUSE_BIT(PAUSE)};
    for (const struct deed *fault = NULL; (fault = fault_previous(view->cluster, &query, fault));)
        if (fault->began_ns >= during.from_ns)
            return true;
    return false;
}

uint64_t wait_limit_ns(const struct harm_view *view, const struct service_wait *wait)
{
    /* A client that sent a request to an unresponsive node retries only after its request timeout.
     * So add that timeout if there was a node failure or an outage during the wait or shortly
     * before it. */
    uint64_t limit_ns = wait_limit_without_timeout_ns(view, wait->flow);
    struct interval during = {wait->from_ns - min_u64(wait->from_ns, limit_ns), wait->to_ns};
    bool excused = wait_length_ns(wait) > limit_ns && had_node_failure_or_outage(view, during);
    return excused ? failover_wait_limit_ns(view, wait->flow) : limit_ns;
}

uint64_t wait_explained_ns(const struct harm_view *view, const struct service_wait *wait)
{
    const struct interval during = {wait->from_ns, wait->to_ns};
    /* A consumer waits for one partition, so count no failovers of other partitions. */
    uint32_t partition = wait->flow.kind == FLOW_CONSUMER
                             ? flow_partition(measures_service(view->measures), wait->flow)
                             : ALL_PARTITIONS;
    return outage_overlap_ns(view, during, partition) + wait->excused_ns +
           longest_request_timeout_ns(view->cluster->scenario, wait->flow);
}

/* Returns true if the client's requests kept failing for longer than an ordinary failover plus the
 * time that connections need to recover. The time counts from the last start or end of a fault. */
static bool did_requests_keep_failing(const struct harm_view *view,
                                      const struct client_flow *client)
{
    const struct cluster_state *cluster = view->cluster;
    uint64_t from_ns = client->flow.since_ns;
    for (uint32_t i = 0; i < cluster->deed_count; i++) {
        const struct deed *fault = &cluster->deeds[i];
        from_ns = max_u64(from_ns, fault->running ? fault->began_ns : fault_end_ns(fault));
    }
    return client->asked_ns > from_ns + cluster->scenario->connections.recovery_ns +
                                  ordinary_failover_max_ns(view, cluster->brokers);
}

uint64_t client_wait_start_ns(const struct harm_view *view, struct flow_id id)
{
    const struct service *service = measures_service(view->measures);
    const struct client_flow *client = client_flow_at(service, id);
    /* Within this time, a request to a healthy node would have ended the wait or its excuse. */
    if (client->excused_ns && client->flow.served &&
        client->excused_ns >= longest_request_timeout_ns(view->cluster->scenario, id))
        return NS_MAX;
    bool waits =
        client->flow.since_ns != NS_MAX &&
        (!client_has_stopped_sending(view->cluster, id) || !client_was_served(service, id.number) ||
         did_requests_keep_failing(view, client));
    return waits ? client->flow.since_ns : NS_MAX;
}

uint32_t encode_client_or_partition(struct flow_id id)
{
    return id.number * FLOW_KINDS + id.kind;
}

/* Unpacks the number that encode_client_or_partition returned. */
struct flow_id decode_client_or_partition(uint32_t encoded)
{
    return (struct flow_id){encoded / FLOW_KINDS, encoded % FLOW_KINDS};
}

void client_or_partition_text(const struct scenario *scenario, struct flow_id id, struct text *text)
{
    if (id.kind == FLOW_PARTITION)
        text_add(text, "%s", partition_name(scenario, id.number).text);
    else if (find_consumer_plan(scenario, id))
        text_add(text, "group %s", find_consumer_plan(scenario, id)->group);
    else if (scenario->client_count == 1)
        text_add(text, "the client");
    else
        text_add(text, "client %u", id.number);
}
