/* Answers questions about the flows and figures of service.h. */

#include "sim/observe/measure/service.h"

const struct service *measures_service(const struct measures *measures)
{
    return measures_state(measures, &family_clients);
}

const uint64_t *measures_request_counts(const struct measures *measures)
{
    return measures_service(measures)->figures.counts;
}

bool sends_without_acks(const struct client_plan *plan)
{
    return plan->kind == CLIENT_PRODUCES && plan->acks == ACKS_NONE;
}

bool any_sends_without_acks(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->client_count; i++)
        if (sends_without_acks(&scenario->clients[i]))
            return true;
    return false;
}

bool has_own_flows(const struct scenario *scenario, uint32_t client)
{
    const struct client_plan *plan = &scenario->clients[client - 1];
    for (uint32_t i = 0; plan->kind == CLIENT_PRODUCES && i < scenario->client_count; i++) {
        const struct client_plan *other = &scenario->clients[i];
        if (other != plan && other->kind == CLIENT_PRODUCES && !sends_without_acks(other) &&
            other->topic == plan->topic)
            return true;
    }
    return sends_without_acks(plan);
}

uint32_t producer_of_flow(const struct scenario *scenario, struct flow_id id)
{
    must(id.kind == FLOW_PRODUCER);
    for (uint32_t client = 1;; client++) {
        uint32_t count = has_own_flows(scenario, client)
                             ? scenario->topics[scenario->clients[client - 1].topic].count
                             : 0;
        if (id.number < count)
            return client;
        id.number -= count;
    }
}

uint64_t request_interval_ns(const struct scenario *scenario, struct flow_id id)
{
    if (!is_client_commands_or_reads(id))
        return 0;
    const struct client_plan *plan = &scenario->clients[id.number - 1];
    return min_u64(distribution_high(id.kind == FLOW_READS ? &plan->read.every : &plan->every),
                   NS_MAX);
}

bool client_has_stopped_sending(const struct cluster_state *cluster, struct flow_id id)
{
    const struct client_plan *plan = &cluster->scenario->clients[id.number - 1];
    uint64_t until_ns = id.kind == FLOW_READS ? plan->read.until_ns : plan->until_ns;
    return until_ns != 0 && until_ns < cluster->now_ns;
}

uint64_t client_stop_time_ns(const struct client_plan *plan)
{
    return max_u64(distribution_high(&plan->every) ? plan->until_ns : 0,
                   distribution_high(&plan->read.every) ? plan->read.until_ns : 0);
}

bool has_waited_through(const struct service *service, struct flow_id id, uint64_t resumed_ns,
                        uint64_t lost_ns)
{
    return flow_silent_since_ns(flow_at(service, id)) < resumed_ns &&
           lost_ns <= resumed_ns + health_of(service->cluster)->stall.tolerated_pause_ns;
}

const struct client_flow *flow_with_most_failures(const struct service *service,
                                                  const uint8_t *among)
{
    const struct client_flow *worst = NULL;
    for (struct flow_id id = {0}; flow_next(service, &id) && is_client_commands_or_reads(id);) {
        const struct client_flow *client = client_flow_at(service, id);
        if (!(client->failed + client->succeeded) ||
            (among && !(among[id.number - 1] >> id.kind & 1)))
            continue;
        if (!worst || failed_share_of(client) > failed_share_of(worst))
            worst = client;
    }
    return worst;
}

size_t flow_array_size(const struct service *service)
{
    const struct scenario *scenario = service->cluster->scenario;
    return max_u64(max_u64(scenario->client_count + 1U, scenario->layout.partition_count),
                   max_u64(service->consumer_flows, service->producer_flows));
}

uint32_t flow_partition(const struct service *service, struct flow_id id)
{
    if (id.kind == FLOW_PRODUCER)
        return service->producers[id.number].partition;
    return id.kind == FLOW_CONSUMER ? service->consumers[id.number].lag.partition : id.number;
}

