/* Plans the faults that tell designs apart, and the runs that measure their write latency. `test`
 * runs none of them. */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "sim/base/quantity.h"
#include "sim/study/starter/client.h"
#include "sim/study/starter/parts.h"

#define WRITE_INTERVAL_NS (100 * NS_PER_MS)
#define LATENCY_RUN_NS (30 * NS_PER_S)
#define MAINTENANCE_NS (10 * NS_PER_S) /* from the planned stop until the failure may begin */

/* ---- the leader's place ---- */

/* Returns the quoted name of a voter of the zone that may lead, or "" if it has none. */
static const char *possible_leader_in(const struct cluster_spec *given, uint64_t zone)
{
    if (!count_voters_in_zone(given, zone))
        return "";
    uint64_t id = first_possible_leader(given, zone);
    bool may_lead = id > VOTER_ROLES_MAX || given->roles.of[id - 1] == VOTER_PLAIN;
    return may_lead && id <= count_spec_voters(given) ? quoted_voter(given, id) : "";
}

static void plan_raft_follower_power_loss(struct fault_plan *plan)
{
    plan_fault(plan, FAULT_STOPS, "a follower loses power, which resets no connection",
               "\"do\": \"crash\", \"node\": \"follower\", \"power\": true");
}

/* ---- two nodes ---- */

static void plan_two_voters(struct fault_plan *plan)
{
    text_add(&plan->description, count_spec_voters(plan->given) > 1
                                     ? "the leader and another voter crash"
                                     : "the only voter crashes");
    plan_crash_of_voters(plan, min_u64(count_spec_voters(plan->given), 2));
}

/* The crash is optional, because two voters have no leader left once one is stopped. */
static void plan_failure_during_maintenance(struct fault_plan *plan)
{
    const uint64_t crash_ns = MAINTENANCE_NS + FAULT_FIRST_NS;
    begin_fault_of_voters(plan);
    const char *other = count_spec_voters(plan->given) > 1 ? target_for_voter(plan->given, 2)
                                                           : quoted_voter(plan->given, 1);
    text_add(&plan->description, "a voter is stopped for maintenance, and then the leader crashes");
    text_add(&plan->keys, "    {\"at\": \"%s\", \"do\": \"stop\", \"node\": %s",
             duration_write(plan->warm_ns + FAULT_FIRST_NS).text, other);
    plan_end_timeline_entry(plan, MAINTENANCE_NS + FAULT_LAST_NS + STANDARD_FAULT_NS, FAULT_STOPS);
    text_add(&plan->keys, ",\n");
    plan_begin_timeline_entry(&plan->keys, plan->warm_ns + crash_ns,
                              FAULT_LAST_NS - FAULT_FIRST_NS);
    text_add(&plan->keys, "\"optional\": true,\n     \"do\": \"crash\", \"node\": \"leader\"");
    plan_end_timeline_entry(plan, STANDARD_FAULT_NS, FAULT_STOPS);
    plan_end_timeline(plan, crash_ns + STANDARD_FAULT_NS);
}

/* ---- sites ---- */

static void plan_lost_site(struct fault_plan *plan)
{
    const struct cluster_spec *given = plan->given;
    uint64_t zone = plan->row->instance;
    text_add(&plan->description, "site %s loses power while it has a leader",
             given->zones.names[zone]);
    if (given->brokers) {
        plan->group_partition = 1 + find_offsets_partition_most_in(given, zone);
        add_workload_and_open_timeline(plan, plan->warm_ns, "");
    } else {
        add_client_and_begin_timeline(plan);
    }
    move_leader_to(plan, possible_leader_in(given, zone));
    plan_begin_standard_entry(plan);
    text_add(&plan->keys, "\"do\": \"crash\", \"node\": \"zone:%s\", \"power\": true",
             given->zones.names[zone]);
    finish_fault_plan(plan, FAULT_STOPS);
}

