/* Plans the standard faults of a Kafka cluster. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/analysis/starter/parts.h"
#include "sim/base/quantity.h"
#include "sim/scenario/groups.h"
#include "sim/scenario/placer.h"

#define REQUEST_NS (30 * NS_PER_S) /* request.timeout.ms of Kafka's producer */
#define JOIN_NS (3 * NS_PER_S)     /* group.initial.rebalance.delay.ms */

/* Appends `member` and the following members of its JSON object, each as `, "key": value`. Skips
 * the replication factor and min ISR. */
static void append_extra_json_members(struct text *text, const cJSON *member)
{
    for (; member; member = member->next) {
        if (strcmp(member->string, "replication_factor") == 0 ||
            strcmp(member->string, "min_insync_replicas") == 0)
            continue; /* begin_topic_json writes these two keys itself */
        char *value = json_text(member);
        text_add(text, ", \"%s\": %s", member->string, value);
        free(value);
    }
}

struct kafka_times {
    uint64_t up_ns, begin_ns; /* when the producer and the fault begin */
    /* The time allowed for a partition's failover, and the same if the active controller fails
     * too. */
    uint64_t failover_ns, with_controller_ns;
    /* The producer's longest acceptable wait. silent_ns applies if a broker stops working without
     * resetting its connections, as after a power loss. calm_ns applies to milder faults. */
    uint64_t silent_ns, calm_ns;
    uint64_t rejoin_ns; /* the time allowed for a broker to rejoin the ISR */
};

/* Returns true if this cluster, or the one it is compared with, has nodes that are both broker
 * and controller. */
static bool has_combined_nodes(const struct cluster_spec *given)
{
    return given->combined || (given->other && given->other->combined);
}

static struct kafka_times compute_scenario_times(const struct fault_plan *plan)
{
    struct kafka_times at = {0};
    uint64_t trips_ns = 5 * plan->given->zones.longest_ns;
    at.up_ns = max_u64(round_up_to_seconds(5 * plan->timing.slowest_ns), 10 * NS_PER_S);
    at.begin_ns = at.up_ns + plan->timing.broker_heartbeat_ns;
    at.failover_ns =
        round_up_to_seconds(plan->timing.session_ns + plan->timing.broker_heartbeat_ns + trips_ns);
    /* A failover in which the controller fails too must first wait for a controller election. The
     * new controller then restarts every broker's session timeout. */
    at.with_controller_ns = at.failover_ns + 5 * plan->timing.slowest_ns;
    if (has_combined_nodes(plan->given))
        at.failover_ns = round_up_to_seconds(at.with_controller_ns);
    /* Allow for two request timeouts. The producer gives up on an unresponsive broker only when its
     * request times out, and may then try that broker once more before new metadata arrives. */
    at.silent_ns = max_u64(REQUEST_NS, at.with_controller_ns) + REQUEST_NS + trips_ns + NS_PER_S;
    at.calm_ns = plan->timing.session_ns + trips_ns;
    at.rejoin_ns = round_up_to_seconds(4 * plan->timing.broker_heartbeat_ns + 2 * trips_ns);
    return at;
}

/* ---- topics and clients ---- */

/* The first broker leads this partition, and also coordinates the consumer's group. */
#define BROKER "\"partition-leader:orders/0\""

/* Returns the first partition of the offsets topic that the first broker leads. */
static uint32_t offsets_partition_led_by_b1(const struct cluster_spec *given)
{
    enum { OFFSETS_POSITION = 1 };
    struct scenario cluster = {.elector = &elector_kraft,
                               .zone_count = (uint32_t)given->zones.count,
                               .nodes = allocate(given->brokers + 1, sizeof *cluster.nodes)};
    for (uint32_t id = 1; id <= given->brokers; id++) {
        raft_set_add(&cluster.brokers, id);
        cluster.nodes[id].zone = cluster.zone_count ? 1 + (id - 1) % cluster.zone_count : 0;
    }
    struct placer placer;
    uint16_t replicas[RAFT_NODES_MAX] = {0};
    uint32_t placed = 0;
    placer_open(&placer, &cluster, &cluster.brokers, OFFSETS_POSITION);
    for (; replicas[0] != 1; placed++)
        placer_next(&placer, (uint32_t)min_u64(max_u64(given->offsets_replicas, 1), given->brokers),
                    replicas);
    placer_close(&placer);
    free(cluster.nodes);
    return placed - 1;
}

