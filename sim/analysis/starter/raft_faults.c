/* Plans the standard faults of a Raft cluster. */
#include <inttypes.h>

#include "sim/analysis/starter/parts.h"
#include "sim/base/quantity.h"
#include "sim/scenario/bind.h"

/* The client writes at this interval, unless metrics say how often the real log was synced. */
#define WRITE_INTERVAL_NS (100 * NS_PER_MS)
/* Minimum fault durations, for clusters with very short timeouts. The harm not-survived needs over
 * 2 s without a quorum, or over 5 s with a stuck leader, so a shorter fault would hide it. */
#define CRASH_MIN_NS (3 * NS_PER_S)
#define FAULT_MIN_NS (8 * NS_PER_S)

/* Adds a writing client. It gets a timeout, which makes it wait for replies as a real client
 * does, and as the client of `raftsim live` does. */
static void add_client(struct fault_plan *plan, uint64_t every_ns)
{
    text_add(&plan->keys,
             "  \"clients\": [{\"propose\": {\"every\": \"%s\"}, \"timeout\": \"%s\"}],\n",
             duration_write(every_ns).text, duration_write(plan->timing.request_ns).text);
}

/* Adds the client, opens the "timeline" list, and sets the default seeds and suggested
 * objectives. */
static void add_client_and_begin_timeline(struct fault_plan *plan)
{
    add_client(plan, WRITE_INTERVAL_NS);
    text_add(&plan->keys, "  \"timeline\": [\n");
    plan->seeds = 100;
    plan->limits = (struct suggested_limits){plan->timing.failover_ns, plan->timing.failover_ns};
}

/* Begins the fault's timeline entry, at a random instant after the first election. The entry
 * waits for a leader, in case the user tries much longer timeouts. */
static void begin_fault_entry(struct fault_plan *plan)
{
    plan_begin_timeline_entry(&plan->keys, plan->timing.elected_ns, plan->timing.phase_ns);
    text_add(&plan->keys, "\"wait_for_leader\": true,\n     ");
}

static void begin_fault_plan(struct fault_plan *plan)
{
    add_client_and_begin_timeline(plan);
    begin_fault_entry(plan);
}

/* Closes the "timeline" list and sets the duration. The faults take `faults_ns` in all. The run
 * then continues for `after_ns`, which shows the recovery and leaves room for another fault. */
static void end_timeline(struct fault_plan *plan, uint64_t faults_ns, uint64_t after_ns)
{
    text_add(&plan->keys, "\n  ],\n");
    plan->end_ns = round_up_to_plain_time(plan->timing.elected_ns + faults_ns + after_ns);
}

/* Plans a leader crash. The old leader returns after the failover, and the run shows whether it
 * disturbs the new one. */
static void plan_crash(struct fault_plan *plan)
{
    uint64_t for_ns = max_u64(plan->timing.failover_ns, CRASH_MIN_NS);
    text_add(&plan->description, "the leader crashes at a random instant");
    begin_fault_plan(plan);
    text_add(&plan->keys, "\"do\": \"crash\", \"node\": \"leader\", \"for\": \"%s\"}",
             duration_write(for_ns).text);
    end_timeline(plan, for_ns, for_ns);
    plan->seeds = SEEDS_WITH_FAILOVER;
}

/* ---- faults that reset no connection ---- */

/* Suggests a limit on the wait of a client whose request gets no reply, `timeouts` times in a row.
 * If the failover may outlast the first timeout, a retry can be lost as well. */
static void allow_client_timeouts(struct fault_plan *plan, uint64_t timeouts)
{
    uint64_t request_ns = plan->timing.request_ns, failover_ns = plan->limits.failover_ns;
    plan->limits.wait_ns = round_up_to_plain_time(
        timeouts * request_ns + (request_ns < failover_ns ? failover_ns : NS_PER_S));
}

enum fault_reach { KEEPS_LINKS, CUTS_LINKS };

/* Completes the fault's timeline entry, sets the run's duration, and decides whether to expect term
 * churn. The fault outlasts the longest expected client wait, so that its end does not shorten that
 * wait. */
static void finish_fault_plan(struct fault_plan *plan, enum fault_reach reach)
{
    uint64_t for_ns = round_up_to_plain_time(plan->limits.wait_ns + 2 * plan->timing.slowest_ns);
    for_ns = max_u64(for_ns, FAULT_MIN_NS);
    text_add(&plan->keys, ", \"for\": \"%s\"}", duration_write(for_ns).text);
    /* After a cut, keep running for as long as the cut lasted: TCP's retransmission backoff can
     * keep the link silent for that long. */
    end_timeline(plan, for_ns,
                 reach == CUTS_LINKS ? for_ns : max_u64(plan->timing.failover_ns, CRASH_MIN_NS));
    /* Without pre-vote, a node that was cut off returns with a higher term and a stale log. It
     * deposes the leader, and disturbs the next election until all its connections work again. */
    bool disturbs = reach == CUTS_LINKS && !plan->given->setup.options.raft.pre_vote;
    if (disturbs) {
        plan->limits.wait_ns += plan->limits.failover_ns;
        plan->limits.failover_ns *= 2;
    }
    /* Expect term churn if the system has no pre-vote by default: a cut-off node then begins a
     * new term at each timeout. If the user turned pre-vote off, the churn is not excused. */
    plan->churns = disturbs && !preset_options(plan->given->preset).raft.pre_vote;
}

