#include <inttypes.h>

#include "sim/base/quantity.h"
#include "sim/scenario/bind.h"
#include "sim/study/starter/parts.h"

/* Returns the duration that the user's settings give for the elector option `key`, such as
 * "timeout", or else `default_ns`. */
static uint64_t elector_option_ns(const struct cluster_spec *given, const char *key,
                                  uint64_t default_ns)
{
    const char *time = cJSON_GetStringValue(json_member(given->elector, key));
    uint64_t ns;
    return time && duration_parse(time, &ns) ? ns : default_ns;
}

/* ---- how long elections take ---- */

/* Returns the time after which TCP sends a dropped SYN again, or 0 without TCP. */
static uint64_t connect_retry_ns(const struct cluster_spec *given)
{
    return starter_uses_tcp(given) ? NS_PER_S : 0;
}

/* The range of an election timeout. */
struct timeout_range {
    uint64_t min_ns, max_ns;
};

static struct timeout_range candidate_timeouts(const struct raft_options *raft)
{
    uint64_t low, span = raft_candidate_span(raft, 0, &low), unit = timer_unit_ns(raft);
    return (struct timeout_range){low * unit, (low + span) * unit};
}

/* Returns a generous length for one round of an election. The round begins when the first timer of
 * its `voters` fires, which is sooner the more they are. It then needs a round trip each for
 * pre-votes, votes and the first commit, unless the candidate times out first. */
static uint64_t election_round_ns(const struct cluster_spec *given, uint64_t voters,
                                  struct timeout_range timeout)
{
    return timeout.min_ns + (timeout.max_ns - timeout.min_ns) / max_u64(voters, 2) * 2 +
           min_u64(3 * given->zones.longest_ns, timeout.max_ns);
}

/* Returns how many failed rounds in a row to allow for. Two are usual. A round fails if a second
 * timer fires within a round trip of the first, so a slow network needs more: enough that only one
 * election in 100,000 takes longer. */
static uint64_t failed_rounds_to_allow(const struct cluster_spec *given)
{
    struct timeout_range timeout = candidate_timeouts(&given->setup.options.raft);
    double trip = (double)given->zones.longest_ns;
    double chance = trip / (2 * trip + (double)(timeout.max_ns - timeout.min_ns + 1));
    uint64_t rounds = 2;
    double all_fail = chance * chance * chance;
    while (all_fail > 1e-5) {
        all_fail *= chance;
        rounds++;
    }
    return rounds;
}

/* Returns the length of an election among `voters` in which `failed` rounds fail, at least one. */
static uint64_t election_ns(const struct cluster_spec *given, uint64_t voters, uint64_t failed)
{
    const struct raft_options *raft = &given->setup.options.raft;
    uint64_t unit = timer_unit_ns(raft);
    const struct timeout_range first = {raft->election_min * unit, raft->election_max * unit};
    uint64_t retry_ns = election_round_ns(given, voters, candidate_timeouts(raft));
    /* One round may have to wait for a connection. */
    return election_round_ns(given, voters, first) + (failed - 1) * retry_ns +
           max_u64(retry_ns, connect_retry_ns(given));
}

static void set_election_times(struct scenario_timing *timing, const struct cluster_spec *given)
{
    /* After a start, etcd shortens its first election timeout: it skips all but two ticks of the
     * minimum timeout. Connecting takes up to one more tick. */
    enum { TICKS_LEFT = 3 };
    const struct node_options *options = &given->setup.options;
    const struct raft_options *raft = &options->raft;
    uint64_t unit = timer_unit_ns(raft), failed = failed_rounds_to_allow(given);
    bool skips = options->host.skip_first_ticks && raft->election_min > TICKS_LEFT;
    uint64_t skipped_ns = skips ? (raft->election_min - TICKS_LEFT) * unit : 0;
    /* A timer that heartbeats do not restart may fire once without noticing the failure. */
    uint64_t unnoticed_ns = (raft_longest_wait(raft) - raft->election_max) * unit;
    /* A cold start can spare more voters than a failover, so its rounds fail less often. */
    uint64_t elected_ns = election_ns(given, count_spec_voters(given), failed - 1) - skipped_ns;
    /* A node that times out before it has connected may depose the first leader. */
    if (raft->election_min * unit < connect_retry_ns(given))
        elected_ns += connect_retry_ns(given);
    uint64_t failover_ns = unnoticed_ns + election_ns(given, count_spec_voters(given) - 1, failed);
    timing->elected_ns = round_up_to_plain_time(elected_ns);
    timing->failover_ns = round_up_to_plain_time(failover_ns);
}