/* A client that can use any node uses those of its own site. */
static void add_client_in_each_site(struct fault_plan *plan)
{
    const struct cluster_spec *given = plan->given;
    struct strs clients = {0};
    for (uint64_t zone = 0; zone < given->zones.count; zone++) {
        if (zone_is_empty(given, zone))
            continue;
        struct text usual = {0};
        append_client_json(&usual, given, WRITE_INTERVAL_NS, plan->warm_ns);
        const char *name = given->zones.names[zone];
        strs_add(&clients, str("{\"at\": \"zone:%s\", %s%s", name,
                               IF(client_routing_of_spec(given) == ROUTING_ROTATE,
                                  "\"endpoints\": \"zone:%s\", ", name),
                               str_take(&usual) + strlen("{")));
    }
    text_add(&plan->keys, "  \"clients\": [\n    %s\n  ],\n", strs_join(clients, ",\n    "));
}

static void plan_cut_between_sites(struct fault_plan *plan)
{
    const struct cluster_spec *given = plan->given;
    uint64_t one = plan->row->instance, other = plan->row->other_zone;
    text_add(&plan->description, "sites %s and %s cannot reach each other; each site has a client",
             given->zones.names[one], given->zones.names[other]);
    add_client_in_each_site(plan);
    text_add(&plan->keys, "  \"timeline\": [\n");
    move_leader_to(plan,
                   JOIN(", ", possible_leader_in(given, one), possible_leader_in(given, other)));
    plan_begin_standard_entry(plan);
    text_add(&plan->keys,
             "\"do\": \"cut\", \"from\": \"zone:%s\", \"to\": \"zone:%s\", \"both\": true",
             given->zones.names[one], given->zones.names[other]);
    finish_fault_plan(plan, FAULT_STOPS);
}

/* ---- write latency ---- */

/* The clients write straight to the leader, and so seldom that no write waits for another. */
static void plan_latency(struct fault_plan *plan)
{
    const struct cluster_spec *given = plan->given;
    const char *leader =
        plan->row->fault->per_zone ? possible_leader_in(given, plan->row->instance) : "";
    const char *times = str("\"every\": {\"uniform\": [\"300ms\", \"700ms\"]}, \"from\": \"%s\"",
                            duration_write(plan->warm_ns).text);
    const char *writer = given->brokers
                             ? str("\"produce\": {\"topic\": \"%s\", %s%s}",
                                   name_of_topic(plan->given), times, keys_of_first_producer(given))
                             : str("\"propose\": {%s, \"ask\": \"leader\"}, \"timeout\": \"%s\"%s",
                                   times, duration_write(client_deadline_ns(given)).text,
                                   IF(*leader, ", \"endpoints\": %s", leader));
    struct strs clients = {0};
    for (uint64_t zone = 0; zone < given->zones.count; zone++)
        strs_add(&clients, IF(!zone_is_empty(given, zone), "{\"at\": \"zone:%s\", %s}",
                              given->zones.names[zone], writer));
    if (!clients.count)
        strs_add(&clients, str("{%s}", writer));
    text_add(&plan->description, "no faults: how long does a write take?");
    if (given->brokers)
        add_orders_topic_and_elector(plan);
    text_add(&plan->keys, "  \"clients\": [\n    %s\n  ],\n", strs_join(clients, ",\n    "));
    if (*transfer_entry(plan, leader))
        text_add(&plan->keys, "  \"timeline\": [\n%s\n  ],\n", transfer_entry(plan, leader));
    plan->end_ns = plan->warm_ns + LATENCY_RUN_NS;
}

/* ---- the list ---- */

static const struct fault_definition raft_follower = {
    "follower-power",           "a follower loses power", plan_raft_follower_power_loss,
    skip_reason_if_single_node, .stops = STOPS_VOTER,     .kind = FAULT_OF_FOLLOWER};
static const struct fault_definition kafka_follower = {
    "follower-power",         "a follower loses power",
    plan_follower_power_loss, skip_reason_if_single_replica,
    .stops = STOPS_BROKER,    .lacks_consumer = true,
    .kind = FAULT_OF_FOLLOWER};
static const struct fault_definition two_nodes = {"two-nodes", "two nodes fail", plan_two_voters,
                                                  .stops = STOPS_TWO_VOTERS,
                                                  .kind = FAULT_OF_TWO_NODES};
