#include "sim/explain/consumers.h"

#include "sim/observe/harms/outages.h"
#include "sim/observe/judge/promise.h"
#include "sim/observe/measure/service.h"

static const struct service_wait *longest_consumer_wait(const struct service *service)
{
    const struct service_wait *longest = NULL;
    for (size_t i = 0; i < service->wait_count; i++) {
        const struct service_wait *wait = &service->waits[i];
        if (wait->flow.kind == FLOW_CONSUMER &&
            (!longest || wait_length_ns(wait) > wait_length_ns(longest)))
            longest = wait;
    }
    return longest;
}

/* Returns how much of the consumer's wait was spent waiting for its group coordinator. */
static uint64_t coordinator_wait_ns(const struct watch *watch, uint32_t client,
                                    const struct service_wait *wait)
{
    struct intervals blocked = {0};
    for (size_t i = 0; i < watch->block_count; i++)
        if (watch->blocks[i].index == client)
            intervals_set(&blocked, watch->blocks[i].detail == COORDINATOR_BLOCKS,
                          watch->blocks[i].at_ns);
    uint64_t total_ns = intervals_sum(&blocked, wait->from_ns, wait->to_ns);
    intervals_close(&blocked);
    return total_ns;
}

/* Describes a period in which a consumer group received nothing. Returns "" if the coordinator
 * was not to blame and producers waited about as long. */
static const char *group_wait_text(const struct explain *explain, const struct service_wait *wait)
{
    const struct scenario *scenario = explain->page.scenario;
    const struct consumer_flow *flow =
        &measures_service(explain->run->measures)->consumers[wait->flow.number];
    const struct client_plan *plan = &scenario->clients[flow->client - 1];
    const struct interval writes =
        partition_longest_wait(explain->run->measures, flow->lag.partition);
    uint64_t coordinator_ns = coordinator_wait_ns(explain->watch, flow->client, wait);
    if (coordinator_ns < LONG_WAIT_NS &&
        wait_length_ns(wait) < writes.to_ns - writes.from_ns + LONG_WAIT_NS)
        return "";
    const char *end = wait->open ? "the end" : str_at(wait->to_ns);
    const char *when = wait->first || !flow->served
                           ? str("until %s", end)
                           : str("between %s and %s", str_at(wait->from_ns), end);
    return SENTENCES(
        str("Group %s received nothing from %s %s.", plan->group,
            partition_name_of(explain, flow->lag.partition), when),
        IF(coordinator_ns >= LONG_WAIT_NS, "It waited %s for its coordinator, the leader of %s.",
           str_span(coordinator_ns), partition_name_of(explain, plan->coordinator_partition)));
}

/* Names the first group that was cut off from a coordinator for too long. */
static const char *coordinator_unreachable_text(const struct explain *explain)
{
    const struct scenario *scenario = explain->page.scenario;
    const struct service *service = measures_service(explain->run->measures);
    const struct harm_view view = harm_view_of(explain->cluster, explain->run->measures);
    for (uint32_t i = 0; i < scenario->client_count; i++) {
        const struct client_plan *plan = &scenario->clients[i];
        struct coordinator_wait wait = service->coordinators[i];
        end_coordinator_wait(&wait, explain->cluster->now_ns);
        uint64_t length_ns = wait.longest.to_ns - wait.longest.from_ns;
        if (!plan->group ||
            length_ns <=
                failover_wait_limit_ns(view.measures, (struct flow_id){i + 1, FLOW_COMMANDS}) ||
            coordinator_down_since_ns(explain->run->measures, plan->coordinator_partition) !=
                NS_MAX)
            continue;
        return str("From %s, group %s could not reach its coordinator, the leader of %s, for %s.",
                   str_at(wait.longest.from_ns), plan->group,
                   partition_name(scenario, plan->coordinator_partition), str_span(length_ns));
    }
    return "";
}

const char *consumers_summary(const struct explain *explain, bool has_timeline)
{
    const struct service_wait *wait =
        longest_consumer_wait(measures_service(explain->run->measures));
    return SENTENCES(wait && !has_timeline ? group_wait_text(explain, wait) : "",
                     explain->page.scenario->consumer_count ? coordinator_unreachable_text(explain)
                                                            : "");
}