/* ---- the plan ---- */

static struct scenario_timing timing_of_cluster(const struct cluster_spec *given)
{
    const struct node_options *options = &given->setup.options;
    const struct elector_options elector = given->brokers
                                               ? elector_find(elector_name_of(given))->options
                                               : (struct elector_options){0};
    /* An elector without heartbeats notices a failure at its next check. */
    uint64_t period_ns = elector.heartbeat_ns ? elector.heartbeat_ns : elector.check_ns;
    const struct raft_options *raft = &options->raft;
    uint64_t unit = timer_unit_ns(raft);
    bool restarts = raft->election_timer == RAFT_TIMER_RESTART;
    struct scenario_timing timing = {
        .heartbeat_ns = raft->heartbeat * unit,
        .phase_ns = (restarts ? raft->heartbeat : raft->election_max) * unit,
        .slowest_ns = max_u64(raft->candidate_max, raft->election_max) * unit,
        .session_ns = elector_option_ns(given, "timeout", elector.timeout_ns),
        .broker_heartbeat_ns = elector_option_ns(given, "heartbeat", period_ns)};
    set_election_times(&timing, given);
    return timing;
}

void plan_begin_timeline_entry(struct text *text, uint64_t first_ns, uint64_t spread_ns)
{
    text_add(text, "    {\"at\": {\"uniform\": [\"%s\", \"%s\"]}, ", duration_write(first_ns).text,
             duration_write(first_ns + spread_ns).text);
}

void plan_begin_standard_entry(struct fault_plan *plan)
{
    plan_begin_timeline_entry(&plan->keys, plan->warm_ns + FAULT_FIRST_NS,
                              FAULT_LAST_NS - FAULT_FIRST_NS);
    text_add(&plan->keys, "\"wait_for_leader\": true,\n     ");
}

void plan_end_timeline_entry(struct fault_plan *plan, uint64_t for_ns, enum fault_force force)
{
    text_add(&plan->keys, ", \"for\": \"%s\"%s}", duration_write(for_ns).text,
             force == FAULT_STOPS ? ", \"until_repaired\": true" : "");
}

void plan_end_timeline(struct fault_plan *plan, uint64_t faults_ns)
{
    text_add(&plan->keys, "\n  ],\n");
    plan->end_ns = plan->warm_ns + FAULT_LAST_NS + faults_ns + AFTER_REPAIR_NS;
}

static void add_clients_and_open_timeline(struct fault_plan *plan)
{
    if (plan->given->brokers)
        add_workload_and_open_timeline(plan, plan->warm_ns, "");
    else
        add_client_and_begin_timeline(plan);
}

void begin_fault_plan(struct fault_plan *plan)
{
    add_clients_and_open_timeline(plan);
    plan_begin_standard_entry(plan);
}

void finish_fault_plan(struct fault_plan *plan, enum fault_force force)
{
    plan_end_timeline_entry(plan, STANDARD_FAULT_NS, force);
    plan_end_timeline(plan, STANDARD_FAULT_NS);
}

void plan_fault(struct fault_plan *plan, enum fault_force force, const char *description,
                const char *action)
{
    text_add(&plan->description, "%s", description);
    begin_fault_plan(plan);
    text_add(&plan->keys, "%s", action);
    finish_fault_plan(plan, force);
}

uint64_t count_all_nodes(const struct cluster_spec *given)
{
    return given->combined ? max_u64(given->brokers, given->nodes) : given->brokers + given->nodes;
}

const char *skip_reason_if_single_node(const struct cluster_spec *given)
{
    return count_all_nodes(given) > 1 ? NULL : "needs a second node";
}

void plan_restarts_in_turn(struct fault_plan *plan, uint64_t nodes, bool stops_service)
{
    begin_fault_plan(plan);
    text_add(&plan->description, "each node in turn is stopped and started again, the leader last");
    text_add(
        &plan->keys,
        "\"do\": \"stop\", \"node\": \"each:node\", \"every\": \"%s\", \"healthy_for\": \"0s\"",
        duration_write(STEP_NS).text);
    plan_end_timeline_entry(plan, STANDARD_RESTART_NS, stops_service ? FAULT_STOPS : FAULT_SLOWS);
    plan_end_timeline(plan, (nodes - 1) * STEP_NS);
}

