/* Works out the times of a cluster, and has the parts that the faults' timelines are made of. */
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

void plan_length(struct fault_plan *plan, uint64_t faults_ns)
{
    plan->end_ns = plan->warm_ns + FAULT_LAST_NS + faults_ns + AFTER_REPAIR_NS;
}

/* If the cluster has measured leader changes, plans a long run without faults instead. */
struct fault_plan plan_standard_fault(const struct cluster_spec *given,
                                      const struct cluster_fault *row)
{
    const struct fault_definition *fault = row->fault;
    const struct fault_action *action = &fault->action;
    struct fault_plan plan = {given, row, timing_of_cluster(given),
                              .description = fault->description,
                              .seeds = fault->quiet ? SEEDS_WITHOUT_FAILOVER : SEEDS_WITH_FAILOVER};
    plan.clients_from_ns = plan.warm_ns = max_u64(WARM_UP_NS, plan.timing.elected_ns);
    if (given->changes.count) {
        plan_long_run(&plan);
        return plan;
    }
    plan_length(&plan, STANDARD_FAULT_NS);
    if (action->members) {
        const char *target = action->target ? action->target(&plan) : "";
        plan_fault(&plan, lasting(JOIN("", action->members, target, action->rest),
                                  STANDARD_FAULT_NS, action->force));
    }
    if (fault->plan)
        fault->plan(&plan);
    if (row->loses_quorum) /* no limit could be met */
        plan.limits = (struct suggested_limits){0};
    return plan;
}

/* ---- entries of the timeline ---- */

void plan_step(struct fault_plan *plan, uint64_t at_ns, const char *members)
{
    strs_add(&plan->timeline, str("{%s, %s}", time_key("at", at_ns), members));
}

void plan_step_between(struct fault_plan *plan, uint64_t first_ns, uint64_t spread_ns,
                       const char *members)
{
    strs_add(&plan->timeline,
             str("{\"at\": {\"uniform\": [\"%s\", \"%s\"]}, %s}", duration_write(first_ns).text,
                 duration_write(first_ns + spread_ns).text, members));
}

void plan_fault(struct fault_plan *plan, const char *members)
{
    plan_step_between(plan, plan->warm_ns + FAULT_FIRST_NS, FAULT_LAST_NS - FAULT_FIRST_NS,
                      str("\"wait_for_leader\": true,\n     %s", members));
}

const char *lasting(const char *members, uint64_t for_ns, enum fault_force force)
{
    return JOIN(", ", members, time_key("for", for_ns),
                IF(force == FAULT_STOPS, "\"until_repaired\": true"));
}

void plan_outage(struct fault_plan *plan, const char *members)
{
    plan_fault(plan, lasting(members, STANDARD_FAULT_NS, FAULT_STOPS));
}

/* ---- targets ---- */

const char *quoted_node(const struct cluster_spec *given, enum spec_property group, uint64_t id)
{
    return json_quoted(name_of_node(given, group, id));
}

uint64_t first_possible_leader(const struct cluster_spec *given, uint64_t zone)
{
    uint64_t first = 0;
    for (uint64_t id = 1; id <= given->nodes; id++) {
        if (zone_of_node(given, SPEC_VOTERS, id) != zone)
            continue;
        if (voter_may_lead(given, id))
            return id;
        first = first ? first : id;
    }
    return first;
}

void move_leader_to(struct fault_plan *plan, const char *nodes)
{
    if (*nodes && count_spec_voters(plan->given) > 1)
        plan_step(
            plan, plan->warm_ns - WARM_UP_NS / 2,
            str("\"wait_for_leader\": true, \"do\": \"transfer\", \"to\": [%s]" OPTIONAL, nodes));
}

void start_with_leader(struct fault_plan *plan, uint64_t voter)
{
    plan_step(plan, 3 * plan->given->zones.longest_ns,
              str(DO("campaign") "%s" OPTIONAL, quoted_node(plan->given, SPEC_VOTERS, voter)));
}

