#include "sim/observe/measure/requests.h"

#include <stdlib.h>

#include "sim/cluster/brokers/state.h"
#include "sim/observe/judge/witness.h"
#include "sim/observe/measure/wait_repair.h"

bool any_client_gets_replies(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->client_count; i++) {
        const struct client_plan *plan = &scenario->clients[i];
        if (client_uses_topic(plan) ? plan->kind == CLIENT_PRODUCES && !sends_without_acks(plan)
                                    : client_needs_replies(plan))
            return true;
    }
    return false;
}

/* For a request sent before its client's first success: returns true if the cold start explains its
 * latency or failure. */
static bool is_of_cold_start(struct requests *requests, struct flow_id id, uint64_t sent_ns,
                             uint64_t took_ns)
{
    const struct client_flow *client = client_flow_at(requests->service, id);
    if (!requests->started_ns)
        requests->started_ns = cold_start_end_ns(requests->measures);
    uint64_t began_ns = client->flow.served ? client->first.from_ns : client->flow.since_ns;
    uint64_t at_ns = took_ns == NS_MAX ? sent_ns : sent_ns + took_ns;
    if (took_ns == NS_MAX && sent_ns >= requests->started_ns) /* the whole wait decides */
        at_ns = client->flow.served ? client->first.to_ns : max_u64(sent_ns, client->failed_ns);
    return !requests->started_ns ||
           belongs_to_cold_start(requests->measures, id, (struct interval){began_ns, at_ns});
}

static inline void add_latency(struct requests *requests, uint32_t period, struct run_part request,
                               uint64_t took_ns)
{
    time_counts_add(&requests->latencies[period], took_ns, 1);
    if (took_ns != NS_MAX && took_ns > interval_length_ns(requests->slowest[period].time))
        requests->slowest[period] = request;
}

/* `took_ns` is NS_MAX for a failure. `partition` is 0 unless a record has an outcome, and then
 * 1 + its partition. */
static inline void add_request(struct requests *requests, struct flow_id id, uint64_t sent_ns,
                               uint64_t took_ns, uint32_t partition)
{
    const struct cluster_state *cluster = requests->service->cluster;
    const struct client_flow *client = client_flow_at(requests->service, id);
    /* A percentile must not depend on how long the run took to settle. So the extra time adds only
     * each client's next request, and only if that shows a late fault. */
    uint64_t duration_ns = measures_duration_ns(requests->measures);
    if (sent_ns > duration_ns &&
        (took_ns <= healthy_request_limit_ns(cluster) ||
         sent_ns - duration_ns >
             longest_request_interval_ns(&cluster->scenario->clients[id.number - 1], id.kind)))
        return;
    if (partition &&
        was_sent_in_cold_start(requests->service,
                               own_flow_id(requests->service, id.number, partition - 1), sent_ns))
        return;
    bool is_cold = (!client->flow.served || sent_ns < client->first.to_ns) &&
                   is_of_cold_start(requests, id, sent_ns, took_ns);
    if (is_cold && took_ns == NS_MAX && !client->flow.served && !requests->is_finishing) {
        requests->early = make_room(requests->early, &requests->early_room,
                                    requests->early_count + 1, sizeof *requests->early);
        requests->early[requests->early_count++] = (struct early_failure){id, partition, sent_ns};
        return;
    }
    const struct run_part request = {
        PART_REQUEST, {sent_ns, cluster->now_ns}, id.number, partition};
    for (uint32_t i = 1; i < requests->periods; i++) {
        const struct window *window = &cluster->scenario->windows[i - 1];
        if (sent_ns < window->from_ns || sent_ns >= window->to_ns)
            continue;
        if (is_cold)
            requests->cold_failures[i] += took_ns == NS_MAX;
        else
            add_latency(requests, i, request, took_ns);
    }
    if (is_cold) {
        requests->cold_failures[0] += took_ns == NS_MAX;
        return;
    }
    add_latency(requests, 0, request, took_ns);
    if (cluster->health_wait.added_ns && cluster->scenario->duration_given)
        requests->added += sent_ns > cluster->scenario->duration_ns && sent_ns <= duration_ns;
    if (took_ns > requests->slowest_ns && took_ns != NS_MAX)
        requests->slowest_ns = took_ns;
}

static void add_outcome(struct requests *requests, struct flow_id id, uint64_t sent_ns,
                        bool succeeded, uint32_t partition)
{
    uint64_t took_ns = succeeded ? requests->service->cluster->now_ns - sent_ns : NS_MAX;
    add_request(requests, id, sent_ns, took_ns, partition);
    const struct client_flow *client = client_flow_at(requests->service, id);
    const struct client_request request = {sent_ns,
                                           requests->service->cluster->now_ns,
                                           id.number,
                                           partition,
                                           0,
                                           (uint8_t)id.kind,
                                           succeeded ? REQUEST_OK : REQUEST_TIMEOUT,
                                           !client->flow.served || sent_ns < client->first.to_ns};
    requests->counts[request.outcome] += !request.is_cold;
    if (requests->watcher.see)
        requests->watcher.see(requests->watcher.state, &request);
}

