#include "sim/observe/measure/faulty_node.h"

#include "sim/cluster/faults.h"
#include "sim/cluster/sets.h"
#include "sim/observe/judge/health.h"
#include "sim/observe/measure/service.h"

/* The longest time between two retransmissions on a connection that a client keeps open. */
#define KEPT_CONNECTION_NS (120 * NS_PER_S)

/* Returns the latest fault, from position `first` on, that hit the node or its link to the leader.
 * Returns NULL if there is none. */
static const struct deed *find_fault(const struct cluster_state *cluster, uint32_t id,
                                     struct timespan during, uint32_t first)
{
    uint32_t leader = health_of(cluster)->serving;
    const struct fault_query of_node = {.during = during, .node = id, .lasting = true};
    const struct fault_query of_link = {
        .during = during, .from = id, .to = leader, .both = true, .lasting = true};
    for (uint32_t i = cluster->deed_count; i-- > first;) {
        const struct deed *fault = &cluster->deeds[i];
        bool on_links = !set_empty(&fault->from) || action_does(fault->action, EFFECT(PARTITIONS));
        if (!(on_links && id == leader) &&
            fault_matches(cluster, fault, on_links ? &of_link : &of_node))
            return fault;
    }
    return NULL;
}

/* A client that follows the leader, or stays with a node that replies, leaves a faulty node by
 * itself. The time that this takes is part of the failover. */
static bool keeps_asking(const struct client_plan *plan, const struct call *call)
{
    return (call->kind == CALL_READ ? plan->read.ask : plan->ask) == ASK_ANY ||
           (plan->endpoints_given && raft_set_count(&plan->endpoints) == 1);
}

bool call_went_to_faulty_node(const struct cluster_state *cluster, const struct call *call,
                              uint32_t *old_faults)
{
    const struct client_plan *plan = &cluster->scenario->clients[call->client - 1];
    uint32_t id = call->first_to, leader = health_of(cluster)->serving;
    /* A client that is placed beside the node shares its faults, and may have no other choice. */
    if (!leader || !keeps_asking(plan, call) || (plan->placed && raft_set_has(&plan->near, id)))
        return false;
    if (!members_have(&cluster->members, id))
        return true;
    /* A repaired node still has to reconnect and catch up. */
    uint64_t recovery_ns =
        cluster->scenario->connections.recovery_ns + healthy_request_limit_ns(cluster);
    if (plan->reconnect_ns && !call->node) /* the call has not reached the node */
        recovery_ns += KEPT_CONNECTION_NS;
    uint64_t sent_ns = call_sent_ns(cluster, call),
             from_ns = sent_ns - min_u64(sent_ns, recovery_ns);
    while (*old_faults < cluster->deed_count && !cluster->deeds[*old_faults].running &&
           fault_end_ns(&cluster->deeds[*old_faults]) + plan->timeout_ns + KEPT_CONNECTION_NS <
               from_ns)
        ++*old_faults;
    const struct deed *fault =
        find_fault(cluster, id, timespan(from_ns, cluster->now_ns), *old_faults);
    if (call->delay == CALL_AWAITS_CONNECTION) /* the node may even lead again by now */
        return fault != NULL;
    /* A failover during the call explains more than a fault that had ended before it. */
    if (!fault ||
        (fault_end_ns(fault) <= sent_ns && health_of(cluster)->serving_since_ns > sent_ns))
        return false;
    /* Without a healthy leader and quorum, the fault is the leader's or the whole cluster's. */
    uint64_t at_ns = max_u64(fault->began_ns, min_u64(sent_ns, fault_end_ns(fault) - 1));
    struct raft_set healthy = {{0}};
    for (uint32_t other = 1; other <= cluster->node_count; other++)
        if (other != id && !find_fault(cluster, other, timespan_at(at_ns), *old_faults))
            raft_set_add(&healthy, other);
    return raft_set_has(&healthy, leader) && members_quorum(&cluster->members, &healthy);
}