struct strs choose_voters(struct fault_plan *plan, uint64_t count)
{
    const struct cluster_spec *given = plan->given;
    /* The target "follower" can be a node that does not vote, so such a cluster gets names. */
    bool needs_names = count_all_nodes(given) > given->nodes;
    uint64_t leader = 1;
    while (!voter_may_lead(given, leader))
        leader++;
    struct strs voters = STRS(needs_names ? quoted_node(given, SPEC_VOTERS, leader) : "\"leader\"");
    if (needs_names && !given->brokers) /* so that the transfer seldom counts as a failover */
        start_with_leader(plan, leader);
    if (needs_names)
        move_leader_to(plan, voters.items[0]);
    for (uint64_t id = 1; voters.count < count; id++)
        if (id != leader)
            strs_add(&voters, needs_names && id <= given->nodes
                                  ? quoted_node(given, SPEC_VOTERS, id)
                                  : "\"follower\"");
    return voters;
}

const char *a_follower(struct fault_plan *plan)
{
    return choose_voters(plan, 2).items[1];
}

const char *the_zone(struct fault_plan *plan)
{
    return str("\"zone:%s\"", plan->given->zones.names[plan->row->instance]);
}

/* ---- faults that clusters with and without brokers share ---- */

const char *skip_reason_if_single_node(const struct cluster_spec *given)
{
    return count_all_nodes(given) > 1 ? NULL : "needs a second node";
}

void plan_restarts_in_turn(struct fault_plan *plan, uint64_t nodes, bool stops_service)
{
    const char *roll =
        str(DO_TO("stop", "each:node") ", %s, \"healthy_for\": \"0s\"", time_key("every", STEP_NS));
    plan->description = "each node in turn is stopped and started again, the leader last";
    plan_fault(plan, lasting(roll, STANDARD_RESTART_NS, stops_service ? FAULT_STOPS : FAULT_SLOWS));
    plan_length(plan, (nodes - 1) * STEP_NS);
}

void plan_full_restart(struct fault_plan *plan)
{
    plan->description = "all processes are killed at once, and started again";
    plan_fault(plan, lasting(DO_TO("crash", "all"), STANDARD_RESTART_NS, FAULT_STOPS));
    plan_length(plan, STANDARD_RESTART_NS);
}

void plan_crash_of_voters(struct fault_plan *plan, uint64_t count)
{
    plan_outage(plan, str(DO("crash") "[%s]", strs_join(choose_voters(plan, count), ", ")));
}

bool voters_fail_together(const struct cluster_spec *given)
{
    return min_u64(given->voters_together, given->nodes) > 1;
}

void plan_voters_together(struct fault_plan *plan)
{
    uint64_t count = max_u64(min_u64(plan->given->voters_together, plan->given->nodes), 1);
    plan->description =
        str("%s go down together, including the leader",
            str_counted(count, count > count_spec_voters(plan->given) ? "node" : "voter"));
    plan_crash_of_voters(plan, count);
}

bool pods_lose_disks(const struct cluster_spec *given)
{
    return given->voters_lose_disks || given->brokers_lose_disks;
}

void plan_deleted_pods(struct fault_plan *plan)
{
    const struct cluster_spec *given = plan->given;
    struct strs nodes = {0};
    for (uint64_t id = 1; id <= max_u64(given->brokers, given->nodes); id++) {
        if (given->brokers_lose_disks && id <= given->brokers)
            strs_add(&nodes, quoted_node(given, SPEC_BROKERS, id));
        if (given->voters_lose_disks && id <= given->nodes)
            strs_add_once(&nodes, quoted_node(given, SPEC_VOTERS, id));
    }
    plan->description = "the pods that have no persistent disk are all deleted";
    plan_fault(plan, given->brokers ? str(DO("destroy") "[%s]", strs_join(nodes, ", "))
                                    : DO_TO("destroy", "all"));
    plan_length(plan, 0);
}
