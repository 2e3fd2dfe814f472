/* Plans the standard faults of a Raft cluster. */
#include <inttypes.h>

#include "sim/study/starter/client.h"
#include "sim/study/starter/parts.h"

/* The harm not-survived needs over 2 s without a quorum, so a shorter crash would hide it. */
#define CRASH_MIN_NS (3 * NS_PER_S)

/* Plans the first scenario of a system. The old leader returns soon after the failover, which keeps
 * sweeps quick. The crash waits for a leader, in case the user tries much longer timeouts. */
static void plan_brief_crash(struct fault_plan *plan)
{
    uint64_t for_ns = max_u64(plan->timing.failover_ns, CRASH_MIN_NS);
    plan->clients_from_ns = 0;
    plan_step_between(plan, plan->timing.elected_ns, plan->timing.phase_ns,
                      str("\"wait_for_leader\": true,\n     " DO_TO("crash", "leader") ", %s",
                          time_key("for", for_ns)));
    plan->limits = (struct suggested_limits){plan->timing.failover_ns, plan->timing.failover_ns};
    plan->end_ns = round_up_to_plain_time(plan->timing.elected_ns + 2 * for_ns);
}

const struct fault_definition raft_brief_crash = {
    "crash", .description = "the leader crashes at a random instant", .plan = plan_brief_crash};

/* ---- suggested limits; a fault that no timeout need detect has none ---- */

/* Suggests limits for a failover in which a client's request gets no reply, `timeouts` times in a
 * row. */
static void limit_timeouts(struct fault_plan *plan, uint64_t timeouts)
{
    uint64_t failover_ns = plan->timing.failover_ns;
    plan->limits = (struct suggested_limits){
        failover_ns, failover_ns + timeouts * client_deadline_ns(plan->given)};
}

static void limit_failover(struct fault_plan *plan)
{
    limit_timeouts(plan, 1);
}

/* Without pre-vote, a node that was cut off returns with a higher term and a stale log. It deposes
 * the leader, and disturbs the next election until all its connections work again. */
static void allow_for_returning_node(struct fault_plan *plan)
{
    if (plan->given->setup.options.raft.pre_vote)
        return;
    plan->limits = (struct suggested_limits){0};
    /* If the user turned pre-vote off, the churn is not expected. */
    plan->churns = !has_pre_vote_by_default(plan->given);
}

static void limit_failover_and_return(struct fault_plan *plan)
{
    limit_failover(plan);
    allow_for_returning_node(plan);
}

/* ---- faults with a timeline of their own ---- */

/* Plans a power loss in one zone. If the fault names a zone, that zone fails. Otherwise, a zone
 * with at least half of the voters fails, so that every run shows the loss of the quorum. If there
 * is no such zone either, the leader's zone fails, so that every run has a failover. */
static void plan_zone_failure(struct fault_plan *plan)
{
    const struct cluster_spec *given = plan->given;
    const struct cluster_fault *row = plan->row;
    bool named = row->fault->per_zone || row->loses_quorum;
    uint64_t leader = row->fault->per_zone ? first_possible_leader(given, row->instance) : 0;
    plan->description = named ? str("zone %s loses power", given->zones.names[row->instance])
                              : "the leader's zone loses power";
    if (leader) /* the worst case is that the zone holds the leader */
        start_with_leader(plan, leader);
    plan_outage(plan, str(DO("crash") "%s" POWER_LOSS, named ? the_zone(plan) : "\"zone:leader\""));
    /* A client may time out once at each node of the failed zone. */
    limit_timeouts(plan, count_voters_in_zone(given, zone_with_most_voters(given)));
    allow_for_returning_node(plan);
}

static void plan_rolling_restart(struct fault_plan *plan)
{
    /* Leave time for five nodes, so that the scenario suits a study of the usual sizes. */
    plan_restarts_in_turn(plan, max_u64(count_all_nodes(plan->given), 5), plan->row->loses_quorum);
    limit_failover(plan);
}