/* Returns the name of a group whose offsets are stored in this partition. */
static struct short_text group_name_for_partition(uint32_t partition, uint64_t partitions)
{
    struct short_text name = {"billing"};
    for (uint32_t number = 1; group_hash(name.text) % partitions != partition; number++)
        snprintf(name.text, sizeof name.text, "billing-%u", number);
    return name;
}

/* Appends a topic's JSON object to plan->keys, without the closing brace. `replicas` says which of
 * the cluster's replication factors applies. */
static void begin_topic_json(struct fault_plan *plan, const char *name, uint64_t partitions,
                             enum spec_property replicas)
{
    const struct cluster_spec *given = plan->given;
    struct text *text = &plan->keys;
    text_add(text, "    {\"name\": \"%s\", \"partitions\": %" PRIu64, name, partitions);
    if (must_inline_value(given, replicas))
        text_add(text, ", \"replication_factor\": %" PRIu64,
                 replicas == SPEC_REPLICAS ? given->replicas : given->offsets_replicas);
    if (must_inline_value(given, SPEC_MIN_ISR))
        text_add(text, ", \"min_insync_replicas\": %" PRIu64, given->min_isr);
    if (given->topic && !given->follows)
        append_extra_json_members(text, given->topic->child->next); /* skip "name" */
}

/* Writes the topics, the clients and the start of the "timeline" array. The offsets topic has about
 * one partition per broker, because Kafka's 50 would only slow the run down. Returns the scenario's
 * times. */
static struct kafka_times add_workload_and_open_timeline(struct fault_plan *plan,
                                                         const char *consumer_keys)
{
    const struct cluster_spec *given = plan->given;
    struct text *text = &plan->keys;
    struct kafka_times at = compute_scenario_times(plan);
    uint32_t coordinated = offsets_partition_led_by_b1(given);
    uint64_t partitions = max_u64(given->brokers, given->other ? given->other->brokers : 0);
    uint64_t offsets_partitions = max_u64(partitions, coordinated + 1);
    text_add(text, "  \"topics\": [\n");
    begin_topic_json(plan, "orders", partitions, SPEC_REPLICAS);
    text_add(text, "},\n");
    begin_topic_json(plan, OFFSETS_TOPIC, offsets_partitions, SPEC_OFFSETS_REPLICAS);
    text_add(text, "}\n  ],\n");
    if (given->elector && !given->follows) {
        text_add(text, "  \"elector\": {\"rules\": \"kraft\"");
        append_extra_json_members(text, given->elector->child);
        text_add(text, "},\n");
    }
    text_add(text,
             "  \"clients\": [\n"
             "    {\"produce\": {\"topic\": \"orders\", \"every\": \"100ms\", \"from\": \"%s\"}},\n"
             "    {\"consume\": {\"topic\": \"orders\", \"group\": \"%s\", \"from\": \"%s\"}%s}\n"
             "  ],\n"
             "  \"timeline\": [\n",
             duration_write(at.up_ns).text,
             group_name_for_partition(coordinated, offsets_partitions).text,
             duration_write(at.up_ns - JOIN_NS).text, consumer_keys);
    return at;
}

/* ---- one fault ---- */

/* Writes the topics and clients, and begins the fault's timeline entry at a random instant between
 * two broker heartbeats. `consumer_keys` is extra JSON for the consumer. Returns the scenario's
 * times. */
static struct kafka_times begin_fault_plan(struct fault_plan *plan, const char *consumer_keys)
{
    struct kafka_times at = add_workload_and_open_timeline(plan, consumer_keys);
    plan_begin_timeline_entry(&plan->keys, at.begin_ns, plan->timing.broker_heartbeat_ns);
    return at;
}

/* Completes the fault's timeline entry, and sets the suggested objectives and the run's duration.
 * The fault lasts longer than `wait_ns`, the longest acceptable client wait, so that the end of the
 * fault does not cut a client's wait short. The run then leaves time for brokers to rejoin the
 * ISR. */
static void finish_fault_plan(struct fault_plan *plan, uint64_t failover_ns, uint64_t wait_ns)
{
    struct kafka_times at = compute_scenario_times(plan);
    uint64_t for_ns = round_up_to_seconds(wait_ns + plan->timing.session_ns);
    text_add(&plan->keys, ", \"for\": \"%s\"}\n  ],\n", duration_write(for_ns).text);
    plan->limits = (struct suggested_limits){failover_ns, wait_ns};
    plan->seeds = failover_ns ? SEEDS_WITH_FAILOVER : SEEDS_WITHOUT_FAILOVER;
    plan->end_ns = at.begin_ns + for_ns + 3 * at.rejoin_ns;
}