static void observe_outcome(void *state, const struct cluster_state *cluster,
                            const struct record *record)
{
    struct requests *requests = state;
    if (record->kind != RECORD_ANSWERED) {
        const struct produced *one = produced_at(cluster->brokers, record->value);
        if (one->acks != ACKS_NONE)
            add_outcome(requests, (struct flow_id){one->client, FLOW_COMMANDS}, one->first_ns,
                        record->kind == RECORD_ACKED &&
                            !repair_of_record_ns(requests->service, one),
                        1 + one->partition);
        return;
    }
    const struct call *call = witness_call(cluster, record);
    if (call_is_awaited(cluster, call))
        add_outcome(requests, (struct flow_id){call->client, call->kind},
                    call_sent_ns(cluster, call),
                    record->detail == CALL_OK && !repair_of_call_ns(requests->service, call), 0);
}

void requests_open(struct requests *requests, const struct measures *measures)
{
    const struct cluster_state *cluster = measures_cluster(measures);
    requests->measures = measures;
    requests->service = measures_service(measures);
    requests->periods = cluster->scenario->window_count + 1u;
    requests->latencies = allocate(requests->periods, sizeof *requests->latencies);
    requests->slowest = allocate(requests->periods, sizeof *requests->slowest);
    requests->cold_failures = allocate(requests->periods, sizeof *requests->cold_failures);
    cluster_subscribe(cluster, KINDS(RECORD_ANSWERED, RECORD_ACKED, RECORD_PRODUCE_GIVEN_UP),
                      (struct subscription){.observe = observe_outcome, .state = requests});
}

/* A request older than `lost_ns` was never answered. A younger one is in flight, and counts with
 * its age if it is already slow. */
static void add_pending(struct requests *requests, struct flow_id id, uint64_t sent_ns,
                        uint64_t lost_ns)
{
    uint64_t age_ns = requests->service->cluster->now_ns - sent_ns;
    if (age_ns >
        min_u64(requests->slowest_ns, healthy_request_limit_ns(requests->service->cluster)))
        add_request(requests, id, sent_ns, age_ns > lost_ns ? NS_MAX : age_ns, 0);
}

/* Waiting for a healthy cluster must not dilute a percentile. So the slowest requests of the longer
 * run are kept, as many as the written duration has. */
static void remove_added_requests(struct requests *requests)
{
    uint64_t total = requests->latencies->total;
    uint64_t added = measures_added_requests(requests->measures, total, requests->added);
    time_counts_remove_shortest(requests->latencies, added - (total && added == total));
}

void requests_finish(struct requests *requests)
{
    const struct cluster_state *cluster = requests->service->cluster;
    requests->is_finishing = true;
    for (size_t i = 0; i < requests->early_count; i++)
        add_request(requests, requests->early[i].id, requests->early[i].sent_ns, NS_MAX,
                    requests->early[i].partition);
    /* In a growing queue, the oldest request is a little older than the slowest success. */
    uint64_t lost_ns = max_u64(healthy_request_limit_ns(cluster), 2 * requests->slowest_ns);
    uint64_t pending = 0;
    bool served = false;
    for (uint32_t client = 1; client <= cluster->scenario->client_count; client++) {
        served |= client_was_served(requests->service, client);
        if (!cluster->calls)
            continue;
        const struct client_calls *caller = &cluster->calls->callers[client];
        for (size_t i = caller->first; i < caller->count; i++) {
            const struct call *call = call_at(cluster, caller->open[i]);
            if (call->outcome == CALL_OPEN)
                add_pending(requests, (struct flow_id){client, call->kind},
                            call_sent_ns(cluster, call), lost_ns);
        }
    }
    for (uint32_t i = 0; i < cluster->scenario->layout.partition_count; i++)
        pending += requests->service->partitions[i].flow.pending;
    for (uint64_t number = pending ? cluster->brokers->records.count : 0; number && pending;
         number--) {
        const struct produced *one = produced_at(cluster->brokers, number);
        if (one->acks == ACKS_NONE || one->outcome != PRODUCE_PENDING)
            continue;
        pending--;
        add_pending(requests, (struct flow_id){one->client, FLOW_COMMANDS}, one->first_ns, lost_ns);
    }
    if (cluster->health_wait.added_ns)
        remove_added_requests(requests);
    /* A cold start that never ends meets no limit. */
    for (uint32_t i = 0; !served && i < requests->periods; i++)
        time_counts_add(&requests->latencies[i], NS_MAX, requests->cold_failures[i]);
}

void requests_close(struct requests *requests)
{
    for (uint32_t i = 0; i < requests->periods; i++)
        free(requests->latencies[i].counts);
    free(requests->latencies);
    free(requests->slowest);
    free(requests->cold_failures);
    free(requests->early);
    *requests = (struct requests){0};
}
