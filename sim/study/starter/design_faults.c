/* Plans the faults that tell designs apart, and the runs that measure their write latency. `test`
 * runs none of them. */
#include <stdio.h>

#include "sim/study/starter/client.h"
#include "sim/study/starter/parts.h"

#define LATENCY_RUN_NS (30 * NS_PER_S)
#define MAINTENANCE_NS (10 * NS_PER_S) /* from the planned stop until the failure may begin */

/* Returns the quoted name of a voter of the zone that may lead, or "" if it has none. */
static const char *possible_leader_in(const struct cluster_spec *given, uint64_t zone)
{
    uint64_t id = first_possible_leader(given, zone);
    return id && id <= count_spec_voters(given) && voter_may_lead(given, id)
               ? quoted_node(given, SPEC_VOTERS, id)
               : "";
}

/* ---- two nodes ---- */

static void plan_two_voters(struct fault_plan *plan)
{
    plan->description = count_spec_voters(plan->given) > 1 ? "the leader and another voter crash"
                                                           : "the only voter crashes";
    plan_crash_of_voters(plan, min_u64(count_spec_voters(plan->given), 2));
}

/* The crash is optional, because two voters have no leader left once one is stopped. */
static void plan_failure_during_maintenance(struct fault_plan *plan)
{
    const uint64_t crash_ns = MAINTENANCE_NS + FAULT_FIRST_NS;
    const char *other = count_spec_voters(plan->given) > 1
                            ? a_follower(plan)
                            : quoted_node(plan->given, SPEC_VOTERS, 1);
    plan_step(plan, plan->warm_ns + FAULT_FIRST_NS,
              lasting(str(DO("stop") "%s", other),
                      MAINTENANCE_NS + FAULT_LAST_NS + STANDARD_FAULT_NS, FAULT_STOPS));
    plan_step_between(plan, plan->warm_ns + crash_ns, FAULT_LAST_NS - FAULT_FIRST_NS,
                      lasting("\"optional\": true,\n     " DO_TO("crash", "leader"),
                              STANDARD_FAULT_NS, FAULT_STOPS));
    plan_length(plan, crash_ns + STANDARD_FAULT_NS);
}

/* ---- sites ---- */

static void plan_lost_site(struct fault_plan *plan)
{
    const struct cluster_spec *given = plan->given;
    uint64_t zone = plan->row->instance;
    plan->description = str("site %s loses power while it has a leader", given->zones.names[zone]);
    if (given->brokers)
        plan->group_partition = 1 + find_offsets_partition_most_in(given, zone);
    move_leader_to(plan, possible_leader_in(given, zone));
    plan_outage(plan, str(DO("crash") "%s" POWER_LOSS, the_zone(plan)));
}

/* Adds a client with these JSON members to each site. `is_local` limits it to that site's nodes. */
static void add_client_in_each_site(struct fault_plan *plan, const char *keys, bool is_local)
{
    const struct zones *zones = &plan->given->zones;
    for (uint64_t zone = 0; zone < zones->count; zone++)
        if (!zone_is_empty(plan->given, zone))
            strs_add(&plan->clients,
                     str("{\"at\": \"zone:%s\", %s%s}", zones->names[zone],
                         IF(is_local, "\"endpoints\": \"zone:%s\", ", zones->names[zone]), keys));
}

static void plan_cut_between_sites(struct fault_plan *plan)
{
    const struct cluster_spec *given = plan->given;
    uint64_t one = plan->row->instance, other = plan->row->other_zone;
    plan->description = str("sites %s and %s cannot reach each other; each site has a client",
                            given->zones.names[one], given->zones.names[other]);
    add_client_in_each_site(plan, raft_client_keys(given, WRITE_INTERVAL_NS, plan->warm_ns),
                            client_routing_of_spec(given) == ROUTING_ROTATE);
    move_leader_to(plan,
                   JOIN(", ", possible_leader_in(given, one), possible_leader_in(given, other)));
    plan_outage(plan, str("\"do\": \"cut\", \"from\": %s, \"to\": \"zone:%s\", \"both\": true",
                          the_zone(plan), given->zones.names[other]));
}

/* ---- write latency ---- */

/* The clients write straight to the leader, and so seldom that no write waits for another. */
static void plan_latency(struct fault_plan *plan)
{
    const struct cluster_spec *given = plan->given;
    const char *leader =
        plan->row->fault->per_zone ? possible_leader_in(given, plan->row->instance) : "";
    const char *times = str("\"every\": {\"uniform\": [\"300ms\", \"700ms\"]}, %s",
                            time_key("from", plan->warm_ns));
    const char *writer =
        given->brokers ? str("\"produce\": {\"topic\": \"%s\", %s%s}", name_of_topic(plan->given),
                             times, keys_of_filed_client(given, "produce", 0))
                       : str("\"propose\": {%s, \"ask\": \"leader\"}, %s%s", times,
                             time_key("timeout", client_deadline_ns(given)),
                             IF(*leader, ", \"endpoints\": %s", leader));
    add_client_in_each_site(plan, writer, false);
    if (!plan->clients.count)
        plan->clients = STRS(str("{%s}", writer));
    plan->description = "no faults: how long does a write take?";
    move_leader_to(plan, leader);
    plan->end_ns = plan->warm_ns + LATENCY_RUN_NS;
}