/* ---- faults of a broker ---- */

#define THE_BROKER "a broker that leads a partition and coordinates a group "

/* Plans a broker crash. The suggested objective for client waits is short: the crash resets the
 * clients' connections, so they need no timeout to notice it. */
static void plan_crash(struct fault_plan *plan)
{
    struct kafka_times at = begin_fault_plan(plan, "");
    uint64_t for_ns = at.failover_ns + NS_PER_S;
    text_add(&plan->description, THE_BROKER "crashes");
    text_add(&plan->keys, "\"do\": \"crash\", \"node\": " BROKER ", \"for\": \"%s\"}\n  ],\n",
             duration_write(for_ns).text);
    plan->limits = (struct suggested_limits){for_ns, at.failover_ns + 3 * NS_PER_S};
    plan->end_ns = at.begin_ns + for_ns + at.rejoin_ns;
    /* Run longer if brokers are also controllers, because the crash may then break the controller
     * quorum. The crashed broker's session can expire only once the quorum is back, so the broker
     * rejoins later. */
    if (has_combined_nodes(plan->given))
        plan->end_ns += at.failover_ns;
}

/* Plans a fault in which a broker stops working without resetting its connections. */
static void plan_silent_broker(struct fault_plan *plan, const char *words, const char *action,
                               const char *consumer_keys)
{
    struct kafka_times at = begin_fault_plan(plan, consumer_keys);
    text_add(&plan->description, THE_BROKER "%s", words);
    text_add(&plan->keys, "\"do\": %s", action);
    finish_fault_plan(plan, at.failover_ns + NS_PER_S, at.silent_ns);
}

static void plan_power_loss(struct fault_plan *plan)
{
    plan_silent_broker(plan, "loses power", "\"crash\", \"node\": " BROKER ", \"power\": true", "");
}

static void plan_pause(struct fault_plan *plan)
{
    plan_silent_broker(plan, "pauses", "\"pause\", \"node\": " BROKER, "");
}

/* Plans a network partition of the first broker. The consumer is placed on b2, so that it is cut
 * off from the first broker too. */
static void plan_network_partition(struct fault_plan *plan)
{
    plan_silent_broker(plan, "is cut off from all other nodes",
                       "\"partition\", \"sides\": [[" BROKER "], [\"others\"]]",
                       plan->given->brokers > 1 ? ", \"at\": \"b2\"" : "");
    plan->churns = plan->given->combined && !plan->given->setup.options.raft.pre_vote;
}

static void plan_one_way_cut(struct fault_plan *plan)
{
    plan_silent_broker(plan, "receives nothing from other nodes, but still answers clients",
                       "\"cut\", \"from\": \"others\", \"to\": " BROKER, "");
}

static void plan_hung_disk(struct fault_plan *plan)
{
    plan_silent_broker(plan, "has a hung disk", "\"disk-stall\", \"node\": " BROKER, "");
    plan->seeds = SEEDS_WITHOUT_FAILOVER;
}

/* ---- faults of the active controller ---- */

/* Plans the scenario in which `action`, such as "crash", hits the active controller. `words`
 * completes the description. */
static void plan_controller_fault(struct fault_plan *plan, const char *words, const char *action)
{
    struct kafka_times at = begin_fault_plan(plan, "");
    text_add(&plan->description, "the active controller %s", words);
    text_add(&plan->keys, "\"do\": \"%s\", \"node\": \"controller\"", action);
    finish_fault_plan(plan, at.with_controller_ns,
                      has_combined_nodes(plan->given) ? at.silent_ns : at.with_controller_ns);
    /* A separate controller leads no partition, so only its own election takes time. */
    if (!has_combined_nodes(plan->given))
        plan->limits =
            (struct suggested_limits){plan->timing.failover_ns, plan->timing.failover_ns};
}

static void plan_controller_crash(struct fault_plan *plan)
{
    plan_controller_fault(plan, "crashes", "crash");
}

static void plan_controller_isolation(struct fault_plan *plan)
{
    plan_controller_fault(plan, "is cut off from all other nodes", "isolate");
    plan->churns = !plan->given->setup.options.raft.pre_vote;
}

