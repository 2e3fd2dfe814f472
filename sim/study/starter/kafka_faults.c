/* Plans the standard faults of a cluster with brokers. */
#include "sim/study/starter/parts.h"

/* ---- suggested limits ---- */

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

/* The limit on waits is short: a crash resets the clients' connections, so they need no timeout to
 * notice it. */
static void limit_crash(struct fault_plan *plan)
{
    uint64_t failover_ns = compute_scenario_times(plan).failover_ns;
    plan->limits = (struct suggested_limits){failover_ns + NS_PER_S, failover_ns + 3 * NS_PER_S};
}

/* If a broker stops working without resetting its connections, clients wait for their request
 * timeout, 30 s by default. Only the user can say whether that is acceptable, so waits get no
 * limit. */
static void limit_silence(struct fault_plan *plan)
{
    plan->limits.failover_ns = compute_scenario_times(plan).failover_ns + NS_PER_S;
}

static void limit_waits(struct fault_plan *plan)
{
    plan->limits.wait_ns = compute_scenario_times(plan).calm_ns;
}

/* A separate controller leads no partition, so only its own election takes time. */
static void limit_controller_failover(struct fault_plan *plan)
{
    if (!plan->given->combined)
        plan->limits =
            (struct suggested_limits){plan->timing.failover_ns, plan->timing.failover_ns};
}

/* ---- targets ---- */

#define THE_BROKER "a broker that leads a partition and coordinates a group "

static const char *first_broker(struct fault_plan *plan)
{
    return str("\"partition-leader:%s/0\"", name_of_topic(plan->given));
}

/* Returns the quoted name of a replica of the first partition. Replica 0 leads. */
static const char *replica_at(const struct fault_plan *plan, uint64_t position)
{
    return quoted_node(
        plan->given, SPEC_BROKERS,
        find_partition_of_first_broker(plan->given, ORDERS_POSITION).replicas[position]);
}

static const char *the_leading_broker(struct fault_plan *plan)
{
    return replica_at(plan, 0);
}

const char *a_following_broker(struct fault_plan *plan)
{
    return replica_at(plan, 1);
}

/* ---- faults that need more than one action and a limit ---- */

/* Plans the first scenario of a system. The broker returns soon after the failover, which keeps
 * sweeps quick. */
static void plan_brief_crash(struct fault_plan *plan)
{
    const struct kafka_times at = compute_scenario_times(plan);
    uint64_t up_ns = max_u64(round_up_to_seconds(5 * plan->timing.slowest_ns), 10 * NS_PER_S);
    uint64_t begin_ns = up_ns + plan->timing.broker_heartbeat_ns;
    uint64_t for_ns = at.failover_ns + NS_PER_S;
    plan->clients_from_ns = up_ns;
    plan_step_between(plan, begin_ns, plan->timing.broker_heartbeat_ns,
                      str(DO("crash") "%s, %s", first_broker(plan), time_key("for", for_ns)));
    limit_crash(plan);
    plan->end_ns = begin_ns + for_ns + at.rejoin_ns;
    /* Run longer if brokers are also controllers, because the crash may then break the controller
     * quorum. The crashed broker's session can expire only once the quorum is back, so the broker
     * rejoins later. */
    if (plan->given->combined)
        plan->end_ns += at.failover_ns;
}

const struct fault_definition kafka_brief_crash = {"crash", .description = THE_BROKER "crashes",
                                                   .plan = plan_brief_crash};

/* The consumer is placed on another broker, so that it is cut off from the first one too. */
static void plan_network_partition(struct fault_plan *plan)
{
    const struct cluster_spec *given = plan->given;
    uint64_t other =
        find_partition_of_first_broker(given, ORDERS_POSITION).replicas[0] == 2 ? 1 : 2;
    plan->consumer_at = given->brokers > 1 ? quoted_node(given, SPEC_BROKERS, other) : NULL;
    limit_silence(plan);
    plan->churns = given->combined && !given->setup.options.raft.pre_vote;
}

