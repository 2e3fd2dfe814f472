/* Plans the standard faults of a cluster with brokers. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/quantity.h"
#include "sim/scenario/groups.h"
#include "sim/scenario/placer.h"
#include "sim/study/starter/parts.h"

#define JOIN_NS (3 * NS_PER_S) /* group.initial.rebalance.delay.ms */

/* Appends `member` and the following members of its JSON object, each as `, "key": value`. Skips
 * the replication factor, the min ISR and the elector's rules. */
static void append_extra_json_members(struct text *text, const cJSON *member)
{
    for (; member; member = member->next) {
        if (strcmp(member->string, "replication_factor") == 0 ||
            strcmp(member->string, "min_insync_replicas") == 0 ||
            strcmp(member->string, "rules") == 0)
            continue; /* the callers write these keys themselves */
        text_add(text, ", \"%s\": %s", member->string, json_str(member));
    }
}

struct kafka_times {
    /* The time allowed for a partition's failover, and the same if the active controller fails
     * too. */
    uint64_t failover_ns, with_controller_ns;
    uint64_t calm_ns;   /* the producer's longest acceptable wait if no broker fails abruptly */
    uint64_t rejoin_ns; /* the time allowed for a broker to rejoin the ISR */
};

static struct kafka_times compute_scenario_times(const struct fault_plan *plan)
{
    struct kafka_times at = {0};
    uint64_t trips_ns = 5 * plan->given->zones.longest_ns;
    at.failover_ns =
        round_up_to_seconds(plan->timing.session_ns + plan->timing.broker_heartbeat_ns + trips_ns);
    /* A failover in which the controller fails too must first wait for a controller election. The
     * new controller then restarts every broker's session timeout. */
    at.with_controller_ns = at.failover_ns + 5 * plan->timing.slowest_ns;
    if (plan->given->combined)
        at.failover_ns = round_up_to_seconds(at.with_controller_ns);
    at.calm_ns = plan->timing.session_ns + trips_ns;
    at.rejoin_ns = round_up_to_seconds(4 * plan->timing.broker_heartbeat_ns + 2 * trips_ns);
    return at;
}

/* ---- topics and clients ---- */

const char *name_of_topic(const struct cluster_spec *given)
{
    const struct spec_topic *declared = find_declared_topic(given, EXAMPLE_TOPIC);
    bool differs =
        declared && (declared->replicas != given->replicas || declared->min_isr != given->min_isr);
    return differs ? "other-" EXAMPLE_TOPIC : EXAMPLE_TOPIC;
}

/* The first broker leads this partition, and also coordinates the consumer's group. */
static const char *first_broker(const struct fault_plan *plan)
{
    return str("\"partition-leader:%s/0\"", name_of_topic(plan->given));
}

enum topic_position { ORDERS_POSITION, OFFSETS_POSITION };

/* The first partition of a topic that the first broker leads. */
struct led_by_b1 {
    uint32_t partition;
    uint16_t replicas[RAFT_NODES_MAX];
};

static uint32_t count_replicas(const struct cluster_spec *given, enum topic_position topic)
{
    uint64_t factor = topic == ORDERS_POSITION ? given->replicas : given->offsets_replicas;
    return (uint32_t)min_u64(max_u64(factor, 1), given->brokers);
}

static struct placer open_placer(const struct cluster_spec *given, enum topic_position topic)
{
    struct scenario cluster = {.elector = elector_find(elector_name_of(given)),
                               .zone_count = (uint32_t)given->zones.count,
                               .nodes = allocate(given->brokers + 1, sizeof *cluster.nodes)};
    for (uint32_t id = 1; id <= given->brokers; id++) {
        raft_set_add(&cluster.brokers, id);
        cluster.nodes[id].zone =
            cluster.zone_count ? 1 + (uint32_t)zone_of_node(given, SPEC_BROKERS, id) : 0;
    }
    struct placer placer;
    placer_open(&placer, &cluster, &cluster.brokers, topic);
    free(cluster.nodes);
    return placer;
}

static struct led_by_b1 find_partition_led_by_b1(const struct cluster_spec *given,
                                                 enum topic_position topic)
{
    struct placer placer = open_placer(given, topic);
    struct led_by_b1 found = {0};
    uint32_t placed = 0;
    for (; found.replicas[0] != 1; placed++)
        placer_next(&placer, count_replicas(given, topic), found.replicas);
    placer_close(&placer);
    found.partition = placed - 1;
    return found;
}