void plan_full_restart(struct fault_plan *plan)
{
    begin_fault_plan(plan);
    text_add(&plan->description, "all processes are killed at once, and started again");
    text_add(&plan->keys, "\"do\": \"crash\", \"node\": \"all\"");
    plan_end_timeline_entry(plan, STANDARD_RESTART_NS, FAULT_STOPS);
    plan_end_timeline(plan, STANDARD_RESTART_NS);
}

const char *quoted_voter(const struct cluster_spec *given, uint64_t id)
{
    const char *prefix = given->combined && id <= given->brokers ? "b" : "c";
    return str("\"%s%" PRIu64 "\"", given->brokers ? prefix : "n", id);
}

const char *transfer_entry(const struct fault_plan *plan, const char *nodes)
{
    return IF(*nodes && count_spec_voters(plan->given) > 1,
              "    {\"at\": \"%s\", \"wait_for_leader\": true, \"do\": \"transfer\", \"to\": [%s], "
              "\"optional\": true}",
              duration_write(plan->warm_ns - WARM_UP_NS / 2).text, nodes);
}

void move_leader_to(struct fault_plan *plan, const char *nodes)
{
    const char *entry = transfer_entry(plan, nodes);
    text_add(&plan->keys, "%s%s", entry, IF(*entry, ",\n"));
}

/* The target "follower" can be a node that does not vote, so such a cluster gets names. */
static bool needs_names_of_voters(const struct cluster_spec *given)
{
    return count_all_nodes(given) > given->nodes;
}

void begin_fault_of_voters(struct fault_plan *plan)
{
    add_clients_and_open_timeline(plan);
    if (needs_names_of_voters(plan->given))
        move_leader_to(plan, quoted_voter(plan->given, 1));
}

const char *target_for_voter(const struct cluster_spec *given, uint64_t place)
{
    if (needs_names_of_voters(given))
        return quoted_voter(given, place);
    return place == 1 ? "\"leader\"" : "\"follower\"";
}

void plan_crash_of_voters(struct fault_plan *plan, uint64_t count)
{
    struct strs nodes = {0};
    for (uint64_t place = 1; place <= count; place++)
        strs_add(&nodes, target_for_voter(plan->given, place));
    begin_fault_of_voters(plan);
    plan_begin_standard_entry(plan);
    text_add(&plan->keys, "\"do\": \"crash\", \"node\": [%s]", strs_join(nodes, ", "));
    finish_fault_plan(plan, FAULT_STOPS);
}

bool voters_fail_together(const struct cluster_spec *given)
{
    return min_u64(given->voters_together, given->nodes) > 1;
}

void plan_voters_together(struct fault_plan *plan)
{
    uint64_t count = max_u64(min_u64(plan->given->voters_together, plan->given->nodes), 1);
    text_add(&plan->description, "%s go down together, including the leader",
             short_counted(count, count > count_spec_voters(plan->given) ? "node" : "voter").text);
    plan_crash_of_voters(plan, count);
}

bool pods_lose_disks(const struct cluster_spec *given)
{
    return given->voters_lose_disks || given->brokers_lose_disks;
}

void plan_deleted_pods(struct fault_plan *plan, const char *nodes)
{
    begin_fault_plan(plan);
    text_add(&plan->description, "the pods that have no persistent disk are all deleted");
    text_add(&plan->keys, "\"do\": \"destroy\", \"node\": %s}", nodes);
    plan_end_timeline(plan, 0);
}

/* Works out the timeline, duration and seeds of one standard fault on this cluster. If the cluster
 * has measured leader changes, plans a long run without faults instead. */
struct fault_plan plan_standard_fault(const struct cluster_spec *given,
                                      const struct cluster_fault *row)
{
    struct fault_plan plan = {given, row, timing_of_cluster(given),
                              .seeds =
                                  row->fault->quiet ? SEEDS_WITHOUT_FAILOVER : SEEDS_WITH_FAILOVER};
    plan.warm_ns = max_u64(WARM_UP_NS, plan.timing.elected_ns);
    if (given->changes.count)
        plan_long_run(&plan);
    else
        row->fault->plan(&plan);
    if (row->loses_quorum) /* no limit could be met */
        plan.limits = (struct suggested_limits){0};
    return plan;
}

void fault_plan_close(struct fault_plan *plan)
{
    text_close(&plan->description);
    text_close(&plan->keys);
}
