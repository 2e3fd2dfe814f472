/* Plans the standard faults of a Raft cluster. */
#include <inttypes.h>

#include "sim/base/quantity.h"
#include "sim/scenario/bind.h"
#include "sim/study/starter/client.h"
#include "sim/study/starter/parts.h"

/* The client writes at this interval, unless metrics say how often the real log was synced. */
#define WRITE_INTERVAL_NS (100 * NS_PER_MS)
/* The harm not-survived needs over 2 s without a quorum, so a shorter crash would hide it. */
#define CRASH_MIN_NS (3 * NS_PER_S)

static void add_client(struct fault_plan *plan, uint64_t every_ns, uint64_t from_ns)
{
    text_add(&plan->keys, "  \"clients\": [");
    append_client_json(&plan->keys, plan->given, every_ns, from_ns);
    text_add(&plan->keys, "],\n");
}

/* Plans the first scenario of a system. The old leader returns soon after the failover, which keeps
 * sweeps quick. The crash waits for a leader, in case the user tries much longer timeouts. */
static void plan_brief_crash(struct fault_plan *plan)
{
    uint64_t for_ns = max_u64(plan->timing.failover_ns, CRASH_MIN_NS);
    text_add(&plan->description, "the leader crashes at a random instant");
    add_client(plan, WRITE_INTERVAL_NS, 0);
    text_add(&plan->keys, "  \"timeline\": [\n");
    plan_begin_timeline_entry(&plan->keys, plan->timing.elected_ns, plan->timing.phase_ns);
    text_add(&plan->keys,
             "\"wait_for_leader\": true,\n"
             "     \"do\": \"crash\", \"node\": \"leader\", \"for\": \"%s\"}\n  ],\n",
             duration_write(for_ns).text);
    plan->limits = (struct suggested_limits){plan->timing.failover_ns, plan->timing.failover_ns};
    plan->end_ns = round_up_to_plain_time(plan->timing.elected_ns + 2 * for_ns);
}

const struct fault_definition raft_brief_crash = {"crash", .plan = plan_brief_crash};

/* ---- one fault ---- */

void add_client_and_begin_timeline(struct fault_plan *plan)
{
    add_client(plan, WRITE_INTERVAL_NS, plan->warm_ns);
    text_add(&plan->keys, "  \"timeline\": [\n");
}

/* Suggests limits for a failover in which a client's request gets no reply, `timeouts` times in a
 * row. */