struct run_part flow_part(const struct service *service, enum part_kind kind, struct flow_id id,
                          struct interval time)
{
    if (is_client_commands_or_reads(id))
        return (struct run_part){kind, time, id.number, 0};
    uint32_t client = id.kind == FLOW_CONSUMER   ? service->consumers[id.number].client
                      : id.kind == FLOW_PRODUCER ? service->producers[id.number].client
                                                 : 0;
    return (struct run_part){kind, time, client, 1 + flow_partition(service, id)};
}

struct run_part longest_wait_part(const struct service *service, unsigned column, uint32_t window)
{
    const struct longest_wait wait = service->figures.periods[window].longest[column];
    if (!interval_length_ns(wait.time))
        return (struct run_part){0};
    struct run_part part = flow_part(service, PART_WAIT, wait.flow, wait.time);
    if (wait.slow_client) {
        part.kind = PART_REQUEST;
        part.client = wait.slow_client;
    }
    return part;
}

struct run_part slowest_request_part(const struct service *service, uint32_t window)
{
    const struct client_request *slowest = &service->figures.periods[window].slowest;
    return (struct run_part){slowest->client ? PART_REQUEST : PART_NONE,
                             {slowest->sent_ns, slowest->ended_ns},
                             slowest->client,
                             slowest->partition};
}

struct run_part most_failures_part(const struct service *service, struct flow_id who)
{
    const struct failing_period *most = NULL;
    for (size_t i = 0; i < service->failure_count; i++) {
        const struct failing_period *one = &service->failures[i];
        if (one->id.kind == who.kind && (!who.number || one->id.number == who.number) &&
            (!most || one->count > most->count))
            most = one;
    }
    return most ? flow_part(service, PART_FAILURES, most->id, most->time) : (struct run_part){0};
}

uint32_t count_stalled_partitions(const struct service *service, enum flow_kind kind,
                                  const struct period *period)
{
    bool *stalled = allocate(service->cluster->scenario->layout.partition_count, sizeof *stalled);
    uint32_t count = 0;
    for (size_t i = 0; i < service->wait_count; i++) {
        const struct service_wait *wait = &service->waits[i];
        if (wait->flow.kind != kind || wait->first ||
            max_u64(wait->from_ns, period->from_ns) + LONG_WAIT_NS >
                min_u64(wait->to_ns, period->to_ns))
            continue;
        uint32_t partition = flow_partition(service, wait->flow);
        count += !stalled[partition];
        stalled[partition] = true;
    }
    deallocate(stalled);
    return count;
}

struct interval partition_longest_wait(const struct measures *measures, uint32_t partition)
{
    return measures_service(measures)->partitions[partition].longest;
}

uint64_t consumer_wait_start_ns(const struct service *service, uint32_t index)
{
    const struct consumer_flow *own = &service->consumers[index];
    if (client_was_served(service, own->client) &&
        client_has_stopped_sending(service->cluster, (struct flow_id){own->client, FLOW_COMMANDS}))
        return NS_MAX;
    uint64_t start_ns = service->cluster->scenario->clients[own->client - 1].from_ns;
    uint64_t since_ns = max_u64(max_u64(start_ns, own->flow.succeeded_ns),
                                oldest_stored_produce_time_ns(&own->lag, service->cluster));
    return since_ns <= service->cluster->now_ns ? since_ns : NS_MAX;
}

struct stopped_groups stopped_groups(const struct service *service)
{
    struct stopped_groups groups = {0};
    uint64_t now_ns = service->cluster->now_ns;
    for (uint32_t i = 0, counted = 0; i < service->consumer_flows; i++) {
        const struct consumer_flow *consumer = &service->consumers[i];
        uint64_t since_ns = consumer_wait_start_ns(service, i);
        if (now_ns - min_u64(now_ns, max_u64(since_ns, flow_counted_from_ns(&consumer->flow))) <
            LONG_WAIT_NS)
            continue;
        if (!groups.count || since_ns < groups.longest.from_ns)
            groups.longest =
                (struct service_wait){since_ns, now_ns, .flow = {i, FLOW_CONSUMER}, .open = true};
        groups.count += consumer->client != counted;
        counted = consumer->client;
    }
    return groups;
}
