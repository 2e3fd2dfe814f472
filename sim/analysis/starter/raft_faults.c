/* The standard faults of a Raft cluster. */
#include <inttypes.h>

#include "sim/analysis/starter/parts.h"
#include "sim/base/quantity.h"
#include "sim/scenario/bind.h"

/* Between two writes of the client, unless metrics say how often the real log was synced. */
#define EVERY_NS (100 * NS_PER_MS)
#define SERVING "\"record\": \"serving\""

static uint64_t request_timeout_ns(const struct starter_plan *plan)
{
    const struct node_options *options = &plan->given->setup.options;
    return client_timeout_ns(&options->host, &options->raft);
}

/* With a timeout the client waits for its answers, like a real client and the one in `live`. */
static void add_client(struct starter_plan *plan, uint64_t every_ns)
{
    text_add(&plan->keys,
             "  \"clients\": [{\"propose\": {\"every\": \"%s\"}, \"timeout\": \"%s\"}],\n",
             duration_write(every_ns).text, duration_write(request_timeout_ns(plan)).text);
}

static void begin_timeline(struct starter_plan *plan)
{
    add_client(plan, EVERY_NS);
    text_add(&plan->keys, "  \"timeline\": [\n");
    plan->limits.failover_ns = 5 * plan->timing.slowest_ns;
    plan->limits.wait_ns = plan->limits.failover_ns + request_timeout_ns(plan);
}

/* The run is as short as its question allows. The leader crashes soon after it first works, and
 * returns once its successor works: the third "serving" record, as the second tells of the loss.
 * The run goes on for the old leader's first timeout, after which it could disturb the new one.
 * Only a run that does not recover lasts for its duration, which is long enough to judge liveness.
 */
static void plan_crash(struct starter_plan *plan)
{
    const struct starter_timing *at = &plan->timing;
    text_add(&plan->description, "the leader crashes at a random instant");
    begin_timeline(plan);
    plan_begin_item(&plan->keys, SERVING, 3 * at->heartbeat_ns, at->phase_ns);
    text_add(&plan->keys,
             "\"do\": \"crash\", \"node\": \"leader\", \"for\": \"%s\"},\n"
             "    {\"id\": \"return after the failover\", \"do\": \"heal\",\n"
             "     \"when\": {" SERVING ", \"count\": 3}, \"after\": \"%s\"}\n"
             "  ],\n"
             "  \"until\": {\"recovered\": \"%s\"},\n",
             duration_write(whole_seconds(3 * at->slowest_ns)).text,
             duration_write(at->heartbeat_ns).text, duration_write(at->first_ns).text);
    plan->limits.wait_ns =
        max_u64(plan->limits.failover_ns, 3 * at->slowest_ns + request_timeout_ns(plan));
    plan->end_ns = whole_seconds(15 * at->slowest_ns);
    plan->seeds = 1000;
}

/* ---- faults that reset no connection ---- */

static void begin_fault(struct starter_plan *plan)
{
    begin_timeline(plan);
    plan_begin_item(&plan->keys, SERVING, 2 * plan->timing.slowest_ns, plan->timing.phase_ns);
}

/* The fault outlasts the longest expected wait, so that its end does not cut that wait short. */
static void end_fault(struct starter_plan *plan)
{
    uint64_t for_ns = whole_seconds(plan->limits.wait_ns + plan->timing.slowest_ns) + NS_PER_S;
    /* TCP doubles its wait, so a connection can stay silent for as long again. */
    text_add(&plan->keys, ", \"for\": \"%s\"}\n  ],\n  \"until\": {\"recovered\": \"%s\"},\n",
             duration_write(for_ns).text, duration_write(for_ns).text);
    plan->end_ns = 2 * for_ns + whole_seconds(25 * plan->timing.slowest_ns);
}

static void plan_fault(struct starter_plan *plan, const char *description, const char *action)
{
    text_add(&plan->description, "%s", description);
    begin_fault(plan);
    text_add(&plan->keys, "%s", action);
    end_fault(plan);
}

/* Without pre-vote, a node that hears no leader begins a term with each timeout. */
static void plan_cut(struct starter_plan *plan, const char *description, const char *action)
{
    plan_fault(plan, description, action);
    plan->churns = !plan->given->setup.options.raft.pre_vote;
}

static void plan_partition(struct starter_plan *plan)
{
    plan_cut(plan, "the leader is cut off from all other nodes",
             "\"do\": \"partition\", \"sides\": [[\"leader\"], [\"others\"]]");
}

static void plan_loss(struct starter_plan *plan)
{
    plan_fault(plan, "all links lose 5 % of their packets for a while",
               "\"do\": \"loss\", \"probability\": 0.05");
    plan->seeds = SEEDS_WITHOUT_FAILOVER;
}