/* ---- the list ---- */

static const struct fault_definition raft_design_faults[] = {
    {"follower-power", "a follower loses power",
     "a follower loses power, which resets no connection",
     .action = {DO("crash"), a_follower, POWER_LOSS}, .why_not = skip_reason_if_single_node,
     .stops = STOPS_VOTER, .kind = FAULT_OF_FOLLOWER},
    {"two-nodes", "two nodes fail", .plan = plan_two_voters, .stops = STOPS_TWO_VOTERS,
     .kind = FAULT_OF_TWO_NODES},
    {"maintenance", "one fails during maintenance",
     "a voter is stopped for maintenance, and then the leader crashes",
     .plan = plan_failure_during_maintenance, .stops = STOPS_TWO_VOTERS,
     .kind = FAULT_IN_MAINTENANCE},
    {"site", "is lost", .plan = plan_lost_site, .per_zone = true, .stops = STOPS_ZONE,
     .kind = FAULT_OF_SITE},
    {0},
};

static const struct fault_definition kafka_design_faults[] = {
    {"follower-power", "a follower loses power",
     "a broker that only follows a partition loses power",
     .action = {DO("crash"), a_following_broker, POWER_LOSS},
     .why_not = skip_reason_if_single_replica, .stops = STOPS_BROKER, .lacks_consumer = true,
     .kind = FAULT_OF_FOLLOWER},
    {"two-replicas", "two brokers of a partition fail", .plan = plan_two_replicas,
     .stops = STOPS_BROKER, .kind = FAULT_OF_TWO_REPLICAS},
    {"two-controllers", "two controllers fail", .plan = plan_two_voters, .stops = STOPS_TWO_VOTERS,
     .kind = FAULT_OF_TWO_CONTROLLERS},
    {"site", "is lost", .plan = plan_lost_site, .per_zone = true, .stops = STOPS_ZONE,
     .kind = FAULT_OF_SITE},
    {0},
};

static size_t list_cuts(const struct cluster_spec *given, struct cluster_fault *rows)
{
    static const struct fault_definition cut = {"cut", .plan = plan_cut_between_sites,
                                                .kind = FAULT_BETWEEN_SITES};
    uint64_t used[CUT_SITES_MAX];
    size_t site_count = 0;
    struct cluster_fault *row = rows;
    for (uint64_t zone = 0; zone < given->zones.count && site_count < CUT_SITES_MAX; zone++)
        if (!zone_is_empty(given, zone))
            used[site_count++] = zone;
    for (size_t one = 0; one < site_count; one++)
        for (size_t other = one + 1; other < site_count; other++, row++) {
            const char *first = given->zones.names[used[one]],
                       *second = given->zones.names[used[other]];
            *row = describe_fault_for_cluster(given, &cut, used[one]);
            row->other_zone = used[other];
            snprintf(row->name, sizeof row->name, "cut:%s:%s", first, second);
            snprintf(row->title, sizeof row->title, "%s and %s are cut apart", first, second);
        }
    return (size_t)(row - rows);
}

size_t list_design_faults(const struct cluster_spec *given,
                          struct cluster_fault rows[CLUSTER_FAULTS_MAX])
{
    static const struct fault_definition latencies[] = {
        {"latency", "write latency", .plan = plan_latency, .lacks_consumer = true,
         .kind = FAULT_NONE},
        {"latency", "leads", .plan = plan_latency, .per_zone = true, .lacks_consumer = true,
         .kind = FAULT_NONE}};
    size_t count = 0;
    for (size_t i = 0, standard = list_standard_faults(given, rows); i < standard; i++)
        if (!rows[i].fault->per_zone)
            rows[count++] = rows[i];
    count += list_faults_of_table(given, given->brokers ? kafka_design_faults : raft_design_faults,
                                  false, rows + count);
    if (!given->brokers)
        count += list_cuts(given, rows + count);
    size_t faults = count;
    for (uint64_t zone = 0; !given->brokers && zone < given->zones.count; zone++)
        if (*possible_leader_in(given, zone))
            rows[count++] = describe_fault_for_cluster(given, &latencies[1], zone);
    if (count == faults)
        rows[count++] = describe_fault_for_cluster(given, &latencies[0], 0);
    must(count <= CLUSTER_FAULTS_MAX);
    for (struct cluster_fault *row = rows; given->brokers && row < rows + count; row++)
        if (row->kind == FAULT_OF_SITE || row->kind == FAULT_OF_TWO_REPLICAS)
            row->topic = find_weakest_topic(given, row);
    return count;
}