static void plan_controller_isolation(struct fault_plan *plan)
{
    limit_controller_failover(plan);
    plan->churns = !plan->given->setup.options.raft.pre_vote;
}

/* Plans the failure that min ISR and clean elections guard against. The leader is left as the only
 * replica in sync, and then loses power, while the first follower returns with a stale log. The
 * followers are shut down, so that they leave the ISR whatever the timeouts are. */
static void plan_second_failure(struct fault_plan *plan)
{
    /* The leader needs up to 60 s to flush what it acknowledged together with a follower. */
    const uint64_t second_ns = 20 * NS_PER_S, power_ns = 85 * NS_PER_S, down_ns = 90 * NS_PER_S;
    plan->description = "a partition's followers go down in turn, and then its leader loses power";
    plan_fault(plan, lasting(str(DO("stop") "%s", replica_at(plan, 1)), down_ns, FAULT_STOPS));
    for (uint64_t i = 2; i < plan->given->replicas; i++)
        plan_step(plan, plan->warm_ns + second_ns,
                  lasting(str(DO("stop") "%s", replica_at(plan, i)), down_ns, FAULT_STOPS));
    plan_step(plan, plan->warm_ns + power_ns,
              lasting(str(DO("crash") "%s" POWER_LOSS, replica_at(plan, 0)), STANDARD_FAULT_NS,
                      FAULT_STOPS));
    plan_length(plan, power_ns + STANDARD_FAULT_NS);
}

static void plan_zone_failure(struct fault_plan *plan)
{
    plan->description = str("zone %s loses power", plan->given->zones.names[plan->row->instance]);
    plan_outage(plan, str(DO("crash") "%s" POWER_LOSS, the_zone(plan)));
    plan->limits.failover_ns = compute_scenario_times(plan).with_controller_ns;
}

static void plan_rolling_restart(struct fault_plan *plan)
{
    const struct cluster_spec *given = plan->given;
    plan_restarts_in_turn(plan, count_all_nodes(given),
                          plan->row->loses_quorum || given->replicas <= given->min_isr);
    limit_waits(plan);
}

static bool brokers_fail_together(const struct cluster_spec *given)
{
    return min_u64(given->brokers_together, given->brokers) > 1;
}