/* Plans the replacement of a dead follower. The new member gets a new id, because reusing the
 * old id with an empty disk can violate safety. The removal is optional, because some systems
 * remove a dead member themselves. */
static void plan_member_replacement(struct fault_plan *plan)
{
    plan_fault(plan, str(DO("crash") "%s" POWER_LOSS ", \"id\": \"lost\"", a_follower(plan)));
    plan_step(plan, plan->warm_ns + STEP_NS, DO_TO("remove-node", "same-as:lost") OPTIONAL);
    plan_step(
        plan, plan->warm_ns + 2 * STEP_NS,
        str(DO("add-node") "%s", quoted_node(plan->given, SPEC_VOTERS, plan->given->nodes + 1)));
    plan_length(plan, 2 * STEP_NS);
    limit_failover(plan);
    plan->has_spare = true;
}

static const char *skip_reason_for_replacement(const struct cluster_spec *given)
{
    return count_voters_with_role(&given->roles, given->nodes, VOTER_ARBITER)
               ? "not simulated with an arbiter"
           : count_voters_with_role(&given->roles, given->nodes, VOTER_DELAYED)
               ? "not simulated with a delayed member"
               : skip_reason_if_single_node(given);
}

/* ---- the table ---- */

const struct fault_definition raft_faults[] = {
    {"crash", "leader crashes", "the leader crashes", .action = {DO_TO("crash", "leader")},
     limit_failover, .stops = STOPS_VOTER},
    {"power", "leader loses power", "the leader loses power, which resets no connection",
     .action = {DO_TO("crash", "leader") POWER_LOSS}, limit_failover_and_return,
     .stops = STOPS_VOTER},
    {"pause", "leader pauses", "the leader's process freezes, and then resumes",
     .action = {DO_TO("pause", "leader")}, limit_failover, .stops = STOPS_VOTER},
    {"partition", "leader is cut off", "the leader is cut off from all other nodes",
     .action = {"\"do\": \"partition\", \"sides\": [[\"leader\"], [\"others\"]]"},
     limit_failover_and_return, skip_reason_if_single_node, .stops = STOPS_VOTER},
    {"one-way", "leader cut off one way",
     "the leader can send, but receives nothing from the other nodes",
     .action =
         {"\"do\": \"partition\", \"sides\": [[\"others\"], [\"leader\"]], \"one_way\": true"},
     allow_for_returning_node, skip_reason_if_single_node, .stops = STOPS_VOTER},
    {"rejoin", "follower is cut off",
     "a follower is cut off from all other nodes, and then returns",
     .action = {DO("isolate"), a_follower}, limit_failover_and_return, skip_reason_if_single_node,
     .stops = STOPS_VOTER, .quiet = true},
    {"loss", "5 % packet loss", "all links lose 5 % of their packets",
     .action = {PACKET_LOSS, .force = FAULT_SLOWS}, limit_failover, skip_reason_if_single_node,
     .quiet = true},
    {"slow-disk", "leader's disk is slow",
     "each sync of the leader takes " STANDARD_SLOW_SYNC_MS " ms",
     .action = {SLOW_SYNCS, .force = FAULT_SLOWS}, .quiet = true},
    {"hung-disk", "leader's disk hangs", "the leader's disk writes hang",
     .action = {DO_TO("disk-stall", "leader")}, .stops = STOPS_VOTER},
    {"follower-hung-disk", "follower's disk hangs", "a follower's disk writes hang",
     .action = {DO("disk-stall"), a_follower}, .why_not = skip_reason_if_single_node,
     .stops = STOPS_VOTER, .quiet = true},
    {"zone", .plan = plan_zone_failure, .stops = STOPS_ZONE},
    {"zone", "fails", .plan = plan_zone_failure, .per_zone = true, .stops = STOPS_ZONE},
    {"rolling-restart", "rolling restart", .plan = plan_rolling_restart, .stops = STOPS_VOTER},
    {"replace", "a member is replaced",
     "a follower fails for good; it is removed, and a new node joins",
     .plan = plan_member_replacement, skip_reason_for_replacement, .stops = STOPS_VOTER,
     .quiet = true},
    {"full-restart", "all nodes restart", .plan = plan_full_restart, .stops = STOPS_ALL,
     .exceeds_redundancy = true, .quiet = true},
    {"together", "voters fail together", .plan = plan_voters_together,
     .is_called_for = voters_fail_together, .called_for_by = SPEC_TOGETHER, .variant_of = "crash",
     .stops = STOPS_TOGETHER},
    {"lost-disks", "pods lose their disks", .plan = plan_deleted_pods,
     .is_called_for = pods_lose_disks, .called_for_by = SPEC_STORAGE, .variant_of = "full-restart",
     .stops = STOPS_ALL, .quiet = true},
    {0},
};