static const struct fault_definition maintenance = {
    "maintenance", "one fails during maintenance", plan_failure_during_maintenance,
    .stops = STOPS_TWO_VOTERS, .kind = FAULT_IN_MAINTENANCE};
static const struct fault_definition two_replicas = {
    "two-replicas", "two brokers of a partition fail", plan_two_replicas, .stops = STOPS_BROKER,
    .kind = FAULT_OF_TWO_REPLICAS};
static const struct fault_definition two_controllers = {"two-controllers", "two controllers fail",
                                                        plan_two_voters, .stops = STOPS_TWO_VOTERS,
                                                        .kind = FAULT_OF_TWO_CONTROLLERS};
static const struct fault_definition lost_site = {
    "site",           "is lost",           plan_lost_site,
    .per_zone = true, .stops = STOPS_ZONE, .kind = FAULT_OF_SITE};
static const struct fault_definition cut = {"cut", "", plan_cut_between_sites,
                                            .kind = FAULT_BETWEEN_SITES};
static const struct fault_definition latency = {"latency", "write latency", plan_latency,
                                                .lacks_consumer = true, .kind = FAULT_NONE};
static const struct fault_definition latency_by_leader = {
    "latency", "leads", plan_latency, .per_zone = true, .lacks_consumer = true, .kind = FAULT_NONE};

static struct cluster_fault describe_cut(const struct cluster_spec *given, uint64_t one,
                                         uint64_t other)
{
    struct cluster_fault row = describe_fault_for_cluster(given, &cut, one);
    const char *first = given->zones.names[one], *second = given->zones.names[other];
    row.other_zone = other;
    snprintf(row.name, sizeof row.name, "cut:%s:%s", first, second);
    snprintf(row.title, sizeof row.title, "%s and %s are cut apart", first, second);
    return row;
}

static size_t list_cuts(const struct cluster_spec *given, struct cluster_fault *rows)
{
    uint64_t used[CUT_SITES_MAX];
    size_t site_count = 0, count = 0;
    for (uint64_t zone = 0; zone < given->zones.count && site_count < CUT_SITES_MAX; zone++)
        if (!zone_is_empty(given, zone))
            used[site_count++] = zone;
    for (size_t one = 0; one < site_count; one++)
        for (size_t other = one + 1; other < site_count; other++)
            rows[count++] = describe_cut(given, used[one], used[other]);
    return count;
}

size_t list_design_faults(const struct cluster_spec *given,
                          struct cluster_fault rows[CLUSTER_FAULTS_MAX])
{
    size_t count = 0;
    for (size_t i = 0, standard = list_standard_faults(given, rows); i < standard; i++)
        if (!rows[i].fault->per_zone)
            rows[count++] = rows[i];
    rows[count++] =
        describe_fault_for_cluster(given, given->brokers ? &kafka_follower : &raft_follower, 0);
    rows[count++] =
        describe_fault_for_cluster(given, given->brokers ? &two_replicas : &two_nodes, 0);
    rows[count++] =
        describe_fault_for_cluster(given, given->brokers ? &two_controllers : &maintenance, 0);
    for (uint64_t zone = 0; zone < given->zones.count; zone++) {
        if (zone_is_empty(given, zone))
            continue;
        rows[count] = describe_fault_for_cluster(given, &lost_site, zone);
        snprintf(rows[count].title, sizeof rows->title, "site %s is lost",
                 given->zones.names[zone]);
        count++;
    }
    if (!given->brokers)
        count += list_cuts(given, rows + count);
    if (given->brokers || !given->zones.count)
        rows[count++] = describe_fault_for_cluster(given, &latency, 0);
    for (uint64_t zone = 0; !given->brokers && zone < given->zones.count; zone++)
        if (*possible_leader_in(given, zone))
            rows[count++] = describe_fault_for_cluster(given, &latency_by_leader, zone);
    must(count <= CLUSTER_FAULTS_MAX);
    for (struct cluster_fault *row = rows; given->brokers && row < rows + count; row++)
        if (row->kind == FAULT_OF_SITE || row->kind == FAULT_OF_TWO_REPLICAS)
            row->topic = find_weakest_topic(given, row);
    return count;
}