static void suggest_limits(struct fault_plan *plan, uint64_t timeouts)
{
    uint64_t failover_ns = plan->timing.failover_ns;
    plan->limits = (struct suggested_limits){
        failover_ns, failover_ns + timeouts * client_deadline_ns(plan->given)};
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

static void plan_crash(struct fault_plan *plan)
{
    plan_fault(plan, FAULT_STOPS, "the leader crashes", "\"do\": \"crash\", \"node\": \"leader\"");
    suggest_limits(plan, 1);
}

static void plan_power_loss(struct fault_plan *plan)
{
    plan_fault(plan, FAULT_STOPS, "the leader loses power, which resets no connection",
               "\"do\": \"crash\", \"node\": \"leader\", \"power\": true");
    suggest_limits(plan, 1);
    allow_for_returning_node(plan);
}

static void plan_pause(struct fault_plan *plan)
{
    plan_fault(plan, FAULT_STOPS, "the leader's process freezes, and then resumes",
               "\"do\": \"pause\", \"node\": \"leader\"");
    suggest_limits(plan, 1);
}

static void plan_network_partition(struct fault_plan *plan)
{
    plan_fault(plan, FAULT_STOPS, "the leader is cut off from all other nodes",
               "\"do\": \"partition\", \"sides\": [[\"leader\"], [\"others\"]]");
    suggest_limits(plan, 1);
    allow_for_returning_node(plan);
}

static void plan_follower_rejoin(struct fault_plan *plan)
{
    plan_fault(plan, FAULT_STOPS, "a follower is cut off from all other nodes, and then returns",
               "\"do\": \"isolate\", \"node\": \"follower\"");
    suggest_limits(plan, 1);
    allow_for_returning_node(plan);
}

static void plan_packet_loss(struct fault_plan *plan)
{
    plan_fault(plan, FAULT_SLOWS, "all links lose 5 % of their packets",
               "\"do\": \"loss\", \"probability\": 0.05");
    suggest_limits(plan, 1);
}

uint64_t first_possible_leader(const struct cluster_spec *given, uint64_t zone)
{
    uint64_t first = 0;
    for (uint64_t id = 1; id <= given->nodes; id++) {
        if (zone_of_node(given, SPEC_VOTERS, id) != zone)
            continue;
        if (id > VOTER_ROLES_MAX || given->roles.of[id - 1] == VOTER_PLAIN)
            return id;
        first = first ? first : id;
    }
    must(first > 0);
    return first;
}

/* Plans a power loss in one zone. If the fault names a zone, that zone fails. Otherwise, a zone
 * with at least half of the voters fails, so that every run shows the loss of the quorum. If there
 * is no such zone either, the leader's zone fails, so that every run has a failover. */
static void plan_zone_failure(struct fault_plan *plan)
{
    const struct cluster_spec *given = plan->given;
    bool named = plan->row->fault->per_zone || plan->row->loses_quorum;
    const char *zone = named ? given->zones.names[plan->row->instance] : "leader";
    text_add(&plan->description, named ? "zone %s loses power" : "the %s's zone loses power", zone);
    add_client_and_begin_timeline(plan);
    if (plan->row->fault->per_zone) /* the worst case is that the zone holds the leader */
        text_add(&plan->keys,
                 "    {\"at\": \"%s\", \"do\": \"campaign\", \"node\": \"n%" PRIu64
                 "\", \"optional\": true},\n",
                 duration_write(3 * given->zones.longest_ns).text,
                 first_possible_leader(given, plan->row->instance));
    plan_begin_standard_entry(plan);
    text_add(&plan->keys, "\"do\": \"crash\", \"node\": \"zone:%s\", \"power\": true", zone);
    finish_fault_plan(plan, FAULT_STOPS);
    /* A client may time out once at each node of the failed zone. */
    suggest_limits(plan, count_voters_in_zone(given, zone_with_most_voters(given)));
    allow_for_returning_node(plan);
}

/* ---- faults that no timeout need detect, so that no limit can be suggested ---- */

static void plan_one_way_cut(struct fault_plan *plan)
{
    plan_fault(plan, FAULT_STOPS, "the leader can send, but receives nothing from the other nodes",
               "\"do\": \"partition\", \"sides\": [[\"others\"], [\"leader\"]], \"one_way\": true");
    allow_for_returning_node(plan);
}

static void plan_slow_disk(struct fault_plan *plan)
{
    plan_fault(plan, FAULT_SLOWS, "each sync of the leader takes " STANDARD_SLOW_SYNC_MS " ms",
               "\"do\": \"disk-slow\", \"node\": \"leader\", \"fsync\": \"" STANDARD_SLOW_SYNC_MS
               "ms\"");
}

static void plan_hung_disk(struct fault_plan *plan)
{
    plan_fault(plan, FAULT_STOPS, "the leader's disk writes hang",
               "\"do\": \"disk-stall\", \"node\": \"leader\"");
}

static void plan_follower_hung_disk(struct fault_plan *plan)
{
    plan_fault(plan, FAULT_STOPS, "a follower's disk writes hang",
               "\"do\": \"disk-stall\", \"node\": \"follower\"");
}

/* ---- restarts and maintenance ---- */

static void plan_rolling_restart(struct fault_plan *plan)
{
    /* Leave time for five nodes, so that the scenario suits a study of the usual sizes. */
    plan_restarts_in_turn(plan, max_u64(plan->given->nodes, 5), plan->row->loses_quorum);
    suggest_limits(plan, 1);
}

static void plan_lost_disks(struct fault_plan *plan)
{
    plan_deleted_pods(plan, "\"all\"");
}

/* Plans the replacement of a dead follower. The new member gets a new id, because reusing the
 * old id with an empty disk can violate safety. The removal is optional, because some systems
 * remove a dead member themselves. */
static void plan_member_replacement(struct fault_plan *plan)
{
    text_add(&plan->description, "a follower fails for good; it is removed, and a new node joins");
    begin_fault_plan(plan);
    text_add(&plan->keys,
             "\"do\": \"crash\", \"node\": \"follower\", \"power\": true, \"id\": \"lost\"},\n"
             "    {\"at\": \"%s\", \"do\": \"remove-node\", \"node\": \"same-as:lost\", "
             "\"optional\": true},\n"
             "    {\"at\": \"%s\", \"do\": \"add-node\", \"node\": \"n%" PRIu64 "\"}",
             duration_write(plan->warm_ns + STEP_NS).text,
             duration_write(plan->warm_ns + 2 * STEP_NS).text, plan->given->nodes + 1);
    plan_end_timeline(plan, 2 * STEP_NS);
    suggest_limits(plan, 1);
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
    {"crash", "leader crashes", plan_crash, .stops = STOPS_VOTER},
    {"power", "leader loses power", plan_power_loss, .stops = STOPS_VOTER},
    {"pause", "leader pauses", plan_pause, .stops = STOPS_VOTER},
    {"partition", "leader is cut off", plan_network_partition, skip_reason_if_single_node,
     .stops = STOPS_VOTER},
    {"one-way", "leader cut off one way", plan_one_way_cut, skip_reason_if_single_node,
     .stops = STOPS_VOTER},
    {"rejoin", "follower is cut off", plan_follower_rejoin, skip_reason_if_single_node,
     .stops = STOPS_VOTER, .quiet = true},
    {"loss", "5 % packet loss", plan_packet_loss, skip_reason_if_single_node, .quiet = true},
    {"slow-disk", "leader's disk is slow", plan_slow_disk, .quiet = true},
    {"hung-disk", "leader's disk hangs", plan_hung_disk, .stops = STOPS_VOTER},
    {"follower-hung-disk", "follower's disk hangs", plan_follower_hung_disk,
     skip_reason_if_single_node, .stops = STOPS_VOTER, .quiet = true},
    {"zone", .plan = plan_zone_failure, .stops = STOPS_ZONE},
    {"zone", "fails", plan_zone_failure, .per_zone = true, .stops = STOPS_ZONE},
    {"rolling-restart", "rolling restart", plan_rolling_restart, .stops = STOPS_VOTER},
    {"replace", "a member is replaced", plan_member_replacement, skip_reason_for_replacement,
     .stops = STOPS_VOTER, .quiet = true},
    {"full-restart", "all nodes restart", plan_full_restart, .stops = STOPS_ALL,
     .exceeds_redundancy = true, .quiet = true},
    {"together", "voters fail together", plan_voters_together,
     .is_called_for = voters_fail_together, .called_for_by = SPEC_TOGETHER, .variant_of = "crash",
     .stops = STOPS_TOGETHER},
    {"lost-disks", "pods lose their disks", plan_lost_disks, .is_called_for = pods_lose_disks,
     .called_for_by = SPEC_STORAGE, .variant_of = "full-restart", .stops = STOPS_ALL,
     .quiet = true},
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
    text_add(&plan->description,
             "no faults: do the measured disks and network cause the leader changes?");
    add_client(plan, run.every_ns, 0);
    text_add(&plan->keys, "  \"measured\": {\"leader_changes\": %" PRIu64, changes->count);
    if (changes->over_ns)
        text_add(&plan->keys, ", \"over\": \"%s\"", duration_write(changes->over_ns).text);
    text_add(&plan->keys, "},\n");
    plan->end_ns = run.end_ns;
    plan->seeds = run.seeds;
}