/* The partition of a topic that has the most replicas in a zone. */
struct most_in_zone {
    uint32_t partition, replicas;
    bool is_led_there;
};

static struct most_in_zone find_most_in_zone(const struct cluster_spec *given,
                                             enum topic_position topic, uint64_t zone)
{
    struct placer placer = open_placer(given, topic);
    struct most_in_zone most = {0};
    for (uint32_t partition = 0; partition < given->brokers; partition++) {
        uint16_t replicas[RAFT_NODES_MAX];
        placer_next(&placer, count_replicas(given, topic), replicas);
        struct most_in_zone one = {
            partition, .is_led_there = zone_of_node(given, SPEC_BROKERS, *replicas) == zone};
        for (uint32_t i = 0; i < count_replicas(given, topic); i++)
            one.replicas += zone_of_node(given, SPEC_BROKERS, replicas[i]) == zone;
        if (one.replicas > most.replicas ||
            (one.replicas == most.replicas && one.is_led_there && !most.is_led_there))
            most = one;
    }
    placer_close(&placer);
    return most;
}

uint32_t find_offsets_partition_most_in(const struct cluster_spec *given, uint64_t zone)
{
    return find_most_in_zone(given, OFFSETS_POSITION, zone).partition;
}

/* Returns how many more replicas the worst partition could lose. Losing all is worst, because that
 * may lose data. */
static int64_t count_spare_replicas(const struct cluster_spec *given,
                                    const struct cluster_fault *row)
{
    int64_t replicas = count_replicas(given, ORDERS_POSITION);
    int64_t lost = row->kind == FAULT_OF_SITE
                       ? find_most_in_zone(given, ORDERS_POSITION, row->instance).replicas
                       : 2;
    return lost >= replicas
               ? INT64_MIN
               : replicas - lost - (int64_t)min_u64(given->min_isr, (uint64_t)replicas);
}

const struct spec_topic *find_weakest_topic(const struct cluster_spec *given,
                                            const struct cluster_fault *row)
{
    const struct spec_topic *weakest = NULL;
    int64_t least = count_spare_replicas(given, row);
    for (const struct spec_topic *topic = given->topics; topic < given->topics + given->topic_count;
         topic++) {
        const struct cluster_spec tested = cluster_with_topic(given, topic);
        if (count_spare_replicas(&tested, row) < least) {
            least = count_spare_replicas(&tested, row);
            weakest = topic;
        }
    }
    return weakest;
}

