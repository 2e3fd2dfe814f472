#include "sim/observe/measure/concern.h"

#include "sim/cluster/member_history.h"
#include "sim/cluster/sets.h"
#include "sim/observe/measure/wait_limit.h"

/* Adds the brokers that hold a replica of the partition, now or after a reassignment. */
static void add_replicas(struct raft_set *nodes, const struct scenario *scenario,
                         uint32_t partition)
{
    for (uint32_t position = 0; position < scenario->layout.stride; position++) {
        uint32_t id = metadata_replica(&scenario->layout, partition, position);
        if (id)
            raft_set_add(nodes, id);
    }
}

struct raft_set nodes_behind_leader(const struct measures *measures, struct interval time)
{
    return voters_during(measures_cluster(measures), time);
}

struct raft_set nodes_behind_partition(const struct measures *measures, uint32_t partition,
                                       struct interval time)
{
    struct raft_set nodes = nodes_behind_leader(measures, time);
    add_replicas(&nodes, measures_cluster(measures)->scenario, partition);
    return nodes;
}

struct raft_set nodes_asked_in_wait(const struct measures *measures,
                                    const struct service_wait *wait)
{
    const struct service *service = measures_service(measures);
    const struct scenario *scenario = service->cluster->scenario;
    const struct metadata_topic *topic = flow_topic(measures, wait->flow);
    if (!topic)
        return set_empty(&wait->asked) ? client_flow_at(service, wait->flow)->asked : wait->asked;
    struct raft_set brokers = {{0}};
    if (is_client_commands_or_reads(wait->flow))
        for (uint32_t i = 0; i < topic->count; i++)
            add_replicas(&brokers, scenario, topic->first + i);
    else
        add_replicas(&brokers, scenario, flow_partition(service, wait->flow));
    const struct client_plan *consumer = find_consumer_plan(scenario, wait->flow);
    if (consumer)
        add_replicas(&brokers, scenario, consumer->coordinator_partition);
    return brokers;
}

static bool takes_part_in_wait(const struct service *service, uint32_t client, struct flow_id id)
{
    const struct scenario *scenario = service->cluster->scenario;
    const struct client_plan *plan = &scenario->clients[client - 1];
    if (id.kind == FLOW_PARTITION)
        return plan->kind == CLIENT_PRODUCES && plan->topic == scenario->layout.topic_of[id.number];
    if (id.kind == FLOW_PRODUCER)
        return client == service->producers[id.number].client;
    if (id.kind != FLOW_CONSUMER)
        return client == id.number;
    /* A consumer also waits for records that their producer cannot deliver. */
    uint32_t consumer = service->consumers[id.number].client;
    return client == consumer ||
           (plan->kind == CLIENT_PRODUCES && plan->topic == scenario->clients[consumer - 1].topic);
}

struct raft_set nodes_behind_wait(const struct measures *measures, const struct service_wait *wait)
{
    const struct scenario *scenario = measures_cluster(measures)->scenario;
    const struct raft_set asked = nodes_asked_in_wait(measures, wait);
    struct raft_set nodes =
        nodes_behind_leader(measures, (struct interval){wait->from_ns, wait->to_ns});
    set_add_all(&nodes, &asked);
    for (uint32_t client = 1; client <= scenario->client_count; client++)
        if (scenario->clients[client - 1].placed &&
            takes_part_in_wait(measures_service(measures), client, wait->flow))
            set_add_all(&nodes, &scenario->clients[client - 1].near);
    return nodes;
}

/* Returns true if the fault hits nodes, and not the links between them. */
static bool is_fault_of_nodes(const struct deed *fault)
{
    return set_empty(&fault->from) && !action_does(fault->action, EFFECT(PARTITIONS));
}

static bool concerns(const struct deed *fault, const struct raft_set *nodes)
{
    if (is_fault_of_nodes(fault)) {
        struct raft_set hit = fault->hit;
        set_intersect(&hit, nodes);
        return !set_empty(&hit);
    }
    for (uint32_t from = 0; (from = raft_set_next(nodes, from));)
        for (uint32_t to = 0; (to = raft_set_next(nodes, to));)
            if (fault_targeted_link(fault, from, to))
                return true;
    return false;
}

const struct deed *fault_next_among(const struct cluster_state *cluster,
                                    const struct fault_query *query, const struct raft_set *nodes,
                                    const struct deed *after)
{
    do
        after = fault_next(cluster, query, after);
    while (after && !concerns(after, nodes));
    return after;
}