/* Plans a scenario with one temporary fault. `action` holds the JSON members of its timeline
 * entry. */
static void plan_fault(struct fault_plan *plan, enum fault_reach reach, const char *description,
                       const char *action)
{
    text_add(&plan->description, "%s", description);
    begin_fault_plan(plan);
    text_add(&plan->keys, "%s", action);
    allow_client_timeouts(plan, 1);
    finish_fault_plan(plan, reach);
}

static void plan_network_partition(struct fault_plan *plan)
{
    plan_fault(plan, CUTS_LINKS, "the leader is cut off from all other nodes",
               "\"do\": \"partition\", \"sides\": [[\"leader\"], [\"others\"]]");
    plan->seeds = SEEDS_WITH_FAILOVER;
}

static void plan_one_way_cut(struct fault_plan *plan)
{
    plan_fault(plan, CUTS_LINKS, "the leader can send, but receives nothing from the other nodes",
               "\"do\": \"partition\", \"sides\": [[\"others\"], [\"leader\"]], \"one_way\": true");
}

static void plan_follower_rejoin(struct fault_plan *plan)
{
    plan_fault(plan, CUTS_LINKS, "a follower is cut off from all other nodes, and then returns",
               "\"do\": \"isolate\", \"node\": \"follower\"");
}

static void plan_power_loss(struct fault_plan *plan)
{
    plan_fault(plan, CUTS_LINKS, "the leader loses power, which resets no connection",
               "\"do\": \"crash\", \"node\": \"leader\", \"power\": true");
}

static void plan_pause(struct fault_plan *plan)
{
    plan_fault(plan, KEEPS_LINKS, "the leader's process freezes, and then resumes",
               "\"do\": \"pause\", \"node\": \"leader\"");
}

static void plan_hung_disk(struct fault_plan *plan)
{
    plan_fault(plan, KEEPS_LINKS, "the leader's disk writes hang for a while",
               "\"do\": \"disk-stall\", \"node\": \"leader\"");
}

static void plan_packet_loss(struct fault_plan *plan)
{
    plan_fault(plan, KEEPS_LINKS, "all links lose 5 % of their packets for a while",
               "\"do\": \"loss\", \"probability\": 0.05");
    plan->seeds = SEEDS_WITHOUT_FAILOVER;
}

static void plan_slow_disk(struct fault_plan *plan)
{
    /* Use a smaller delay for hashicorp/raft: its leader's reply can wait for many syncs, and
     * must still arrive within the client's timeout. */
    int sync_ms = plan->given->setup.options.host.applies_between_writes ? 40 : 200;
    text_add(&plan->description, "each sync of the leader takes %d ms for a while", sync_ms);
    begin_fault_plan(plan);
    text_add(&plan->keys, "\"do\": \"disk-slow\", \"node\": \"leader\", \"fsync\": \"%dms\"",
             sync_ms);
    allow_client_timeouts(plan, 1);
    finish_fault_plan(plan, KEEPS_LINKS);
    plan->seeds = SEEDS_WITHOUT_FAILOVER;
}

/* Plans a power loss in one zone. If the fault names a zone, that zone fails. Otherwise, a zone
 * with at least half of the voters fails, so that every run shows the loss of the quorum. If there
 * is no such zone either, the leader's zone fails, so that every run has a failover. */
static void plan_zone_failure(struct fault_plan *plan)
{
    const struct cluster_spec *given = plan->given;
    uint64_t voters = count_voters_in_zone(given, plan->row->zone);
    bool named = plan->row->fault->per_zone || 2 * voters >= given->nodes;
    const char *zone = named ? given->zones.names[plan->row->zone] : "leader";
    text_add(&plan->description, named ? "zone %s loses power" : "the %s's zone loses power", zone);
    add_client_and_begin_timeline(plan);
    if (plan->row->fault->per_zone) /* the worst case is that the zone holds the leader */
        text_add(&plan->keys,
                 "    {\"at\": \"%s\", \"do\": \"campaign\", \"node\": \"n%" PRIu64
                 "\", \"optional\": true},\n",
                 duration_write(3 * given->zones.longest_ns).text, plan->row->zone + 1);
    begin_fault_entry(plan);
    text_add(&plan->keys, "\"do\": \"crash\", \"node\": \"zone:%s\", \"power\": true", zone);
    /* Allow clients to wait longer: a client may time out once at each other node of the failed
     * zone. */
    allow_client_timeouts(plan, 1 + (plan->timing.voters - 1) / given->zones.count);
    finish_fault_plan(plan, CUTS_LINKS);
    if (!plan->row->fault->per_zone)
        plan->seeds = SEEDS_WITH_FAILOVER;
}

