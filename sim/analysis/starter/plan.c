#include "sim/analysis/starter/parts.h"
#include "sim/base/quantity.h"
#include "sim/scenario/bind.h"

/* Returns the duration that the user's settings give for the elector option `key`, such as
 * "timeout", or else `default_ns`. */
static uint64_t elector_option_ns(const struct cluster_spec *given, const char *key,
                                  uint64_t default_ns)
{
    const char *time = cJSON_GetStringValue(json_member(given->elector, key));
    uint64_t ns;
    return time && duration_parse(time, &ns) ? ns : default_ns;
}

static void raise_to_at_least(uint64_t *value, uint64_t least)
{
    *value = max_u64(*value, least);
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

static void extend_election_times(struct scenario_timing *timing, const struct cluster_spec *given)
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
    uint64_t elected_ns = election_ns(given, given->nodes, failed - 1) - skipped_ns;
    /* A node that times out before it has connected may depose the first leader. */
    if (raft->election_min * unit < connect_retry_ns(given))
        elected_ns += connect_retry_ns(given);
    uint64_t failover_ns = unnoticed_ns + election_ns(given, given->nodes - 1, failed);
    raise_to_at_least(&timing->elected_ns, round_up_to_plain_time(elected_ns));
    raise_to_at_least(&timing->failover_ns, round_up_to_plain_time(failover_ns));
}

/* ---- the plan ---- */

/* Raises each value of `timing` to at least what this cluster needs. */
static void extend_timing_for_cluster(struct scenario_timing *timing,
                                      const struct cluster_spec *given)
{
    const struct node_options *options = &given->setup.options;
    const struct elector_options *kafka = &elector_kraft.options;
    const struct raft_options *raft = &options->raft;
    uint64_t unit = timer_unit_ns(raft);
    bool restarts = raft->election_timer == RAFT_TIMER_RESTART;
    extend_election_times(timing, given);
    raise_to_at_least(&timing->heartbeat_ns, raft->heartbeat * unit);
    raise_to_at_least(&timing->phase_ns, (restarts ? raft->heartbeat : raft->election_max) * unit);
    raise_to_at_least(&timing->slowest_ns, max_u64(raft->candidate_max, raft->election_max) * unit);
    raise_to_at_least(&timing->request_ns, client_timeout_ns(&options->host, raft));
    raise_to_at_least(&timing->session_ns, elector_option_ns(given, "timeout", kafka->timeout_ns));
    raise_to_at_least(&timing->broker_heartbeat_ns,
                      elector_option_ns(given, "heartbeat", kafka->heartbeat_ns));
    raise_to_at_least(&timing->voters, given->nodes);
}

void plan_begin_timeline_entry(struct text *text, uint64_t first_ns, uint64_t spread_ns)
{
    text_add(text, "    {\"at\": {\"uniform\": [\"%s\", \"%s\"]}, ", duration_write(first_ns).text,
             duration_write(first_ns + spread_ns).text);
}

/* Works out the timeline, duration and seeds of one standard fault on this cluster. If the cluster
 * has measured leader changes, plans a long run without faults instead. */
struct fault_plan plan_standard_fault(const struct cluster_spec *given,
                                      const struct cluster_fault *row)
{
    struct fault_plan plan = {given, row, .seeds = SEEDS_WITH_FAILOVER};
    extend_timing_for_cluster(&plan.timing, given);
    if (given->other)
        extend_timing_for_cluster(&plan.timing, given->other);
    if (given->changes.count)
        plan_long_run(&plan);
    else
        row->fault->plan(&plan);
    return plan;
}

void fault_plan_close(struct fault_plan *plan)
{
    text_close(&plan->description);
    text_close(&plan->keys);
}
