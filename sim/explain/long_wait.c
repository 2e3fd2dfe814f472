#include "sim/explain/long_wait.h"

#include "sim/observe/harms/outages.h"

uint64_t leaderless_ns_during(const struct run *run, struct interval time)
{
    return leaderless_within(run->measures, time, false).total_ns;
}

/* Returns true if the client waited much longer than the cluster was leaderless. First subtracts
 * the client's request interval and a normal response time, because a retry takes that long
 * anyway. */
static bool is_wait_unexplained(const struct run *run, const struct service_wait *wait)
{
    if (!is_client_commands_or_reads(wait->flow))
        return false;
    const struct client_plan *plan = &run->scenario->clients[wait->flow.number - 1];
    uint64_t usual_ns = longest_request_interval_ns(plan, wait->flow.kind) +
                        2 * health_of(run->cluster)->stall.usual_for_clients_ns;
    uint64_t length_ns = wait_length_ns(wait);
    bool is_harm = wait->open && harms_have(run->account.harms, HARM_clients_unserved);
    if (plan->kind == CLIENT_PRODUCES || is_harm || length_ns < usual_ns + LONG_WAIT_NS)
        return false;
    uint64_t leaderless_ns =
        leaderless_ns_during(run, (struct interval){wait->from_ns, wait->to_ns});
    return length_ns - usual_ns >= leaderless_ns + max_u64(leaderless_ns, LONG_WAIT_NS);
}

const struct service_wait *longest_unexplained_wait(const struct run *run)
{
    const struct service *service = measures_service(run->measures);
    const struct service_wait *longest = NULL;
    for (const struct service_wait *wait = service->waits;
         wait < service->waits + service->wait_count; wait++)
        if ((!longest || wait_length_ns(wait) > wait_length_ns(longest)) &&
            is_wait_unexplained(run, wait))
            longest = wait;
    return longest;
}