/* ---- maintenance ---- */

/* Plans a rolling restart. Before the next node stops, the previous one has time to start and
 * catch up, and the cluster has time to elect a leader. */
static void plan_rolling_restart(struct fault_plan *plan)
{
    uint64_t elect_ns = round_up_to_seconds(3 * plan->timing.slowest_ns);
    uint64_t turn_ns = 2 * RESTART_NS + elect_ns;
    text_add(&plan->description, "each node in turn is stopped and started again, the leader last");
    begin_fault_plan(plan);
    text_add(&plan->keys,
             "\"do\": \"stop\", \"node\": \"each:node\", \"every\": \"%s\", \"for\": \"%s\"}",
             duration_write(turn_ns).text, duration_write(RESTART_NS).text);
    allow_client_timeouts(plan, 1);
    /* Leave time for two more turns, so that the scenario also suits the next larger cluster. */
    end_timeline(plan, plan->timing.voters * turn_ns, 2 * turn_ns);
    plan->seeds = SEEDS_WITH_FAILOVER;
}

/* Plans the replacement of a dead follower. The new member gets a new id, because reusing the
 * old id with an empty disk can violate safety. The removal is optional, because some systems
 * remove a dead member themselves. */
static void plan_member_replacement(struct fault_plan *plan)
{
    uint64_t step_ns = max_u64(
        round_up_to_plain_time(plan->timing.phase_ns + 2 * plan->timing.slowest_ns), CRASH_MIN_NS);
    text_add(&plan->description, "a follower fails for good; it is removed, and a new node joins");
    begin_fault_plan(plan);
    text_add(&plan->keys,
             "\"do\": \"crash\", \"node\": \"follower\", \"power\": true, \"id\": \"lost\"},\n"
             "    {\"at\": \"%s\", \"do\": \"remove-node\", \"node\": \"same-as:lost\", "
             "\"optional\": true},\n"
             "    {\"at\": \"%s\", \"do\": \"add-node\", \"node\": \"n%" PRIu64 "\"}",
             duration_write(plan->timing.elected_ns + step_ns).text,
             duration_write(plan->timing.elected_ns + 2 * step_ns).text, plan->given->nodes + 1);
    allow_client_timeouts(plan, 1);
    end_timeline(plan, 2 * step_ns, plan->limits.wait_ns + step_ns);
    plan->has_spare = true;
}

/* ---- the table ---- */

/* Returns the reason for skipping a fault on a single-node cluster, or NULL if the cluster has more
 * nodes. */
static const char *skip_reason_if_single_node(const struct cluster_spec *given)
{
    return given->nodes < 2 ? "needs a second node" : NULL;
}

const struct fault_definition raft_faults[] = {
    {"crash", "leader crashes", .plan = plan_crash},
    {"power", "leader loses power", .plan = plan_power_loss},
    {"pause", "leader pauses", .plan = plan_pause},
    {"partition", "leader is cut off", plan_network_partition,
     .why_not = skip_reason_if_single_node},
    {"one-way", "leader cut off one way", plan_one_way_cut, .why_not = skip_reason_if_single_node},
    {"rejoin", "cut-off follower returns", plan_follower_rejoin,
     .why_not = skip_reason_if_single_node},
    {"loss", "5 % packet loss", plan_packet_loss, .why_not = skip_reason_if_single_node},
    {"slow-disk", "leader's disk is slow", .plan = plan_slow_disk},
    {"hung-disk", "leader's disk hangs", .plan = plan_hung_disk},
    {"zone", .plan = plan_zone_failure},
    {"zone", "fails", plan_zone_failure, .per_zone = true},
    {"rolling-restart", "rolling restart", .plan = plan_rolling_restart},
    {"replace", "a member is replaced", plan_member_replacement,
     .why_not = skip_reason_if_single_node},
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
    add_client(plan, run.every_ns);
    text_add(&plan->keys, "  \"measured\": {\"leader_changes\": %" PRIu64, changes->count);
    if (changes->over_ns)
        text_add(&plan->keys, ", \"over\": \"%s\"", duration_write(changes->over_ns).text);
    text_add(&plan->keys, "},\n");
    plan->end_ns = run.end_ns;
    plan->seeds = run.seeds;
}