static void plan_controller_hung_disk(struct fault_plan *plan)
{
    plan_controller_fault(plan, "has a hung disk", "disk-stall");
}

static void plan_slow_disk(struct fault_plan *plan)
{
    struct kafka_times at = begin_fault_plan(plan, "");
    /* Use a smaller delay if brokers are also controllers. The disk then also stores Kafka records,
     * and must keep up with the producer. */
    int sync_ms = has_combined_nodes(plan->given) ? 40 : 200;
    text_add(&plan->description, "each sync of the active controller takes %d ms for a while",
             sync_ms);
    text_add(&plan->keys, "\"do\": \"disk-slow\", \"node\": \"leader\", \"fsync\": \"%dms\"",
             sync_ms);
    finish_fault_plan(plan, 0, at.calm_ns);
}

/* ---- faults of the whole cluster ---- */

static void plan_packet_loss(struct fault_plan *plan)
{
    struct kafka_times at = begin_fault_plan(plan, "");
    text_add(&plan->description, "all links lose 5 %% of their packets for a while");
    text_add(&plan->keys, "\"do\": \"loss\", \"probability\": 0.05");
    finish_fault_plan(plan, 0, at.calm_ns);
}

static void plan_zone_failure(struct fault_plan *plan)
{
    struct kafka_times at = begin_fault_plan(plan, "");
    const char *zone = plan->given->zones.names[plan->row->zone];
    text_add(&plan->description, "zone %s loses power", zone);
    text_add(&plan->keys, "\"do\": \"crash\", \"node\": \"zone:%s\", \"power\": true", zone);
    finish_fault_plan(plan, at.with_controller_ns, at.silent_ns);
}

static uint64_t node_count(const struct cluster_spec *given)
{
    return given->combined ? max_u64(given->brokers, given->nodes) : given->brokers + given->nodes;
}

static void plan_rolling_restart(struct fault_plan *plan)
{
    struct kafka_times at = add_workload_and_open_timeline(plan, "");
    uint64_t turn_ns = RESTART_NS + plan->timing.session_ns + at.rejoin_ns;
    text_add(&plan->description, "each node in turn is stopped and started again");
    text_add(&plan->keys,
             "    {\"at\": \"%s\", \"do\": \"stop\", \"node\": \"each:node\", \"every\": \"%s\", "
             "\"for\": \"%s\"}\n  ],\n",
             duration_write(at.begin_ns).text, duration_write(turn_ns).text,
             duration_write(RESTART_NS).text);
    const struct cluster_spec *other = plan->given->other ? plan->given->other : plan->given;
    plan->end_ns = at.begin_ns + max_u64(node_count(plan->given), node_count(other)) * turn_ns;
    plan->limits.wait_ns = at.calm_ns;
    plan->seeds = SEEDS_WITHOUT_FAILOVER;
}

/* Returns the reason for skipping a network fault on a single-node cluster, or NULL if the cluster
 * has more nodes. */
static const char *skip_reason_if_single_node(const struct cluster_spec *given)
{
    return node_count(given) > 1 ? NULL : "needs a second node";
}

const struct fault_definition kafka_faults[] = {
    {"crash", "broker crashes", .plan = plan_crash},
    {"power", "broker loses power", .plan = plan_power_loss},
    {"pause", "broker pauses", .plan = plan_pause},
    {"partition", "broker is cut off", plan_network_partition,
     .why_not = skip_reason_if_single_node},
    {"one-way", "broker cut off one way", plan_one_way_cut, .why_not = skip_reason_if_single_node},
    {"hung-disk", "broker's disk hangs", .plan = plan_hung_disk},
    {"controller-crash", "controller crashes", .plan = plan_controller_crash},
    {"controller-partition", "controller is cut off", plan_controller_isolation,
     .why_not = skip_reason_if_single_node},
    {"slow-disk", "controller's slow disk", .plan = plan_slow_disk},
    {"controller-hung-disk", "controller's hung disk", .plan = plan_controller_hung_disk},
    {"loss", "5 % packet loss", plan_packet_loss, .why_not = skip_reason_if_single_node},
    {"zone", .plan = plan_zone_failure},
    {"zone", "fails", plan_zone_failure, .per_zone = true},
    {"rolling-restart", "rolling restart", .plan = plan_rolling_restart},
    {0},
};