/* With many partitions, some have their replicas on any given brokers. So these are chosen. */
static void plan_replicas_together(struct fault_plan *plan, enum topic_position topic,
                                   uint64_t count)
{
    const struct placed_partition shared = find_partition_of_first_broker(plan->given, topic);
    struct strs brokers = {0};
    for (uint64_t i = 0; i < min_u64(max_u64(count, 1), shared.replica_count); i++)
        strs_add(&brokers, quoted_node(plan->given, SPEC_BROKERS, shared.replicas[i]));
    plan->description = "brokers that share a partition go down together";
    plan_outage(plan, str(DO("crash") "[%s]", strs_join(brokers, ", ")));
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

/* ---- the table ---- */

const char *skip_reason_if_single_replica(const struct cluster_spec *given)
{
    return given->replicas > 1 && given->brokers > 1 ? NULL : "needs a second replica";
}

const struct fault_definition kafka_faults[] = {
    {"crash", "broker crashes", THE_BROKER "crashes", .action = {DO("crash"), first_broker},
     limit_crash, .stops = STOPS_BROKER},
    {"power", "broker loses power", THE_BROKER "loses power",
     .action = {DO("crash"), first_broker, POWER_LOSS}, limit_silence, .stops = STOPS_BROKER},
    {"pause", "broker pauses", THE_BROKER "pauses", .action = {DO("pause"), first_broker},
     limit_silence, .stops = STOPS_BROKER},
    {"partition", "broker is cut off", THE_BROKER "is cut off from all other nodes",
     .action = {"\"do\": \"partition\", \"sides\": [[", first_broker, "], [\"others\"]]"},
     plan_network_partition, skip_reason_if_single_node, .stops = STOPS_BROKER},
    {"one-way", "broker cut off one way",
     THE_BROKER "receives nothing from other nodes, but still answers clients",
     .action = {"\"do\": \"cut\", \"from\": \"others\", \"to\": ", first_broker},
     .why_not = skip_reason_if_single_node, .stops = STOPS_BROKER},
    {"hung-disk", "broker's disk hangs", THE_BROKER "has a hung disk",
     .action = {DO("disk-stall"), first_broker}, .stops = STOPS_BROKER, .quiet = true},
    {"follower-hung-disk", "follower's disk hangs",
     "a broker that only follows a partition has a hung disk",
     .action = {DO("disk-stall"), a_following_broker}, .why_not = skip_reason_if_single_replica,
     .stops = STOPS_BROKER, .lacks_consumer = true, .quiet = true},
    {"controller-crash", "controller crashes", "the active controller crashes",
     .action = {DO_TO("crash", "controller")}, limit_controller_failover, .stops = STOPS_VOTER},
    {"controller-partition", "controller is cut off",
     "the active controller is cut off from all other nodes",
     .action = {DO_TO("isolate", "controller")}, plan_controller_isolation,
     skip_reason_if_single_node, .stops = STOPS_VOTER},
    {"slow-disk", "controller's slow disk",
     "each sync of the active controller takes " STANDARD_SLOW_SYNC_MS " ms",
     .action = {SLOW_SYNCS, .force = FAULT_SLOWS}, .quiet = true},
    {"controller-hung-disk", "controller's hung disk", "the active controller has a hung disk",
     .action = {DO_TO("disk-stall", "controller")}, limit_controller_failover,
     .stops = STOPS_VOTER},
    {"loss", "5 % packet loss", "all links lose 5 % of their packets",
     .action = {PACKET_LOSS, .force = FAULT_SLOWS}, limit_waits, skip_reason_if_single_node,
     .quiet = true},
    {"zone", .plan = plan_zone_failure, .stops = STOPS_ZONE},
    {"zone", "fails", .plan = plan_zone_failure, .per_zone = true, .stops = STOPS_ZONE},
    {"rolling-restart", "rolling restart", .plan = plan_rolling_restart, .stops = STOPS_VOTER,
     .quiet = true},
    {"second-failure", "replicas fail in turn", .plan = plan_second_failure,
     skip_reason_if_single_replica, .lacks_consumer = true, .exceeds_redundancy = true,
     .quiet = true},
    {"full-restart", "all nodes restart", .plan = plan_full_restart, .stops = STOPS_ALL,
     .exceeds_redundancy = true, .quiet = true},
    {"together", "voters fail together", .plan = plan_voters_together,
     .is_called_for = voters_fail_together, .called_for_by = SPEC_TOGETHER,
     .variant_of = "controller-crash", .stops = STOPS_TOGETHER},
    {"lost-disks", "pods lose their disks", .plan = plan_deleted_pods,
     .is_called_for = pods_lose_disks, .called_for_by = SPEC_STORAGE, .variant_of = "full-restart",
     .stops = STOPS_ALL, .quiet = true},
    {"brokers-together", "brokers fail together", .plan = plan_brokers_together,
     .is_called_for = brokers_fail_together, .called_for_by = SPEC_TOGETHER, .variant_of = "crash",
     .stops = STOPS_BROKER, .quiet = true},
    {"topic-crash", "crash", "the broker that leads a partition crashes",
     .action = {DO("crash"), the_leading_broker}, limit_crash, .per_topic = true,
     .variant_of = "crash", .stops = STOPS_BROKER, .lacks_consumer = true, .quiet = true},
    {"topic-second-failure", "two fail", .plan = plan_second_failure, skip_reason_if_single_replica,
     .per_topic = true, .variant_of = "second-failure", .lacks_consumer = true,
     .exceeds_redundancy = true, .quiet = true},
    {0},
};