/* Returns the name of a group whose offsets are stored in this partition. */
static const char *group_name_for_partition(uint32_t partition, uint64_t partitions)
{
    const char *name = "example";
    for (uint32_t number = 1; group_hash(name) % partitions != partition; number++)
        name = str("example-%u", number);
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

/* Returns the client that a file describes, unless the scenario reads the files itself. */
static const struct filed_client *inlined_client(const struct cluster_spec *given, const char *part,
                                                 uint32_t index)
{
    return given->follows ? NULL : filed_client_at(given->clients, part, index);
}

/* Returns each key of the client as `, "key": value`. `client` may be NULL. */
static const char *keys_of_client(const struct filed_client *client)
{
    struct strs keys = {0};
    for (uint32_t i = 0; client && i < client->key_count; i++)
        strs_add(&keys, str(", \"%s\": %s", client->keys[i].key, client->keys[i].json));
    return strs_join(keys, "");
}

static const char *producer_json(const struct cluster_spec *given, uint64_t from_ns, uint32_t index)
{
    return str("{\"produce\": {\"topic\": \"%s\", \"every\": \"100ms\", \"from\": \"%s\"%s}}",
               name_of_topic(given), duration_write(from_ns).text,
               keys_of_client(inlined_client(given, "produce", index)));
}

/* Further files add their clients after the usual ones, as in a scenario that reads the files. */
static void add_further_producers(struct fault_plan *plan, uint64_t from_ns)
{
    for (uint32_t i = 1; inlined_client(plan->given, "produce", i); i++)
        text_add(&plan->keys, ",\n    %s", producer_json(plan->given, from_ns, i));
}

const char *keys_of_first_producer(const struct cluster_spec *given)
{
    return keys_of_client(inlined_client(given, "produce", 0));
}

/* Closes the list of topics, and writes the elector. */
static void add_elector(struct fault_plan *plan)
{
    const struct cluster_spec *given = plan->given;
    struct text *text = &plan->keys;
    text_add(text, "}\n  ],\n");
    if (given->elector && !given->follows) {
        text_add(text, "  \"elector\": {\"rules\": \"%s\"", elector_name_of(given));
        append_extra_json_members(text, given->elector->child);
        text_add(text, "},\n");
    }
}

static void add_elector_and_producer(struct fault_plan *plan, uint64_t from_ns)
{
    add_elector(plan);
    text_add(&plan->keys, "  \"clients\": [\n    %s", producer_json(plan->given, from_ns, 0));
}

void add_orders_topic_and_elector(struct fault_plan *plan)
{
    text_add(&plan->keys, "  \"topics\": [\n");
    begin_topic_json(plan, name_of_topic(plan->given), plan->given->brokers, SPEC_REPLICAS);
    add_elector(plan);
}

/* Writes the topics, the clients and the start of the "timeline" array. The offsets topic has about
 * one partition per broker, because Kafka's 50 would only slow the run down. `consumer_keys` is
 * extra JSON for the consumer. */
void add_workload_and_open_timeline(struct fault_plan *plan, uint64_t from_ns,
                                    const char *consumer_keys)
{
    const struct cluster_spec *given = plan->given;
    struct text *text = &plan->keys;
    uint32_t coordinated = plan->group_partition
                               ? plan->group_partition - 1
                               : find_partition_led_by_b1(given, OFFSETS_POSITION).partition;
    uint64_t offsets_partitions = max_u64(given->brokers, coordinated + 1);
    text_add(text, "  \"topics\": [\n");
    begin_topic_json(plan, name_of_topic(plan->given), given->brokers, SPEC_REPLICAS);
    text_add(text, "},\n");
    begin_topic_json(plan, OFFSETS_TOPIC, offsets_partitions, SPEC_OFFSETS_REPLICAS);
    add_elector_and_producer(plan, from_ns);
    const char *group = group_name_for_partition(coordinated, offsets_partitions);
    for (uint32_t i = 0; i == 0 || inlined_client(given, "consume", i); i++) {
        text_add(text,
                 ",\n    {\"consume\": {\"topic\": \"%s\", \"group\": \"%s\", "
                 "\"from\": \"%s\"%s}%s}",
                 name_of_topic(given), filed_client_group(group, i),
                 duration_write(from_ns - JOIN_NS).text,
                 keys_of_client(inlined_client(given, "consume", i)), consumer_keys);
        if (i == 0)
            add_further_producers(plan, from_ns);
    }
    text_add(text, "\n  ],\n  \"timeline\": [\n");
}

/* ---- faults of a broker ---- */

#define THE_BROKER "a broker that leads a partition and coordinates a group "

/* The limit on waits is short: a crash resets the clients' connections, so they need no timeout to
 * notice it. */
static void suggest_limits_for_crash(struct fault_plan *plan)
{
    uint64_t failover_ns = compute_scenario_times(plan).failover_ns;
    plan->limits = (struct suggested_limits){failover_ns + NS_PER_S, failover_ns + 3 * NS_PER_S};
}

/* Plans the first scenario of a system. The broker returns soon after the failover, which keeps
 * sweeps quick. */
static void plan_brief_crash(struct fault_plan *plan)
{
    const struct kafka_times at = compute_scenario_times(plan);
    uint64_t up_ns = max_u64(round_up_to_seconds(5 * plan->timing.slowest_ns), 10 * NS_PER_S);
    uint64_t begin_ns = up_ns + plan->timing.broker_heartbeat_ns;
    uint64_t for_ns = at.failover_ns + NS_PER_S;
    text_add(&plan->description, THE_BROKER "crashes");
    add_workload_and_open_timeline(plan, up_ns, "");
    plan_begin_timeline_entry(&plan->keys, begin_ns, plan->timing.broker_heartbeat_ns);
    text_add(&plan->keys, "\"do\": \"crash\", \"node\": %s, \"for\": \"%s\"}\n  ],\n",
             first_broker(plan), duration_write(for_ns).text);
    suggest_limits_for_crash(plan);
    plan->end_ns = begin_ns + for_ns + at.rejoin_ns;
    /* Run longer if brokers are also controllers, because the crash may then break the controller
     * quorum. The crashed broker's session can expire only once the quorum is back, so the broker
     * rejoins later. */
    if (plan->given->combined)
        plan->end_ns += at.failover_ns;
}

const struct fault_definition kafka_brief_crash = {"crash", .plan = plan_brief_crash};

static void plan_broker_fault(struct fault_plan *plan, const char *words, const char *action,
                              const char *consumer_keys)
{
    add_workload_and_open_timeline(plan, plan->warm_ns, consumer_keys);
    plan_begin_standard_entry(plan);
    text_add(&plan->description, THE_BROKER "%s", words);
    text_add(&plan->keys, "\"do\": %s", action);
    finish_fault_plan(plan, FAULT_STOPS);
}

/* If a broker stops working without resetting its connections, clients wait for their request
 * timeout, 30 s by default. Only the user can say whether that is acceptable, so waits get no
 * limit. */
static void suggest_limits_for_silence(struct fault_plan *plan)
{
    plan->limits.failover_ns = compute_scenario_times(plan).failover_ns + NS_PER_S;
}

static void plan_crash(struct fault_plan *plan)
{
    plan_broker_fault(plan, "crashes", str("\"crash\", \"node\": %s", first_broker(plan)), "");
    suggest_limits_for_crash(plan);
}

static void plan_power_loss(struct fault_plan *plan)
{
    plan_broker_fault(plan, "loses power",
                      str("\"crash\", \"node\": %s, \"power\": true", first_broker(plan)), "");
    suggest_limits_for_silence(plan);
}

static void plan_pause(struct fault_plan *plan)
{
    plan_broker_fault(plan, "pauses", str("\"pause\", \"node\": %s", first_broker(plan)), "");
    suggest_limits_for_silence(plan);
}

/* Plans a network partition of the first broker. The consumer is placed on b2, so that it is cut
 * off from the first broker too. */
static void plan_network_partition(struct fault_plan *plan)
{
    plan_broker_fault(plan, "is cut off from all other nodes",
                      str("\"partition\", \"sides\": [[%s], [\"others\"]]", first_broker(plan)),
                      plan->given->brokers > 1 ? ", \"at\": \"b2\"" : "");
    suggest_limits_for_silence(plan);
    plan->churns = plan->given->combined && !plan->given->setup.options.raft.pre_vote;
}

static void plan_one_way_cut(struct fault_plan *plan)
{
    plan_broker_fault(plan, "receives nothing from other nodes, but still answers clients",
                      str("\"cut\", \"from\": \"others\", \"to\": %s", first_broker(plan)), "");
}

static void plan_hung_disk(struct fault_plan *plan)
{
    plan_broker_fault(plan, "has a hung disk",
                      str("\"disk-stall\", \"node\": %s", first_broker(plan)), "");
}

/* ---- faults of one partition's replicas ---- */

/* Begins a scenario in which `action` hits a replica; the first is the leader. It has a single
 * partition and no offsets topic, so that this broker has no other role. */
static void begin_replica_fault(struct fault_plan *plan, const char *action, uint32_t replica)
{
    text_add(&plan->keys, "  \"topics\": [\n");
    begin_topic_json(plan, name_of_topic(plan->given), 1, SPEC_REPLICAS);
    add_elector_and_producer(plan, plan->warm_ns);
    add_further_producers(plan, plan->warm_ns);
    text_add(&plan->keys, "\n  ],\n  \"timeline\": [\n");
    plan_begin_standard_entry(plan);
    text_add(&plan->keys, "\"do\": \"%s\", \"node\": \"b%u\"", action,
             find_partition_led_by_b1(plan->given, ORDERS_POSITION).replicas[replica]);
}

static void plan_topic_crash(struct fault_plan *plan)
{
    text_add(&plan->description, "the broker that leads a partition crashes");
    begin_replica_fault(plan, "crash", 0);
    finish_fault_plan(plan, FAULT_STOPS);
    suggest_limits_for_crash(plan);
}

static void plan_follower_hung_disk(struct fault_plan *plan)
{
    text_add(&plan->description, "a broker that only follows a partition has a hung disk");
    begin_replica_fault(plan, "disk-stall", 1);
    finish_fault_plan(plan, FAULT_STOPS);
}

void plan_follower_power_loss(struct fault_plan *plan)
{
    text_add(&plan->description, "a broker that only follows a partition loses power");
    begin_replica_fault(plan, "crash", 1);
    text_add(&plan->keys, ", \"power\": true");
    finish_fault_plan(plan, FAULT_STOPS);
}

/* Plans the failure that min ISR and clean elections guard against. The leader is left as the only
 * replica in sync, and then loses power, while the first follower returns with a stale log. The
 * followers are shut down, so that they leave the ISR whatever the timeouts are. */
static void plan_second_failure(struct fault_plan *plan)
{
    /* The leader needs up to 60 s to flush what it acknowledged together with a follower. */
    const uint64_t second_ns = 20 * NS_PER_S, power_ns = 85 * NS_PER_S, down_ns = 90 * NS_PER_S;
    const struct led_by_b1 orders = find_partition_led_by_b1(plan->given, ORDERS_POSITION);
    text_add(&plan->description,
             "a partition's followers go down in turn, and then its leader loses power");
    begin_replica_fault(plan, "stop", 1);
    plan_end_timeline_entry(plan, down_ns, FAULT_STOPS);
    for (uint64_t i = 2; i < plan->given->replicas; i++) {
        text_add(&plan->keys, ",\n    {\"at\": \"%s\", \"do\": \"stop\", \"node\": \"b%u\"",
                 duration_write(plan->warm_ns + second_ns).text, orders.replicas[i]);
        plan_end_timeline_entry(plan, down_ns, FAULT_STOPS);
    }
    text_add(&plan->keys,
             ",\n    {\"at\": \"%s\", \"do\": \"crash\", \"node\": \"b1\", \"power\": true",
             duration_write(plan->warm_ns + power_ns).text);
    plan_end_timeline_entry(plan, STANDARD_FAULT_NS, FAULT_STOPS);
    plan_end_timeline(plan, power_ns + STANDARD_FAULT_NS);
}

/* ---- faults of the active controller ---- */

/* Plans the scenario in which `action`, such as "crash", hits the active controller. `words`
 * completes the description. */
static void plan_controller_fault(struct fault_plan *plan, const char *words, const char *action)
{
    plan_fault(plan, FAULT_STOPS, str("the active controller %s", words),
               str("\"do\": \"%s\", \"node\": \"controller\"", action));
    /* A separate controller leads no partition, so only its own election takes time. */
    if (!plan->given->combined)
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
    plan_fault(
        plan, FAULT_SLOWS, "each sync of the active controller takes " STANDARD_SLOW_SYNC_MS " ms",
        "\"do\": \"disk-slow\", \"node\": \"leader\", \"fsync\": \"" STANDARD_SLOW_SYNC_MS "ms\"");
}

/* ---- faults of the whole cluster ---- */

static void plan_packet_loss(struct fault_plan *plan)
{
    plan_fault(plan, FAULT_SLOWS, "all links lose 5 % of their packets",
               "\"do\": \"loss\", \"probability\": 0.05");
    plan->limits.wait_ns = compute_scenario_times(plan).calm_ns;
}

static void plan_zone_failure(struct fault_plan *plan)
{
    const struct kafka_times at = compute_scenario_times(plan);
    const char *zone = plan->given->zones.names[plan->row->instance];
    plan_fault(plan, FAULT_STOPS, str("zone %s loses power", zone),
               str("\"do\": \"crash\", \"node\": \"zone:%s\", \"power\": true", zone));
    plan->limits.failover_ns = at.with_controller_ns;
}

static void plan_rolling_restart(struct fault_plan *plan)
{
    const struct cluster_spec *given = plan->given;
    plan_restarts_in_turn(plan, count_all_nodes(given),
                          plan->row->loses_quorum || given->replicas <= given->min_isr);
    plan->limits.wait_ns = compute_scenario_times(plan).calm_ns;
}

/* ---- faults that the deployment calls for ---- */

static bool brokers_fail_together(const struct cluster_spec *given)
{
    return min_u64(given->brokers_together, given->brokers) > 1;
}

/* With many partitions, some have their replicas on any given brokers. So these are chosen. */
static void plan_replicas_together(struct fault_plan *plan, enum topic_position topic,
                                   uint64_t count)
{
    const struct led_by_b1 shared = find_partition_led_by_b1(plan->given, topic);
    text_add(&plan->description, "brokers that share a partition go down together");
    begin_fault_plan(plan);
    text_add(&plan->keys, "\"do\": \"crash\", \"node\": [\"b1\"");
    for (uint64_t i = 1; i < min_u64(count, count_replicas(plan->given, topic)); i++)
        text_add(&plan->keys, ", \"b%u\"", shared.replicas[i]);
    text_add(&plan->keys, "]");
    finish_fault_plan(plan, FAULT_STOPS);
}

static void plan_brokers_together(struct fault_plan *plan)
{
    plan_replicas_together(plan, ORDERS_POSITION, plan->given->brokers_together);
}

/* The partition is one of the topic with fewer replicas. */
void plan_two_replicas(struct fault_plan *plan)
{
    bool offsets_are_weaker = plan->given->offsets_replicas < plan->given->replicas;
    plan_replicas_together(plan, offsets_are_weaker ? OFFSETS_POSITION : ORDERS_POSITION, 2);
}

static void plan_lost_disks(struct fault_plan *plan)
{
    const struct cluster_spec *given = plan->given;
    struct strs nodes = {0};
    for (uint64_t id = 1; id <= max_u64(given->brokers, given->nodes); id++) {
        bool is_broker = id <= given->brokers, has_both_roles = is_broker && given->combined;
        bool loses_voter = given->voters_lose_disks && id <= given->nodes;
        if ((is_broker && given->brokers_lose_disks) || (loses_voter && has_both_roles))
            strs_add(&nodes, str("\"b%" PRIu64 "\"", id));
        if (loses_voter && !has_both_roles)
            strs_add(&nodes, str("\"c%" PRIu64 "\"", id));
    }
    plan_deleted_pods(plan, str("[%s]", strs_join(nodes, ", ")));
}

/* ---- the table ---- */

const char *skip_reason_if_single_replica(const struct cluster_spec *given)
{
    return given->replicas > 1 && given->brokers > 1 ? NULL : "needs a second replica";
}

const struct fault_definition kafka_faults[] = {
    {"crash", "broker crashes", .plan = plan_crash, .stops = STOPS_BROKER},
    {"power", "broker loses power", .plan = plan_power_loss, .stops = STOPS_BROKER},
    {"pause", "broker pauses", .plan = plan_pause, .stops = STOPS_BROKER},
    {"partition", "broker is cut off", plan_network_partition,
     .why_not = skip_reason_if_single_node, .stops = STOPS_BROKER},
    {"one-way", "broker cut off one way", plan_one_way_cut, .why_not = skip_reason_if_single_node,
     .stops = STOPS_BROKER},
    {"hung-disk", "broker's disk hangs", plan_hung_disk, .stops = STOPS_BROKER, .quiet = true},
    {"follower-hung-disk", "follower's disk hangs", plan_follower_hung_disk,
     skip_reason_if_single_replica, .stops = STOPS_BROKER, .lacks_consumer = true, .quiet = true},
    {"controller-crash", "controller crashes", plan_controller_crash, .stops = STOPS_VOTER},
    {"controller-partition", "controller is cut off", plan_controller_isolation,
     skip_reason_if_single_node, .stops = STOPS_VOTER},
    {"slow-disk", "controller's slow disk", plan_slow_disk, .quiet = true},
    {"controller-hung-disk", "controller's hung disk", plan_controller_hung_disk,
     .stops = STOPS_VOTER},
    {"loss", "5 % packet loss", plan_packet_loss, skip_reason_if_single_node, .quiet = true},
    {"zone", .plan = plan_zone_failure, .stops = STOPS_ZONE},
    {"zone", "fails", plan_zone_failure, .per_zone = true, .stops = STOPS_ZONE},
    {"rolling-restart", "rolling restart", plan_rolling_restart, .stops = STOPS_VOTER,
     .quiet = true},
    {"second-failure", "replicas fail in turn", plan_second_failure, skip_reason_if_single_replica,
     .lacks_consumer = true, .exceeds_redundancy = true, .quiet = true},
    {"full-restart", "all nodes restart", plan_full_restart, .stops = STOPS_ALL,
     .exceeds_redundancy = true, .quiet = true},
    {"together", "voters fail together", plan_voters_together,
     .is_called_for = voters_fail_together, .called_for_by = SPEC_TOGETHER,
     .variant_of = "controller-crash", .stops = STOPS_TOGETHER},
    {"lost-disks", "pods lose their disks", plan_lost_disks, .is_called_for = pods_lose_disks,
     .called_for_by = SPEC_STORAGE, .variant_of = "full-restart", .stops = STOPS_ALL,
     .quiet = true},
    {"brokers-together", "brokers fail together", plan_brokers_together,
     .is_called_for = brokers_fail_together, .called_for_by = SPEC_TOGETHER, .variant_of = "crash",
     .stops = STOPS_BROKER, .quiet = true},
    {"topic-crash", "crash", plan_topic_crash, .per_topic = true, .variant_of = "crash",
     .stops = STOPS_BROKER, .lacks_consumer = true, .quiet = true},
    {"topic-second-failure", "two fail", plan_second_failure, skip_reason_if_single_replica,
     .per_topic = true, .variant_of = "second-failure", .lacks_consumer = true,
     .exceeds_redundancy = true, .quiet = true},
    {0},
};