/* ---- measured leader changes ---- */

/* The write interval, duration and number of seeds of a run without faults. Its number of leader
 * changes is compared with that of a real cluster. */
struct long_run {
    uint64_t every_ns, end_ns, seeds;
};

/* Chooses the write interval, duration and seeds of the run without faults. The client writes as
 * often as the real cluster synced its log, because any sync may be slow. The run should be long
 * enough for 30 leader changes at the measured rate. A run is limited to 3 million events (about
 * one CPU second); if that shortens it, more seeds are used. */
static struct long_run choose_long_run_size(const struct cluster_spec *given,
                                            const struct scenario_timing *timing)
{
    enum { CHANGES = 30, EVENTS = 3000000, SEEDS_MIN = 10, SEEDS_MAX = 100 };
    enum { HEARTBEAT_EVENTS = 2, WRITE_EVENTS = 5 }; /* for each node */
    const uint64_t minute_ns = 60 * NS_PER_S;
    const struct leader_changes *changes = &given->changes;
    uint64_t every_ns = WRITE_INTERVAL_NS, wanted_ns = 60 * minute_ns;
    if (changes->over_ns && changes->syncs)
        every_ns = round_near(max_u64(changes->over_ns / changes->syncs, NS_PER_MS), 2);
    if (changes->over_ns)
        wanted_ns = min_u64(changes->over_ns / changes->count, NS_MAX / CHANGES) * CHANGES;
    every_ns = min_u64(every_ns, minute_ns);
    double events_per_ns =
        HEARTBEAT_EVENTS / (double)timing->heartbeat_ns + WRITE_EVENTS / (double)every_ns;
    uint64_t most_ns = (uint64_t)(EVENTS / (events_per_ns * (double)given->nodes));
    uint64_t end_ns = min_u64(max_u64(wanted_ns, 10 * minute_ns), most_ns);
    end_ns = round_up_to_seconds(max_u64(end_ns, 15 * timing->slowest_ns));
    if (end_ns > minute_ns)
        end_ns = round_down(end_ns / minute_ns, 2) * minute_ns;
    return (struct long_run){every_ns, end_ns,
                             min_u64(max_u64(wanted_ns / end_ns, SEEDS_MIN), SEEDS_MAX)};
}

void plan_long_run(struct fault_plan *plan)
{
    const struct leader_changes *changes = &plan->given->changes;
    struct long_run run = choose_long_run_size(plan->given, &plan->timing);
    plan->description = "no faults: do the measured disks and network cause the leader changes?";
    plan->clients = STRS(str("{%s}", raft_client_keys(plan->given, run.every_ns, 0)));
    plan->measured = str("{\"leader_changes\": %" PRIu64 "%s}", changes->count,
                         IF(changes->over_ns, ", %s", time_key("over", changes->over_ns)));
    plan->end_ns = run.end_ns;
    plan->seeds = run.seeds;
}