static void plan_slow_disk(struct starter_plan *plan)
{
    /* A hashicorp/raft leader's reply can wait for many syncs, and must still come within the
     * client's timeout. */
    int sync_ms = plan->given->setup.options.host.applies_between_writes ? 40 : 200;
    text_add(&plan->description, "each sync of the leader takes %d ms for a while", sync_ms);
    begin_fault(plan);
    text_add(&plan->keys, "\"do\": \"disk-slow\", \"node\": \"leader\", \"fsync\": \"%dms\"",
             sync_ms);
    end_fault(plan);
    plan->seeds = SEEDS_WITHOUT_FAILOVER;
}

/* Unless the row names a zone, the leader's zone fails, so that each run has a failover. But a zone
 * that the quorum depends on must not be spared by chance. */
static void plan_zone(struct starter_plan *plan)
{
    const struct starter *given = plan->given;
    uint64_t voters = starter_zone_voters(given, plan->row->zone);
    bool named = plan->row->fault->per_zone || 2 * voters >= given->nodes;
    const char *zone = named ? given->zones.names[plan->row->zone] : "leader";
    text_add(&plan->description, named ? "zone %s loses power" : "the %s's zone loses power", zone);
    begin_fault(plan);
    text_add(&plan->keys, "\"do\": \"crash\", \"node\": \"zone:%s\", \"power\": true", zone);
    /* The client may wait out its timeout at each silent node. */
    plan->limits.wait_ns += (voters - 1) * request_timeout_ns(plan);
    end_fault(plan);
    plan->churns = !given->setup.options.raft.pre_vote;
}

/* ---- maintenance ---- */

/* Each node has time to start and to catch up, and the cluster to elect, before the next stops. */
static void plan_rolling_restart(struct starter_plan *plan)
{
    uint64_t elect_ns = whole_seconds(3 * plan->timing.slowest_ns);
    text_add(&plan->description, "each node in turn is stopped and started again");
    begin_timeline(plan);
    plan->end_ns = plan_restarts(&plan->keys, plan->given, elect_ns, 2 * RESTART_NS + elect_ns);
    text_add(&plan->keys, "\n  ],\n");
}

/* ---- the table ---- */

static const char *needs_peer(const struct starter *given)
{
    return given->nodes < 2 ? "needs at least 2 --nodes" : NULL;
}

const struct starter_fault raft_faults[] = {
    {"crash", "leader crashes", .plan = plan_crash},
    {"partition", "leader is cut off", plan_partition, .why_not = needs_peer},
    {"loss", "5 % packet loss", .plan = plan_loss},
    {"slow-disk", "leader's disk is slow", .plan = plan_slow_disk},
    {"zone", .plan = plan_zone},
    {"zone", "fails", plan_zone, .per_zone = true},
    {"rolling-restart", "rolling restart", .plan = plan_rolling_restart},
    {0},
};

/* ---- measured leader changes ---- */

/* A run without faults, to compare its leader changes with the measured ones. */
struct long_run {
    uint64_t every_ns, end_ns, seeds;
};

/* Each sync can be a slow one, so the client writes as often as the real log was synced. The run
 * lasts for CHANGES changes at the measured rate, unless that takes more than EVENTS events, which
 * are about a second of work. The sweep makes up for a run that is too short. */
static struct long_run long_run_of(const struct starter *given, const struct starter_timing *timing)
{
    enum { CHANGES = 30, EVENTS = 3000000, SEEDS_MIN = 10, SEEDS_MAX = 100 };
    enum { HEARTBEAT_EVENTS = 2, WRITE_EVENTS = 5 }; /* for each node */
    const uint64_t minute_ns = 60 * NS_PER_S;
    const struct leader_changes *changes = &given->changes;
    uint64_t every_ns = EVERY_NS, wanted_ns = 60 * minute_ns;
    if (changes->over_ns && changes->syncs)
        every_ns = round_near(max_u64(changes->over_ns / changes->syncs, NS_PER_MS), 2);
    if (changes->over_ns)
        wanted_ns = min_u64(changes->over_ns / changes->count, NS_MAX / CHANGES) * CHANGES;
    every_ns = min_u64(every_ns, minute_ns);
    double events_a_ns =
        HEARTBEAT_EVENTS / (double)timing->heartbeat_ns + WRITE_EVENTS / (double)every_ns;
    uint64_t most_ns = (uint64_t)(EVENTS / (events_a_ns * (double)given->nodes));
    uint64_t end_ns = min_u64(max_u64(wanted_ns, 10 * minute_ns), most_ns);
    end_ns = whole_seconds(max_u64(end_ns, 15 * timing->slowest_ns));
    if (end_ns > minute_ns)
        end_ns = round_down(end_ns / minute_ns, 2) * minute_ns;
    return (struct long_run){every_ns, end_ns,
                             min_u64(max_u64(wanted_ns / end_ns, SEEDS_MIN), SEEDS_MAX)};
}

void plan_long_run(struct starter_plan *plan)
{
    const struct leader_changes *changes = &plan->given->changes;
    struct long_run run = long_run_of(plan->given, &plan->timing);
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
